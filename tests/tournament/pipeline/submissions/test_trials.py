"""Tests for the trial matches of a new submission: when they are queued, and what pages show."""

from __future__ import annotations

import re
from typing import Any

import pytest

from tests.pacman_engine.trials.trial_results import (
    finished_trial,
    trial_after,
)
from tests.tournament.pipeline.submissions.upload_factories import (
    ready_agent,
    upload_agent,
)
from tests.tournament.pipeline.trial_matches.real_trials import play_trials
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.core.background import work_queue
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team, Trial
from tournament.pipeline.submissions import checks, trials
from tournament.pipeline.submissions.trials import queue

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("short_trials")]
CRASHES_LATE = b"""\
from captureAgents import CaptureAgent

def createTeam(firstIndex, secondIndex, isRed):
    return [Forgetful(firstIndex), Forgetful(secondIndex)]

class Forgetful(CaptureAgent):
    moves = 0

    def chooseAction(self, gameState):
        self.moves += 1
        plan = {n: "Stop" for n in range(1, 60)}
        return plan[self.moves]
"""
CRASH = {
    "kind": "crash",
    "agent": 0,
    "move": 236,
    "own_move": 60,
    "message": "KeyError: 60",
    "hint": "",
    "traceback": [
        {"file": "myTeam.py", "line": 12, "function": "f", "code": "plan[60]", "own": True}
    ],
}
WARNING = "An agent crashed on its 60th move (myTeam.py, line 12). KeyError: 60"


@pytest.fixture(autouse=True)
def _site_plays_whole_matches(settings: Any) -> None:
    settings.WHOLE_MATCHES = True


@pytest.fixture
def trial(bobs_team: Team, bob: User) -> Trial:
    """Return the queued `Trial` (a set of full-length test matches) of a submission that has just
    passed its check.
    """
    agent = ready_agent(bobs_team, bob)
    queue(agent=agent)
    return agent.trial


def crashed(match: dict[str, Any]) -> dict[str, Any]:
    end = {"state": "played", "end": "fault", "moves": 236, "score": -1}
    return {**match, **end, "fault": CRASH, "warnings": [WARNING]}


def test_a_late_crash_is_reported_and_the_version_stays_ready(
    bobs_team: Team, bob: User, client_of: Any, runtime_image: Any
) -> None:
    agent = upload_agent(bobs_team, bob, CRASHES_LATE)
    work_queue.run(checks.KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "ready"
    play_trials(lambda: Trial.objects.get().level)
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert page.count(CRASH["message"]) == 1
    assert "line 12" in page
    assert page.index(CRASH["message"]) < page.index("/debug/red/") < page.index('id="steps"')
    assert len(set(re.findall(r"at move (\d+)", page))) == 1
    assert "60th" not in page
    assert HtmlChecker(page).faults == []
    assert Agent.objects.get().state == "ready"


def test_the_pages_follow_the_trial_until_its_level_is_final(trial, client_of, bob):
    client, report = client_of(bob), trial.report
    for number in range(8):
        for path in (f"/agents/{trial.agent_id}/", "/my-team/"):
            page = client.get(path).text
            assert (f"beats {number} of 8 so far" in page) == (number > 0)
            assert "data-live" in page
            assert "Next to beat" not in page
        report = trial_after("W", report)
        Trial.objects.update(report=report, level=report["level"])
    Trial.objects.update(state="done")
    for path in (f"/agents/{trial.agent_id}/", "/my-team/"):
        page = client.get(path).text
        assert "v1 beats 8 of 8" in page
        assert "data-live" not in page
        assert HtmlChecker(page).faults == []


def test_the_team_page_shows_a_trial_warning_once(trial: Trial, client_of: Any, bob: User) -> None:
    still = "Both agents stood still for 300 moves in a row."
    matches = [
        {**match, "state": "played", "warnings": [still]} for match in finished_trial("")["matches"]
    ]
    Trial.objects.update(state="done", report={**trial.report, "matches": matches})
    page = client_of(bob).get("/my-team/").text
    assert page.count(still) == 1
    assert "data-active" in page
    assert "Crashing" not in page


def test_a_version_without_a_trial_shows_no_trial_section(
    bobs_team: Team, bob: User, client_of: Any
) -> None:
    agent = ready_agent(bobs_team, bob)
    for path in (f"/agents/{agent.pk}/", "/my-team/"):
        page = client_of(bob).get(path).text
        assert "rial matches" not in page
        assert "data-live" not in page


def test_a_rejected_version_gets_no_trial(
    bobs_team: Team, bob: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pacman_engine.check.check_agent", lambda *a, **b: {"verdict": "rejected"})
    work_queue.run(checks.KIND, upload_agent(bobs_team, bob).check_row.pk)
    assert Check.objects.get().state == "done"
    assert not Trial.objects.exists()


def test_trials_are_a_registered_kind_of_work() -> None:
    assert trials.KIND in {kind.name for kind in work_queue.kinds()}


def test_trials_can_be_disabled(
    bobs_team: Team, bob: User, settings: Any, runtime_image: Any
) -> None:
    settings.WHOLE_MATCHES = False
    agent = upload_agent(bobs_team, bob)
    work_queue.run(checks.KIND, agent.check_row.pk)
    assert not Trial.objects.exists()
