"""Tests that a new course is private, and that its secret link lets the class in."""

import pytest
from django.test import Client

from tests.site_fixtures import PASSWORD
from tests.tournament.page_forms import visit
from tournament.classroom.courses import members
from tournament.classroom.courses.access import Access
from tournament.classroom.courses.lifecycle import archive, change_course
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.agents.ranking import is_ranked
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST, Course, Enrolment

pytestmark = pytest.mark.usefixtures("new_site")


@pytest.fixture
def owner(make_user):
    appoint(course=FIRST, user=(user := make_user("oda")), role="owner")
    return user


def link_on(client, path):
    return visit(client, path).tree.get_element_by_id("address").value


@pytest.fixture
def link(owner, client_of):
    return link_on(client_of(owner), "/instructor/")


def sign_up(link, name):
    details = {"username": name, "email": f"{name}@uni.example", "password": PASSWORD}
    return visit(Client(), link).press("Sign up", **details).client


def is_enrolled(name):
    return Enrolment.objects.filter(user__username=name, has_left=False).exists()


@pytest.mark.parametrize("registration", ["open", "invite", "domain"])
def test_one_form_gives_an_account_and_enrols_it(link, settings, registration):
    settings.REGISTRATION = registration
    assert sign_up(link, "sam").get("/tournaments/").status_code == 200


def test_an_account_alone_gives_no_access(link, vic, client_of):
    client = client_of(vic)
    client.post("/my-team/enrol/")
    assert client.get("/tournaments/").status_code == 403
    assert link not in client.get("/").text
    visit(client, link).press("Join")
    assert client.get("/tournaments/").status_code == 200


def test_a_reset_link_stops_working_and_removes_nobody(link, owner, client_of):
    sign_up(link, "sam")
    opened = visit(Client(), link)
    visit(client_of(owner), "/instructor/course/").press("Reset link")
    late = opened.press("Sign up", username="late", email="late@uni.example", password=PASSWORD)
    assert late.response.status_code == 404
    assert not User.objects.filter(username="late").exists()
    sign_up(link_on(client_of(owner), "/instructor/course/"), "tia")
    assert is_enrolled("sam")
    assert is_enrolled("tia")


def test_a_removed_student_cannot_return_by_the_link(link, owner):
    client = sign_up(link, "sam")
    members.remove(person=Enrolment.objects.get(user__username="sam"), by=owner)
    visit(client, link).press("Join")
    assert not is_enrolled("sam")


def test_the_link_of_an_archived_course_creates_no_account(link, course):
    archive(course=course)
    sign_up(link, "sam")
    assert not User.objects.filter(username="sam").exists()


def test_a_roster_narrows_the_link_only_for_those_who_join_afterwards(link, make_user):
    sign_up(link, "early").post("/my-team/found/", {"name": "Early"})
    Enrolment.objects.create(course_id=FIRST, user=make_user("listed"), on_roster=True)
    sign_up(link, "late").post("/my-team/found/", {"name": "Late"})
    assert {team.name: is_ranked(team) for team in Team.objects.all()} == {
        "Early": True,
        "Late": False,
    }


@pytest.mark.parametrize("query", ["", f"?follows={FIRST}"])
def test_a_new_course_is_private_even_after_an_open_one(course, owner, client_of, query):
    change_course(course=course, **Access.OPEN.course_fields())
    page = visit(client_of(owner), f"/new-course/{query}").press("Create|Preview", name="Next")
    if not Course.objects.filter(name="Next").exists():
        page.press("Create")
    created = Course.objects.get(name="Next")
    assert Access.of(created) == Access.ROSTER
    assert created.join_token not in ("", course.join_token)


def test_a_new_course_without_a_choice_of_access_is_private(owner, client_of):
    client_of(owner).post("/new-course/", {"name": "Next", "best": 0})
    assert Access.of(Course.objects.get(name="Next")) == Access.ROSTER


def test_a_public_contest_is_one_choice(owner, client_of, vic):
    visit(client_of(owner), "/instructor/").press("^Save$", access="open")
    assert Client().get("/tournaments/").status_code == 200
    client_of(vic).post("/my-team/enrol/")
    assert is_enrolled("vic")
