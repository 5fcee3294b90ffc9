"""Tests for the navigation bar, and for the way from the list of tournaments to a league."""

from datetime import time

import pytest

from tournament.classroom.series.models import Series
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course
from tournament.volunteers.models import Host

FOR_PARTICIPANTS = {"My team", "Volunteer"}


def entries(client, url="/tournaments/"):
    return {item.word: item.current for item in client.get(url).context["frame"].nav}


@pytest.fixture
def league(course):
    return Series.objects.create(course=course, name="League", at=time(12))


def test_staff_get_my_team_and_volunteer_only_if_they_take_part(
    course, ada, bob, bobs_team, client_of, client, settings
):
    settings.PYMW_INTERFACE = "boinc"
    assert entries(client).keys() >= FOR_PARTICIPANTS
    assert not entries(client_of(ada)).keys() & FOR_PARTICIPANTS
    Host.objects.create(user=ada)
    assert entries(client_of(ada)).keys() & FOR_PARTICIPANTS == {"Volunteer"}
    appoint(course=course, user=bob, role="assistant")
    assert entries(client_of(bob)).keys() & FOR_PARTICIPANTS == {"My team"}


def test_a_league_belongs_to_the_tournaments(league, ada, client_of, client):
    assert entries(client_of(ada), league.season_url)["Tournaments"]
    assert f'href="{league.season_url}"' in client.get("/tournaments/").text


@pytest.mark.parametrize("is_private", [False, True])
def test_a_lone_course_is_named_to_those_who_see_it(course, client, is_private):
    Course.objects.update(name="AI 2027", is_private=is_private)
    assert ("AI 2027" in client.get("/guide/").text) != is_private
