"""Tests for requesting and reading practice matches through the API."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.classroom.practice.test_practice import FakeMaster
from tests.tournament.factories import add_agent
from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.classroom.practice.models import Practice
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.usefixtures("rivals")


def course_url(end):
    return f"{API}/courses/{Course.objects.get().slug}/{end}"


def request(client, opponent="greedy", **body):
    return client.post(course_url("practice"), {"opponent": opponent, **body}, "application/json")


def play_all():
    Agent.objects.update(sha256=store.put(b"agent"))
    FakeMaster().play_all()


def test_a_request_needs_only_an_opponent_and_uses_up_quota(bob, bobs_team):
    client, latest = api_client(bob), add_agent(bobs_team)
    options = client.get(course_url("practice-options")).json()
    assert options["submissions"][0] == {"id": latest.pk, "version": 2}
    response = request(client, options["opponents"][0]["key"])
    run = response.json()
    assert (response.status_code, run["version"], run["planned"]) == (201, 2, 4)
    assert (run["state"], run["queue_position"], run["matches"]) == ("waiting", 1, [])
    assert problem_of(request(client)) == (409, "refused")
    play_all()
    run = client.get(f"{API}/practice/{run['id']}").json()
    assert (run["state"], run["queue_position"]) == ("done", None)
    assert {(one["layout"], one["side"], one["lead"]) for one in run["matches"]} == {
        (layout, side, 1) for layout in options["layouts"][:2] for side in ("red", "blue")
    }
    left = client.get(course_url("practice-options")).json()["matches_left"]
    assert left == options["matches_left"] - 4
    Course.objects.update(practice_matches=5)
    assert problem_of(request(client, layouts=["glowworm"])) == (409, "refused")


@pytest.mark.database
def test_invalid_requests_name_the_field_and_queue_nothing(bob, eves_team):
    client, theirs = api_client(bob), eves_team.agents.get().pk
    for field, value in (
        ("opponent", theirs),
        ("opponent", "\0\ud800"),
        ("submission", theirs),
        ("submission", 10**30),
        ("layouts", []),
        ("layouts", ["../glowworm\0"]),
        ("boards", ["glowworm"]),
    ):
        response = request(client, **{field: value})
        assert problem_of(response) == (422, "invalid")
        assert response.json()["errors"][0]["field"].startswith(field)
    assert not Practice.objects.exists()
    assert request(client, layouts=["glowworm"] * 3).json()["planned"] == 2


def test_a_request_needs_the_scope_a_team_and_a_submission(bob, vic, make_team):
    assert problem_of(request(api_client(bob, "read"))) == (403, "missing-scope")
    assert problem_of(request(api_client(vic))) == (409, "no-team")
    make_team("Newcomers", vic)
    assert problem_of(request(api_client(vic))) == (409, "no-submission")


def test_a_run_is_private_until_both_teams_agree_and_logs_stay_private(
    bob, eve, vic, ada, anonymous, eves_team
):
    Team.objects.update(allows_practice=True)
    own, partner, other = map(api_client, (bob, eve, vic))
    key = request(own, eves_team.agents.get().pk, make_public=True).json()["id"]
    play_all()
    run, listed = f"{API}/practice/{key}", course_url("practice?team=night-owls")
    match = f"{run}/matches/1"
    mine, theirs = (one.get(match).json() for one in (own, partner))
    assert mine["readable_logs"] == mine["own_sides"] == [mine["side"]]
    assert theirs["readable_logs"] == theirs["own_sides"] != mine["own_sides"]
    assert len(api_client(ada).get(match).json()["readable_logs"]) == 2
    assert [one["id"] for one in partner.get(course_url("practice")).json()["items"]] == [key]
    for url in (run, match, f"{match}/replay"):
        assert other.get(url).status_code == api_client(ada, "read").get(url).status_code == 403
        assert anonymous.get(url).status_code == 401
    assert other.get(listed).json()["count"] == 0
    Practice.objects.update(partner_publishes=True)
    assert anonymous.get(listed).json()["count"] == 1
    assert anonymous.get(f"{match}/replay").status_code == 200
    assert other.get(match).json()["readable_logs"] == []
    for client in (partner, other):
        assert client.get(f"{match}/logs/{mine['side']}").status_code == 403
    assert own.get(f"{run}/matches/{10**30}").status_code == 404
    Practice.objects.update(pruned_after_days=30)
    assert not own.get(match).json()["has_replay"]
    assert problem_of(own.get(f"{match}/replay")) == (410, "removed")


def test_only_the_requesting_team_and_instructors_stop_a_run(bob, eve, ada, eves_team):
    Team.objects.update(allows_practice=True)
    for user in (bob, ada):
        key = request(api_client(bob), eves_team.agents.get().pk).json()["id"]
        stop = f"{API}/practice/{key}/stop"
        assert api_client(eve).post(stop).status_code == 403
        assert api_client(user).post(stop).json()["state"] == "cancelled"


def test_the_number_of_queries_does_not_grow_with_runs_or_matches(bob, eves_team):
    Team.objects.update(allows_practice=True)
    client, counts = api_client(bob), []
    for layouts in (["glowworm"], ["glowworm", "citadel", "meadow"]):
        key = request(client, eves_team.agents.get().pk, layouts=layouts).json()["id"]
        play_all()
        urls = (course_url("practice"), course_url("practice-options"), f"{API}/practice/{key}")
        with CaptureQueriesContext(connection) as queries:
            assert {client.get(url).status_code for url in urls} == {200}
        counts.append(len(queries))
    assert counts[0] == counts[1]
