"""Tests that deleting an account does not take grades away from a course that still needs them."""

from __future__ import annotations

import pytest
from django.core.management import call_command
from django.urls import reverse
from django.utils import timezone

from tests.site_fixtures import PASSWORD
from tests.tournament.factories import add_agent, enter_teams, finish_job, make_tournament
from tests.tournament.page_forms import visit
from tournament.classroom.archive_warnings import archive_warnings
from tournament.classroom.courses import lifecycle
from tournament.classroom.grades.models import Grade, Grading, Override
from tournament.classroom.privacy.deletion import delete_person, request_deletion
from tournament.domain.agents.models import PendingDeletion
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course, Enrolment
from tournament.processes.periodic_tasks import run_due_actions

pytestmark = pytest.mark.database


@pytest.fixture
def person(course, ada, bob, bobs_team):
    appoint(course=course, user=ada, role="owner")
    bob.enrolments.update(first_name="Robert", last_name="Quill", number="260077")
    return bob.enrolments.get()


@pytest.fixture
def cup(person, bobs_team, make_team):
    teams = [bobs_team, make_team("Larks")]
    for team in teams:
        add_agent(team)
    cup = make_tournament(state="finished")
    finish_job(*enter_teams(cup, teams))
    return cup


@pytest.fixture
def essay(course, person):
    grading = Grading.objects.create(course=course, name="Essay", manual_maximum=10)
    return Override.objects.create(grading=grading, person=person, kind="set", value=7)


def is_kept(person):
    return Enrolment.objects.filter(pk=person.pk, number="260077", has_left=False).exists()


@pytest.mark.parametrize("record", ["released", "not yet calculated", "sanction", "none"])
def test_an_account_with_a_grade_is_only_closed(record, cup, course, person, bob, client_of):
    if record == "released":
        grading = Grading.objects.create(course=course, name="Contest")
        Grade.objects.create(grading=grading, person=person, value=9, most=10)
    elif record == "not yet calculated":
        Grading.objects.create(tournament=cup, name="Contest")
    elif record == "sanction":
        cup.entries.update(state="disqualified", reason="Copied code")
    client, elsewhere = client_of(bob), client_of(bob)
    client.post("/accounts/delete/", {"proof": PASSWORD})
    assert is_kept(person) == (record != "none")
    assert elsewhere.get("/accounts/").status_code == 302
    assert not client.login(username="bob", password=PASSWORD)


def test_the_student_and_the_owner_are_told(essay, course, person, ada, bob, client_of):
    assert course.name in request_deletion(user=bob)
    (notice,) = ada.notices.all()
    assert "Robert Quill" in notice.sentence
    assert client_of(ada).get(f"/{notice.path}").status_code == 200
    assert any("Robert Quill" in str(one) for one in archive_warnings(course))


def test_the_archive_dialog_names_whose_grades_it_erases(essay, ada, bob, client_of):
    def dialog():
        return visit(client_of(ada), reverse("course:settings")).tree.get_element_by_id("archive")

    assert "Quill" not in dialog().text_content()
    request_deletion(user=bob)
    assert "Robert Quill" in dialog().text_content()


def test_other_students_no_longer_see_the_name(essay, bob, eve, bobs_team, anonymous):
    bobs_team.name = "Robert Quill"
    bobs_team.save()
    bobs_team.memberships.update(is_lead=True)
    bobs_team.memberships.create(user=eve)
    request_deletion(user=bob)
    bobs_team.refresh_from_db()
    page = anonymous.get(bobs_team.get_absolute_url()).text
    assert "Quill" not in page
    assert ">bob<" not in page
    assert bobs_team.memberships.get(is_lead=True).user == eve


@pytest.mark.parametrize("end", ["archived", "deleted"])
def test_the_rest_is_erased_when_the_course_ends(end, essay, course, person, ada, bob):
    request_deletion(user=bob)
    run_due_actions()
    assert is_kept(person)
    if end == "archived":
        lifecycle.archive(course=course)
    else:
        Course.objects.update(deleted_at=timezone.now())
    run_due_actions()
    bob.refresh_from_db()
    assert not (is_kept(person))
    assert not (PendingDeletion.objects.exists())
    assert bob.username != "bob"
    assert not any("Quill" in one.sentence for one in (*ada.notices.all(), *course.events.all()))


def test_a_teammate_cannot_erase_the_sanction_of_a_closed_account(cup, bob, eve, bobs_team):
    cup.entries.update(state="disqualified", reason="Copied code")
    request_deletion(user=bob)
    bob.memberships.all().delete()
    bobs_team.memberships.create(user=eve)
    delete_person(user=eve)
    assert cup.entries.get(team=bobs_team).reason == "Copied code"


def test_the_operator_erases_grades_only_on_request(essay, person):
    call_command("delete_person", "bob")
    assert is_kept(person)
    call_command("delete_person", "bob", "--erase-grades")
    assert not (is_kept(person))
    assert not (PendingDeletion.objects.exists())
