"""Tests for "View as student"."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tournament.classroom.teams import join_links
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Tournament

pytestmark = pytest.mark.django_db
END = "/view-as-student/end/"


@pytest.fixture
def projector(ada, client_of):
    client = client_of(ada)
    client.post("/view-as-student/")
    return client


def test_hidden_results_stay_hidden_until_the_view_ends(job, projector):
    Tournament.objects.update(shown_until=timezone.now() - timedelta(days=1))
    paths = (f"/jobs/{job.pk}/", f"/tournaments/{job.tournament.slug}/live/standings/")
    assert [projector.get(path).status_code for path in paths] == [403, 403]
    assert projector.post(END, {"next": paths[0]}).url == paths[0]
    assert [projector.get(path).status_code for path in paths] == [200, 200]


def test_every_page_offers_the_way_back(projector):
    for path in ("/", "/guide/", "/accounts/", "/instructor/", "/nowhere/"):
        assert END in projector.get(path).text, path
    refused = projector.get("/instructor/people/")
    assert refused.status_code == 403
    assert END in refused.text.partition("<main")[2]


def test_the_view_cannot_act_as_a_student(projector, ada, bobs_team):
    join_links.reset(team=bobs_team)
    bobs_team.refresh_from_db()
    for path in ("/my-team/found/", f"/teams/{bobs_team.slug}/join/{bobs_team.join_token}/"):
        assert projector.post(path, {"name": "Staff team"}).status_code == 403
    assert Team.objects.count() == 1
    assert not Membership.objects.filter(user=ada).exists()


def test_the_view_is_that_of_an_enrolled_student_without_a_team(projector, ada, make_team):
    make_team("Staff team", ada)
    Course.objects.update(is_private=True, anyone_joins=False)
    assert "/my-team/found/" in projector.get("/my-team/").text


def test_the_view_ends_with_the_browser_or_the_session(projector, ada):
    cookie = projector.cookies["student_view"]
    assert not cookie["max-age"]
    assert not cookie["expires"]
    projector.post("/accounts/sign-out/")
    projector.force_login(ada)
    assert projector.get("/instructor/").status_code == 200


def test_a_course_that_the_user_takes_is_not_affected(projector, ada, robotics):
    appoint(course=robotics, user=ada, role="student")
    projector.post("/courses/robotics/my-team/found/", {"name": "Own team"})
    assert Membership.objects.get(user=ada).course == robotics


def test_a_cached_table_with_frozen_results_is_not_reused(job, ada, client_of):
    Tournament.objects.update(shown_until=job.finished_at - timedelta(microseconds=1))
    client, path = client_of(ada), f"/tournaments/{job.tournament.slug}/live/standings/"
    etag = client.get(path)["ETag"]
    client.post("/view-as-student/")
    assert client.get(path, headers={"If-None-Match": etag}).status_code == 200


def test_switching_never_redirects_to_another_site(projector):
    assert projector.post(END, {"next": "//elsewhere.example/"}).url == "/"


def test_privacy_and_the_view_cost_no_queries(job, projector, vic, client_of):
    def queries(client):
        with CaptureQueriesContext(connection) as captured:
            assert client.get("/leaderboard/").status_code == 200
        return len(captured)

    student = client_of(vic)
    queries(student)  # fills the caches
    usual = queries(student)
    Course.objects.update(is_private=True, hides_names=True)
    assert max(queries(student), queries(projector)) <= usual
