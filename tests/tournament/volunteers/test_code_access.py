"""Tests for which volunteers are sent a course's code, and for the instructor's choice."""

from __future__ import annotations

import re
from importlib import import_module

import pytest
from django.apps import apps
from django.test import Client

from tests.tournament.factories import make_tournament
from tests.tournament.volunteers.boinc_client import BoincClient, publish_app, submit_workunits
from tests.tournament.volunteers.boinc_factories import make_host
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST, Course, Enrolment
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.processes.periodic_tasks import PeriodicTasks
from tournament.volunteers.code_access import barred_students, tournaments_of
from tournament.volunteers.models import Host, Result, Volunteer
from tournament.volunteers.services.people import admit, revoke_admission, volunteer_of
from tournament.volunteers.states import ServerState
from tournament.web.stalls.host_shortage import host_shortage_stall
from tournament.web.volunteers.queries.staff import todo_items

pytestmark = [pytest.mark.django_db, pytest.mark.database]
CHOICE = "/instructor/volunteers/students/"
PASSWORD = "correct horse battery"


@pytest.fixture(autouse=True)
def site(new_site, settings):
    settings.PYMW_INTERFACE = "fallback"
    publish_app()


@pytest.fixture
def teacher(site):
    return person("tess", FIRST, role="owner")


@pytest.fixture
def staff(teacher, client_of):
    return client_of(teacher)


@pytest.fixture
def cup(site):
    return running("Cup")


def person(name, course=None, *, role="student", **fields):
    user = User.objects.create(username=name, email=f"{name}@uni.example", **fields)
    if course:
        appoint(course=course, user=user, role=role)
    return User.objects.get(pk=user.pk)


def running(name, **fields):
    tournament = make_tournament(name, state="running", computed_by="volunteers", **fields)
    submit_workunits(batch=tournament.slug)
    return tournament


def tab_of(client, prefix=""):
    """Select "Start computing", and return the BOINC client that the tab then is."""
    return BoincClient(client.post(f"{prefix}/volunteer/tab/").json()["key"])


def in_progress():
    return Result.objects.filter(server_state=ServerState.IN_PROGRESS).count()


@pytest.mark.parametrize("course", [FIRST, None])
def test_the_invitation_code_gets_nobody_a_courses_code(cup, client_of, course):
    assert not tab_of(client_of(person("cai", course, invited=True))).ask().results


def test_one_choice_lets_the_class_compute_and_can_be_undone(cup, staff, client_of):
    student = client_of(person("cai", FIRST))
    tab = tab_of(student)
    assert not tab.ask().results
    assert student.get("/volunteer/approval/").text
    assert len(todo_items(FIRST)) == 1

    staff.post(CHOICE, {"choice": "allow"})
    assert tab.ask().results
    assert not student.get("/volunteer/approval/").text

    staff.post(CHOICE, {"choice": "refuse"})
    assert in_progress() == 0
    submit_workunits(batch=cup.slug)
    assert not tab.ask().results
    assert todo_items(FIRST) == []


def test_neither_approval_nor_trust_stands_in_for_the_choice(cup, teacher, client_of):
    student = person("cai", FIRST)
    tab = tab_of(client_of(student))
    tab.ask(work=0.0)
    admit(user=student, actor=teacher, course=FIRST)
    Host.objects.update(trusted=True)
    assert not tab.ask().results


def test_a_volunteer_who_joins_the_class_gets_no_more_code(cup, teacher, client_of):
    vera = person("vera")
    tab = tab_of(client_of(vera))
    admit(user=vera, actor=teacher, course=FIRST)
    assert tournaments_of(vera.pk).get() == cup
    appoint(course=FIRST, user=vera, role="student")
    assert not tab.ask().results
    Enrolment.objects.filter(user=vera).update(has_left=True)
    assert not tab.ask().results


def test_a_volunteer_who_joins_the_class_gives_back_their_job(cup, teacher, client_of):
    vera = person("vera")
    tab = tab_of(client_of(vera))
    admit(user=vera, actor=teacher, course=FIRST)
    assert tab.ask().results
    PeriodicTasks().step()
    assert in_progress() > 0
    appoint(course=FIRST, user=vera, role="student")
    PeriodicTasks().step()
    assert in_progress() == 0
    assert not tab.ask().results


def test_an_outsider_waits_only_in_the_courses_that_they_asked(staff, client_of):
    other = Course.objects.create(name="Robotics", slug="robotics")
    otto = client_of(person("otto"))
    otto.post("/courses/robotics/volunteer/approval/")
    assert (bool(todo_items(other)), todo_items(FIRST)) == (True, [])
    assert "otto@" not in staff.get("/courses/first/instructor/volunteers/").text
    otto.post("/courses/first/volunteer/approval/")
    assert "otto@" in staff.get("/courses/first/instructor/volunteers/").text


def test_a_closed_account_cannot_be_approved(staff, client_of):
    tab_of(client_of(person("vera")))
    assert "/admit/" in staff.get("/instructor/volunteers/").text
    User.objects.filter(username="vera").update(is_active=False)
    assert "/admit/" not in staff.get("/instructor/volunteers/").text


