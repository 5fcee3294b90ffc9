"""Teams, their lists of submissions and their active submissions in the API."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_tournament,
    store_totals,
)
from tests.tournament.pipeline.submissions.upload_factories import ready_agent, upload_agent
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.uploading import course_path
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST, Course, Enrolment
from tournament.results.ratings.leaderboard import leaderboard

OWLS = f"{API}/teams/night-owls"


def choose(client, submission):
    body = {"submission": submission}
    return client.put(f"{OWLS}/active-submission", body, content_type="application/json")


def test_my_team_shows_the_active_and_the_latest_submission(bob, bobs_team, eve, settings):
    api = api_client(bob)
    empty = api.get(course_path("my-team")).json()
    assert (empty["active_submission"], empty["latest_submission"], empty["rank"]) == (None,) * 3
    assert empty["max_upload_bytes"] == settings.UPLOAD_MAX_BYTES

    ready_agent(bobs_team, bob)
    upload_agent(bobs_team, bob)
    body = api.get(course_path("my-team")).json()
    assert (body["active_submission"]["version"], body["latest_submission"]["version"]) == (1, 2)
    assert problem_of(api_client(eve).get(course_path("my-team"))) == (404, "no-team")


def test_ranks_are_those_of_the_leaderboard(bob, rivals, anonymous):
    cup = make_tournament(state="finished")
    finish_job(*enter_teams(cup, rivals))
    store_totals(cup)
    ranks = {line.team.slug: line.rank for line in leaderboard(course=FIRST)}

    listed = anonymous.get(course_path("teams")).json()["items"]
    own = api_client(bob).get(course_path("my-team")).json()
    assert {team["slug"]: team["rank"] for team in listed} == ranks
    assert (own["rank"], own["ranked_teams"]) == (ranks["night-owls"], 2)


def test_a_team_chooses_an_earlier_submission_and_then_the_latest(bob, bobs_team):
    api = api_client(bob)
    assert choose(api, None).json()["active_submission"] is None
    first, second = ready_agent(bobs_team, bob), ready_agent(bobs_team, bob)

    assert choose(api, first.pk).json()["active_submission"]["id"] == first.pk
    listed = api.get(course_path("submissions")).json()["items"]
    assert [(one["version"], one["is_active"]) for one in listed] == [(2, False), (1, True)]
    assert choose(api, None).json()["active_submission"]["id"] == second.pk


def test_only_a_member_can_choose_and_only_an_own_accepted_submission(
    bob, bobs_team, eve, eves_team, ada
):
    api, own = api_client(bob), ready_agent(bobs_team, bob)
    assert problem_of(choose(api, upload_agent(bobs_team, bob).pk)) == (409, "refused")
    for value in (add_agent(eves_team).pk, 10**30, True, "latest"):
        assert problem_of(choose(api, value)) == (422, "invalid")
    for client in (api_client(eve), api_client(ada), api_client(bob, "read")):
        assert choose(client, own.pk).status_code == 403
    assert not bobs_team.choices.exists()


def test_students_list_their_own_submissions_and_staff_list_all(rivals, bob, ada, make_user):
    def teams(client, **query):
        items = client.get(course_path("submissions"), query).json()["items"]
        return [one["team"]["slug"] for one in items]

    student, staff = api_client(bob), api_client(ada)
    assert teams(student) == teams(staff, team="night-owls") == ["night-owls"]
    assert teams(staff) == ["early-birds", "night-owls"]
    assert teams(api_client(make_user("zoe"))) == teams(api_client(ada, "read")) == []
    assert student.get(course_path("submissions"), {"team": "early-birds"}).status_code == 403
    assert staff.get(course_path("submissions"), {"team": "nobody"}).status_code == 404


def test_a_team_reveals_names_and_submissions_as_its_page_does(rivals, bob, eve, ada, anonymous):
    Enrolment.objects.filter(user=bob).update(first_name="Robert", last_name="Quill")
    assert anonymous.get(OWLS).json()["members"] is None
    public = api_client(eve).get(OWLS).json()
    assert [(one["name"], one["username"]) for one in public["members"]] == [(str(bob), None)]
    assert (public["active_version"], public["latest_submission"]) == (1, None)

    Course.objects.update(hides_names=True)
    rival, member, staff = (api_client(user).get(OWLS).json() for user in (eve, bob, ada))
    assert (rival["members"], rival["latest_submission"]) == (None, None)
    assert member["members"] == public["members"]
    assert (staff["members"][0]["name"], staff["members"][0]["username"]) == ("Robert Quill", "bob")
    assert staff["latest_submission"] == member["latest_submission"] is not None
    assert rival in api_client(eve).get(course_path("teams")).json()["items"]


def test_teams_are_listed_in_natural_order_without_baselines(make_team, anonymous):
    for name in ("Team 10", "Team 2"):
        make_team(name)
    Team.objects.create(name="Baseline", slug="baseline", is_baseline=True)
    listed = anonymous.get(course_path("teams")).json()["items"]
    assert [team["name"] for team in listed] == ["Team 2", "Team 10"]
    assert anonymous.get(f"{API}/teams/baseline").json()["is_baseline"]


@pytest.mark.database
@pytest.mark.parametrize("rest", ["teams", "submissions"])
def test_a_list_makes_no_more_queries_as_it_grows(
    rest, ada, bob, bobs_team, eves_team, make_user, make_team
):
    def count_queries(client):
        client.get(course_path(rest))
        with CaptureQueriesContext(connection) as queries:
            assert client.get(course_path(rest)).status_code == 200
        return len(queries)

    clients = api_client(ada), api_client(bob)
    ready_agent(bobs_team, bob)
    before = [count_queries(client) for client in clients]
    for name in ("kim", "lee", "max"):
        user = make_user(name)
        ready_agent(make_team(f"Team {name}", user), user)
        ready_agent(bobs_team, bob)
    assert [count_queries(client) for client in clients] == before
