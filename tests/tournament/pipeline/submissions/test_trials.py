"""Tests for the trial matches of a new submission: their low priority, retries and display."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

import pytest
from django.utils import timezone

import pacman_engine.trial_matches
from pacman_engine.trial_text import match_title
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.submissions.upload_factories import (
    complete_check,
    ready_agent,
    upload_agent,
)
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.core.background import work
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team, Trial
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.submissions import checks, trials
from tournament.pipeline.submissions.trials import KIND, queue, startable_trials

pytestmark = pytest.mark.django_db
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
FAULT_HEADING = re.compile(r'<h2 id="late-\d+">An agent crashed [^<]*60th move')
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


@pytest.fixture
def played(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Replace the engine with a stub that wins every match, and return a list that collects the
    titles of the matches played.
    """
    found: list[str] = []

    def play(match: dict[str, Any], archive: Any, **options: Any) -> dict[str, Any]:
        options["watch"](0.5)
        found.append(match_title(match))
        return {**match, "state": "played", "end": "length", "moves": 1200, "score": 5}

    monkeypatch.setattr(pacman_engine.trial_matches, "play", play)
    return found


def run_all(trial: Trial) -> Trial:
    for _ in trial.report["matches"]:
        work.run(KIND, trial.pk)
    trial.refresh_from_db()
    return trial


def crashed(match: dict[str, Any]) -> dict[str, Any]:
    end = {"state": "played", "end": "fault", "moves": 236, "score": -1}
    return {**match, **end, "fault": CRASH, "warnings": [WARNING]}