def test_the_choice_covers_one_course(staff, client_of):
    other = Course.objects.create(name="Robotics", slug="robotics")
    running("Robot cup", course=other)
    staff.post(CHOICE, {"choice": "allow"})
    assert not tab_of(client_of(person("cai", other))).ask().results


@pytest.mark.parametrize(
    ("system", "is_sent"),
    [("round_robin", True), ("knockout", False), ("swiss", False), ("groups", False)],
)
def test_students_get_no_pairing_that_reveals_hidden_results(staff, client_of, system, is_sent):
    staff.post(CHOICE, {"choice": "allow"})
    final, student = running("Final", system=system, shown_until=HIDDEN), person("cai", FIRST)
    tab = tab_of(client_of(student))
    assert bool(tab.ask().results) is is_sent
    assert barred_students(final).filter(user=student).exists() is not is_sent
    Tournament.objects.update(shown_until=None)
    assert tournaments_of(student.pk).get() == final


def test_the_notice_about_missing_hosts_offers_the_choice(staff):
    for name in ("cai", "dan"):
        make_host(volunteer_of(user=person(name, FIRST)).user)
    draft = make_tournament(computed_by="volunteers")
    assert not host_shortage_stall(draft).is_error
    assert CHOICE in staff.get(draft.get_absolute_url()).text
    staff.post(CHOICE, {"choice": "allow"})
    assert host_shortage_stall(draft) is None


def test_a_lone_outsider_leads_to_approving_others_rather_than_to_sharing_code(teacher):
    make_host(volunteer_of(user=person("cai", FIRST)).user)
    draft, vera = make_tournament(computed_by="volunteers"), person("vera")
    assert host_shortage_stall(draft).url.endswith("#students")
    admit(user=vera, actor=teacher, course=FIRST)
    make_host(vera)
    assert not host_shortage_stall(draft).url.endswith("#students")


def test_the_upgrade_keeps_the_students_whom_an_instructor_approved(cup, teacher):
    approved, by_code, trusted = (person(name, FIRST, invited=True) for name in ("a1", "b2", "c3"))
    outsider = person("vera")
    for user in (approved, by_code, trusted):
        volunteer_of(user=user)
    Volunteer.objects.filter(user=approved).update(admitted_by=teacher)
    make_host(trusted, trusted=True)
    admit(user=outsider, actor=teacher, course=FIRST)
    import_module("tournament.volunteers.migrations.0006_approved_students").exempt(apps, None)

    appoint(course=FIRST, user=outsider, role="student")
    computing = [one for one in (approved, by_code, trusted, outsider) if tournaments_of(one.pk)]
    assert computing == [approved, trusted]
    revoke_admission(user=approved, actor=teacher, course=FIRST)
    admit(user=approved, actor=teacher, course=FIRST)
    assert not tournaments_of(approved.pk)


def approve_everyone(staff, prefix=""):
    page = staff.get(f"{prefix}/instructor/volunteers/").text
    (action,) = re.findall(r'action="([^"]*/people/\d+/admit/)"', page)
    staff.post(action)


@pytest.mark.parametrize("has_second_course", [False, True])
def test_a_visitor_volunteers_for_a_private_course_without_joining_it(
    teacher, staff, has_second_course
):
    course, prefix = Course.objects.get(), ""
    if has_second_course:
        course, prefix = Course.objects.create(name="Robotics", slug="robots"), "/courses/robots"
        appoint(course=course, user=teacher, role="owner")
    running("Secret cup", course=course)
    visitor = Client()
    (start,) = set(re.findall(r'href="([^"]*/volunteer/)"', visitor.get(f"{prefix}/").text))
    (sign_up,) = re.findall(r'href="(/accounts/sign-up/[^"]*)"', visitor.get(start).text)
    form = {"username": "vera", "email": "vera@example.org", "password": PASSWORD}
    assert "tab-form" in visitor.post(sign_up, form, follow=True).text
    tab = tab_of(visitor, prefix)
    assert not tab.ask().results

    assert todo_items(course)
    approve_everyone(staff, prefix)
    assert tab.ask().results
    assert not Enrolment.objects.filter(user__username="vera").exists()
    assert visitor.get(f"{prefix}/tournaments/").status_code == 403
    assert "Waiting for instructor" not in visitor.get(start).text


def test_a_student_of_another_course_can_ask_to_volunteer(cup, staff, client_of):
    other = Course.objects.create(name="Robotics", slug="robotics")
    student = client_of(person("cai", other))
    tab = tab_of(student)
    assert "cai@" not in staff.get("/instructor/volunteers/").text
    student.post("/courses/first/volunteer/approval/")
    approve_everyone(staff)
    assert tab.ask().results


def test_signing_out_stops_the_tabs_of_that_browser_only(cup, teacher):
    at_home, in_lab = Client(), Client()
    for browser in (at_home, in_lab):
        browser.force_login(teacher)
    home_tab, lab_tab = tab_of(at_home), tab_of(in_lab)
    assert lab_tab.ask().results
    in_lab.post("/accounts/sign-out/")
    assert in_progress() == 0
    submit_workunits(batch=cup.slug)
    assert not lab_tab.ask().results
    assert home_tab.ask().results
