"""Tests for private courses and hidden names, as their members and visitors use them."""

from __future__ import annotations

import pytest
from django.utils import timezone

from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.series.calendar_feed import feed_url
from tournament.classroom.teams import baselines, join_links
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Tournament
from tournament.results.replays.models import Gif

pytestmark = pytest.mark.django_db


@pytest.fixture
def private(course):
    Course.objects.filter(pk=course.pk).update(is_private=True)
    course.refresh_from_db()
    return course


def test_a_visitor_signs_in_on_the_page_that_they_asked_for(private, bob, anonymous):
    page = anonymous.get("/leaderboard/")
    assert page.status_code == 403
    assert 'name="next" value="/leaderboard/"' in page.text
    form = {"username": "bob", "password": "correct horse battery", "next": "/leaderboard/"}
    assert anonymous.post("/accounts/sign-in/", form, follow=True).status_code == 200


def test_the_home_page_serves_visitors_and_boinc_clients(private, anonymous):
    page = anonymous.get("/")
    assert page.status_code == 200
    assert 'name="password"' in page.text
    assert "/boinc/scheduler</scheduler>" in page.text


def test_a_visitor_gets_a_course_that_they_can_see(private, robotics, anonymous):
    anonymous.get("/courses/first/", headers={"Accept": "text/html"})
    assert anonymous.get("/").context["here"].course == robotics
    assert [one.course for one in anonymous.get("/courses/").context["parts"]] == [robotics]


@pytest.mark.parametrize("anyone_joins", [True, False])
def test_an_outsider_can_enrol_only_where_anyone_may(anyone_joins, private, ida, client_of):
    Course.objects.update(anyone_joins=anyone_joins)
    client = client_of(ida)
    assert ("/my-team/enrol/" in client.get("/leaderboard/").text) is anyone_joins
    client.post("/my-team/enrol/")
    assert client.get("/leaderboard/").status_code == (200 if anyone_joins else 403)


def test_a_join_link_names_the_team_but_not_its_members(private, bobs_team, ida, client_of):
    join_links.reset(team=bobs_team)
    bobs_team.refresh_from_db()
    client, link = client_of(ida), f"/teams/{bobs_team.slug}/join/{bobs_team.join_token}/"
    page = client.get(link).text
    assert bobs_team.name in page
    assert "<bdi>bob</bdi>" not in page
    assert client.post(link, follow=True).context["team"] == bobs_team


def test_a_calendar_subscription_ends_with_the_enrolment(private, bob, client_of, anonymous):
    url = client_of(bob).get("/tournaments/").context["calendar"]
    assert anonymous.get(url)["Content-Type"].startswith("text/calendar")
    assert anonymous.get(url + "x").status_code == 403
    bob.enrolments.update(has_left=True)
    assert anonymous.get(url).status_code == 403


def test_a_calendar_key_opens_one_course_only(private, bob, robotics, anonymous):
    key = feed_url(robotics, bob.pk).partition("?")[2]
    assert anonymous.get(f"/courses/first/calendar.ics?{key}").status_code == 403


def test_members_get_images_and_published_code(private, job, bob, robotics, client_of, anonymous):
    digest = store.put(b"content")
    Gif.objects.create(match=job.matches.first(), state="done", sha256=digest)
    Agent.objects.update(sha256=digest, published=True)
    for path in (f"/gifs/{digest}.gif", f"/play/teams/{digest}.zip"):
        assert client_of(bob).get(path).getvalue() == b"content"
        assert anonymous.get(path).status_code == 404


def test_a_later_course_does_not_name_or_publish_a_private_team(
    private, bob, bobs_team, ada, monkeypatch
):
    agent = ready_agent(bobs_team, bob)
    agent.published = True
    monkeypatch.setattr(baselines, "best_published", lambda _course: [agent])
    later = create_course(name="Next year", owner=ada, follows=private, is_private=False)
    copy = Agent.objects.get(team__course=later)
    assert bobs_team.name not in copy.team.name
    assert not copy.published


def test_the_team_and_the_staff_see_hidden_names(job, bobs_team, bob, eve, ada, client_of):
    Course.objects.update(hides_names=True)
    Tournament.objects.update(state="finished", finished_at=timezone.now())
    cup = job.tournament.get_absolute_url()
    readers = {f"/teams/{bobs_team.slug}/": [ada, bob], cup: [bob], f"{cup}teams/": [ada]}
    for path, expected in readers.items():
        assert [user for user in (ada, bob, eve) if _names_bob(client_of(user), path)] == expected


def _names_bob(client, path):
    return ">bob<" in client.get(path).text.partition("<main")[2]


def test_the_runtime_page_names_only_tournaments_that_the_visitor_may_see(
    course, bob, client_of, client, runtime_image
):
    make_tournament("Closed cup", state="finished", image=runtime_image.sha256)
    Course.objects.update(is_private=True)
    assert "Closed cup" not in client.get("/runtime/").text
    assert "Closed cup" in client_of(bob).get("/runtime/").text
