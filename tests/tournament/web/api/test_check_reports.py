"""Check reports in the API."""

import pytest

from pacman_engine.teams.diagnosis.hint_codes import parse_hint
from pacman_engine.teams.library import Library
from pacman_engine.trials.plan import new_trial
from tests.pacman_engine.trials.trial_results import finished_trial, released_trial
from tests.tournament.pipeline.submissions.upload_factories import READY, SOURCE, store_trial
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.uploading import checked, submit
from tournament.core.background import work
from tournament.domain.agents.models import Check, Trial
from tournament.pipeline.games import change_game
from tournament.pipeline.submissions import checks

OLD_FAULT = {
    "kind": "move_time",
    "message": "The move was not done after 3.0 s.",
    "hint": "Bound the search.",
}


@pytest.fixture
def api(bob, bobs_team):
    return api_client(bob)


def report_of(client, pk):
    return client.get(f"{API}/submissions/{pk}/check").json()


def test_a_queued_check_has_a_position_and_is_cheap_to_poll(
    api, eve, eves_team, django_assert_max_num_queries
):
    submit(api_client(eve))
    pk = submit(api).json()["id"]
    with django_assert_max_num_queries(8):
        report = report_of(api, pk)
    assert (report["status"], report["is_finished"]) == ("checking", False)
    assert report["queue_position"] == 2
    assert [step["state"] for step in report["steps"]] == ["waiting"] * 5


def test_a_rejection_has_the_line_the_hint_and_the_output(api, runtime_image, settings):
    source = SOURCE.replace(
        b"return random", b"print('thinking')\n        xrange(3)\n        random"
    )
    pk = submit(api, source).json()["id"]
    checks.run_check(work.claim(Check, Check.objects.get().pk), gif=False)

    report = report_of(api, pk)

    error, stored = report["error"], Check.objects.get().report["fault"]
    assert (report["status"], report["is_finished"]) == ("rejected", True)
    assert (error["file"], error["line"]) == ("myTeam.py", 10)
    assert "xrange" in error["message"]
    assert "xrange" in error["traceback"][-1]["code"]
    assert error["hint"] == parse_hint(stored["hint"])[1] != stored["hint"]
    assert error["guide_url"].startswith(f"{settings.SITE_URL}/guide/")
    assert "thinking" in report["stdout"]
    assert submit(api, source).status_code == 200


def test_a_report_from_an_earlier_release_is_readable(api):
    old = {
        "verdict": "rejected",
        "steps": [{"name": "load", "state": "failed"}],
        "fault": OLD_FAULT,
    }
    error = report_of(api, checked(submit(api), old).pk)["error"]
    assert error["message"] != OLD_FAULT["message"]
    assert error["hint"] == OLD_FAULT["hint"]
    assert "timeouts" in error["guide_url"]
    assert (error["line"], error["traceback"]) == (None, [])


def test_an_error_has_the_variables_of_its_line(api):
    variables = [{"name": "food", "value": "[]"}]
    frames = [{"file": "myTeam.py", "own": True}, {"own": True, "variables": variables}]
    report = {"verdict": "rejected", "steps": [], "fault": {**OLD_FAULT, "traceback": frames}}
    error = report_of(api, checked(submit(api), report).pk)["error"]
    assert [frame["variables"] for frame in error["traceback"]] == [[], variables]


def test_an_accepted_submission_shows_its_warnings_and_trial_matches(api):
    agent = checked(submit(api), {**READY, "warnings": ["Slow."], "layout_fault": OLD_FAULT})
    trial = released_trial()
    fault = {**OLD_FAULT, "own_move": 3, "agent": 0, "move": 9, "traceback": []}
    trial["matches"][0].update(
        state="played", end="forfeit", moves=9, score=-1, fault=fault, warnings=["Timed out."]
    )
    Trial.objects.create(agent=agent, report=trial)

    report = report_of(api, agent.pk)

    assert (report["status"], report["error"]["kind"]) == ("accepted", "move_time")
    assert report["warnings"] == [{"message": "Slow.", "guide_url": None}]
    assert [match["state"] for match in report["trial"]["matches"]] == ["warned"] + ["waiting"] * 3
    assert report["trial"]["errors"][0]["command"].startswith("pacman-engine play")
    assert (report["is_finished"], report["trial"]["is_finished"]) == (True, False)


def test_the_level_is_part_of_every_private_description(api, bobs_team, eve, eves_team):
    agent = store_trial(checked(submit(api), READY), finished_trial("W"))
    level, team = report_of(api, agent.pk)["trial"]["level"], f"{API}/teams/{bobs_team.slug}"
    assert (level["beats"], level["opponents"], level["is_final"]) == (1, 8, True)
    first, second = report_of(api, agent.pk)["trial"]["records"][:2]
    assert (first["verdict"], first["lost"], second["verdict"]) == ("beaten", 0, "not beaten")
    assert first["won"] == second["lost"] > 0
    assert api.get(f"{API}/submissions/{agent.pk}").json()["level"] == level
    assert api.get(team).json()["latest_submission"]["level"] == level
    assert b"beats" not in api_client(eve).get(team).content


def test_only_a_check_that_hit_a_server_error_can_run_again(api):
    pk = submit(api).json()["id"]
    path = f"{API}/submissions/{pk}/check"
    assert problem_of(api.post(path)) == (409, "refused")

    Check.objects.update(state="failed", error="a path on the server")
    assert report_of(api, pk)["status"] == "check_failed"
    assert b"a path on the server" not in api.get(path).content
    response = api.post(path)
    assert (response.status_code, response.json()["status"]) == (202, "checking")


def test_only_the_team_and_the_staff_can_read_a_submission(api, eve, eves_team, ada, anonymous):
    pk = submit(api).json()["id"]
    clients = (api_client(ada), api_client(ada, "read"), api_client(eve), anonymous)
    for rest in ("", "/check", "/source"):
        statuses = [one.get(f"{API}/submissions/{pk}{rest}").status_code for one in clients]
        assert statuses == [200, 403, 403, 401]
    assert api_client(eve).post(f"{API}/submissions/{pk}/check").status_code == 403


def test_the_command_for_a_trial_s_error_plays_the_trial_s_game(api, course):
    fault = {**OLD_FAULT, "own_move": 3, "agent": 0, "move": 9, "traceback": []}
    trial = new_trial()
    trial["matches"][0].update(state="played", end="fault", score=-1, fault=fault, replay="a" * 64)
    agent = store_trial(checked(submit(api), READY), trial)

    def command():
        return report_of(api, agent.pk)["trial"]["errors"][0]["command"]

    assert command().endswith("--watch")
    change_game(course, None, rules="legacy", length=3000, limits={"move": 5})
    assert command().endswith("--length 1200 --rules modern --default-limits")
    change_game(course, None, library=Library({"plans.py": b""}))
    assert command().startswith("pacman-engine debug ")