@pytest.mark.slow
def test_a_late_crash_is_reported_and_the_version_stays_ready(
    bobs_team: Team, bob: User, client_of: Any, runtime_image: Any
) -> None:
    agent = upload_agent(bobs_team, bob, CRASHES_LATE)
    work.run(checks.KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "ready"
    work.run(KIND, agent.trial.pk)
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert page.count(CRASH["message"]) == 1
    assert "line 12" in page
    assert "This submission passed its check" in page
    assert "Trial matches run when the server is idle. 1 of 4 played" in page
    assert FAULT_HEADING.search(page)
    assert "pacman-engine play --red myteam --blue baseline --layout citadel --seed 1" in page
    assert HtmlChecker(page).faults == []
    assert Agent.objects.get().state == "ready"


@pytest.mark.slow
def test_matches_are_played_in_sequence_and_once_each(
    trial: Trial, played: list[str], client_of: Any, bob: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    woken: list[Any] = []
    monkeypatch.setattr(work, "wake", lambda kind, pk: woken.append((kind, pk)))
    client = client_of(bob)
    for number in range(4):
        for path in (f"/agents/{trial.agent_id}/", "/my-team/"):
            page = client.get(path).text
            assert f"idle. {number} of 4 played" in page
            assert "data-live" in page
        work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (trial.state, trial.attempt) == ("done", 1)
    assert len(played) == len(set(played)) == 4
    assert woken == [(KIND, trial.pk)] * 3
    for path in (f"/agents/{trial.agent_id}/", "/my-team/"):
        page = client.get(path).text
        assert "found no problems" in page
        assert "data-live" not in page
        assert HtmlChecker(page).faults == []


def test_a_killed_worker_loses_only_its_current_match(trial: Trial, played: list[str]) -> None:
    work.run(KIND, trial.pk)
    killed = work.claim(Trial, trial.pk)
    assert killed is not None
    work.run(KIND, trial.pk)
    assert len(played) == 1, "the match of a living worker is not played beside it"
    Trial.objects.update(lease_until=timezone.now())
    run_all(trial)
    assert len(played) == len(set(played)) == 4


def start_check(eves_team: Team, eve: User) -> Callable[[], object]:
    agent = upload_agent(eves_team, eve)
    return lambda: complete_check(agent, {"verdict": "rejected"})


def start_tournament(eves_team: Team, eve: User) -> Callable[[], object]:
    make_tournament(state="running")
    return lambda: Tournament.objects.update(state="finished")


@pytest.mark.parametrize(
    ("begin", "words"),
    [(start_check, "submission checks"), (start_tournament, "the tournament Spring cup")],
)
def test_checks_and_tournaments_have_priority_over_trials(
    begin: Any,
    words: str,
    trial: Trial,
    played: list[str],
    eves_team: Team,
    eve: User,
    client_of: Any,
    bob: User,
) -> None:
    end = begin(eves_team, eve)
    assert not startable_trials(Trial.objects.all()).exists()
    work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (played, trial.state, trial.attempt) == ([], "queued", 0)
    assert (
        f"Waiting for {words} to finish." in client_of(bob).get(f"/agents/{trial.agent_id}/").text
    )
    end()
    assert startable_trials(Trial.objects.all()).exists()
    work.run(KIND, trial.pk)
    assert len(played) == 1


def test_a_new_check_preempts_a_running_trial_match(
    trial: Trial, eves_team: Team, eve: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    def play(match: Any, archive: Any, *, watch: Any, **options: Any) -> None:
        upload_agent(eves_team, eve)
        watch(0.5)
        pytest.fail("the match went on")

    monkeypatch.setattr(pacman_engine.trial_matches, "play", play)
    work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (trial.state, trial.attempt, trial.error) == ("queued", 0, "")


def test_only_one_trial_runs_at_a_time(
    trial: Trial, played: list[str], eves_team: Team, eve: User
) -> None:
    other = ready_agent(eves_team, eve)
    queue(agent=other)
    assert work.claim(Trial, trial.pk)
    assert not startable_trials(Trial.objects.filter(state="queued")).exists()
    work.run(KIND, other.trial.pk)
    assert played == []


def test_a_newer_ready_version_ends_the_trial_of_the_older_one(
    trial: Trial, played: list[str], bobs_team: Team, bob: User, client_of: Any
) -> None:
    work.run(KIND, trial.pk)
    complete_check(upload_agent(bobs_team, bob), {"verdict": "rejected"})
    work.run(KIND, trial.pk)
    assert len(played) == 2, "a rejected version takes nobody's place"
    ready_agent(bobs_team, bob)
    work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (len(played), trial.state) == (2, "done")
    page = client_of(bob).get(f"/agents/{trial.agent_id}/").text
    assert "2 of 4 trial matches were played before a newer submission" in page


def test_a_server_error_in_a_trial_is_not_blamed_on_the_agent(
    trial: Trial, client_of: Any, bob: User, ada: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    def play(*args: Any, **options: Any) -> None:
        raise RuntimeError("a fault of ours")

    monkeypatch.setattr(pacman_engine.trial_matches, "play", play)
    for _ in range(work.MAX_FAILURES):
        work.run(KIND, trial.pk)
    page = client_of(bob).get(f"/agents/{trial.agent_id}/").text
    assert "because of a server error" in page
    assert "a fault of ours" not in page
    assert "trial matches" in client_of(ada).get("/instructor/").text


def test_the_team_page_shows_a_trial_warning_once(trial: Trial, client_of: Any, bob: User) -> None:
    still = "Both agents stood still for 300 moves in a row."
    matches = [
        {**match, "state": "played", "warnings": [still]} for match in trial.report["matches"]
    ]
    Trial.objects.update(state="done", report={**trial.report, "matches": matches})
    page = client_of(bob).get("/my-team/").text
    assert page.count(still) == 1
    assert "Ready" in page


def test_a_crash_in_several_matches_is_explained_once(
    trial: Trial, client_of: Any, bob: User
) -> None:
    matches = [crashed(match) for match in trial.report["matches"]]
    Trial.objects.update(state="done", report={**trial.report, "matches": matches})
    report = client_of(bob).get(f"/agents/{trial.agent_id}/").text
    assert len(FAULT_HEADING.findall(report)) == 1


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
    work.run(checks.KIND, upload_agent(bobs_team, bob).check_row.pk)
    assert Check.objects.get().state == "done"
    assert not Trial.objects.exists()


def test_a_trial_is_skipped_if_its_backend_is_not_allowed(trial: Trial, played: list[str]) -> None:
    Check.objects.update(report={"verdict": "ready", "plays_in": ["native"]})
    work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (played, trial.state) == ([], "done")


def test_trials_are_a_registered_kind_of_work() -> None:
    assert trials.KIND in {kind.name for kind in work.kinds()}


@pytest.mark.slow
def test_trials_can_be_disabled(
    bobs_team: Team, bob: User, settings: Any, runtime_image: Any
) -> None:
    settings.WHOLE_MATCHES = False
    agent = upload_agent(bobs_team, bob)
    work.run(checks.KIND, agent.check_row.pk)
    assert not Trial.objects.exists()
