"""Tests that an upgrade changes nothing by itself, and lists what instructors should confirm."""

from importlib import import_module

import pytest
from django.apps import apps
from django.db import transaction
from django.test import Client
from django.utils import timezone

from tests.tournament.page_forms import visit
from tournament.classroom.courses.access import Access
from tournament.domain.agents.ranking import is_ranked
from tournament.domain.courses.models import Course, Enrolment

pytestmark = pytest.mark.database

URL = "/instructor/confirm/"
SECTIONS = ["access", "ranking", "links", "names"]


def upgrade():
    with transaction.atomic():
        import_module("tournament.domain.courses.migrations.0012_private_by_default").fill(apps, 0)
        import_module("tournament.domain.agents.migrations.0020_ranking").keep_ranks(apps, 0)


@pytest.fixture
def staff(ada, client_of):
    return client_of(ada)


@pytest.fixture
def upgraded(staff, bob, vic, make_team, eves_team):
    """An open course with a roster. Eve is not on it, and Vic got an entry by a typed address."""
    listed = {"on_roster": True, "first_name": "Bob", "last_name": "Marsh"}
    Enrolment.objects.filter(user=bob).update(**listed)
    Enrolment.objects.filter(user=vic).update(on_roster=True, unproved_email=vic.email)
    team = make_team("Bob Marsh", bob)
    upgrade()
    return team


def sections(client):
    return visit(client, URL).tree.xpath("//main//section/@id")


def linked_sections(client):
    links = visit(client, "/instructor/").tree.xpath("//main//a/@href")
    return {one.partition("#")[2] for one in links if one.startswith(f"{URL}#")}


def test_a_site_without_accounts_becomes_private(course):
    upgrade()
    course.refresh_from_db()
    assert (Access.of(course), course.has_unconfirmed_access) == (Access.ROSTER, False)


@pytest.mark.parametrize("access", Access)
def test_a_site_with_accounts_keeps_its_access(course, ada, access):
    Course.objects.update(**access.course_fields())
    upgrade()
    assert Access.of(Course.objects.get()) == access


def test_the_dashboard_leads_to_each_kind_of_case(upgraded, staff, eves_team):
    assert is_ranked(eves_team)
    assert sections(staff) == SECTIONS
    assert linked_sections(staff) == set(SECTIONS)


def test_the_dashboard_stops_listing_a_case_once_it_is_settled(upgraded, staff):
    for at, label in enumerate(("Keep access", "Rank", "Confirm", "Keep name")):
        assert linked_sections(staff) == set(SECTIONS[at:])
        visit(staff, URL).press(label)
    assert linked_sections(staff) == set()


def test_an_archived_course_lists_its_cases_but_changes_nothing(upgraded, staff):
    offered = visit(staff, URL).values("neutral")
    Course.objects.update(archived_at=timezone.now())
    staff.post(URL, offered)
    assert linked_sections(staff) == set(sections(staff)) == set(SECTIONS)


def test_confirming_everything_changes_nothing(upgraded, staff, eves_team, vic):
    for label in ("Keep access", "Rank", "Confirm", "Keep name"):
        visit(staff, URL).press(label)
    upgraded.refresh_from_db()
    assert sections(staff) == []
    assert (upgraded.name, is_ranked(eves_team)) == ("Bob Marsh", True)
    assert vic.enrolments.get().on_roster
    assert Client().get("/tournaments/").status_code == 200


def test_each_case_can_be_corrected(upgraded, staff, eves_team, vic):
    for label in ("Make course private", "Do not rank", "Unlink", "neutral"):
        visit(staff, URL).press(label)
    upgraded.refresh_from_db()
    assert sections(staff) == []
    assert "Marsh" not in upgraded.name
    assert not is_ranked(eves_team)
    assert not vic.enrolments.filter(on_roster=True).exists()
    assert Client().get("/tournaments/").status_code == 403


def test_a_button_for_all_acts_only_on_the_cases_that_were_shown(staff, make_user, make_team, bob):
    Enrolment.objects.filter(user=bob).update(on_roster=True)
    shown = [make_team(name, make_user(f"user{at}")) for at, name in enumerate(("Owls", "Bats"))]
    page = visit(staff, URL)
    later = make_team("Hares", make_user("later"))
    page.press("^Rank: all")
    assert [*map(is_ranked, (*shown, later))] == [True, True, False]


def test_an_open_course_that_was_chosen_since_is_not_listed(staff, bob):
    Enrolment.objects.filter(user=bob).update(on_roster=True)
    assert sections(staff) == []
