"""Tests for the trial matches of a new submission: their order, retries and display."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone

import pacman_engine.trials.matches
from pacman_engine.trials.text import match_title
from tests.pacman_engine.trials.trial_results import (
    ended,
    finished_trial,
    released_trial,
    trial_after,
)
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


@pytest.fixture
def played(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Replace the engine with a stub that wins every match, and return a list that collects the
    titles of the matches played.
    """
    found: list[str] = []

    def play(match: dict[str, Any], archive: Any, **options: Any) -> dict[str, Any]:
        options["watch"](0.5)
        found.append(match_title(match))
        return ended(match, "W")

    monkeypatch.setattr(pacman_engine.trials.matches, "play", play)
    return found


def run_all(trial: Trial) -> Trial:
    for _ in range(16):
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
    assert page.index(CRASH["message"]) < page.index("/debug/red/") < page.index('id="steps"')
    assert len(set(re.findall(r"at move (\d+)", page))) == 1
    assert "60th" not in page
    assert HtmlChecker(page).faults == []
    assert Agent.objects.get().state == "ready"


@pytest.mark.slow
def test_matches_are_played_in_sequence_and_once_each(
    trial: Trial, played: list[str], client_of: Any, bob: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    woken: list[Any] = []
    monkeypatch.setattr(work, "wake", lambda kind, pk: woken.append((kind, pk)))
    client = client_of(bob)
    for number in range(16):
        for path in (f"/agents/{trial.agent_id}/", "/my-team/"):
            page = client.get(path).text
            assert (f"beats {min(number, 8)} of 8" in page) == (number > 0)
            assert "data-live" in page
        work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (trial.state, trial.attempt) == ("done", 1)
    assert len(played) == len(set(played)) == 16
    assert woken == [(KIND, trial.pk)] * 15
    for path in (f"/agents/{trial.agent_id}/", "/my-team/"):
        page = client.get(path).text
        assert "v1 beats 8 of 8" in page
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
    assert len(played) == len(set(played)) == 16


def next_turn() -> Trial | None:
    return startable_trials(Trial.objects.filter(state="queued")).first()


def test_a_trial_waits_for_a_check_and_is_woken_after_it(
    trial, played, eves_team, eve, monkeypatch, django_capture_on_commit_callbacks
):
    check = upload_agent(eves_team, eve).check_row
    work.run(KIND, trial.pk)
    assert (played, next_turn()) == ([], None)
    woken = []
    monkeypatch.setattr(work, "wake", lambda *message: woken.append(message))
    monkeypatch.setattr("pacman_engine.check.check_agent", lambda *a, **b: {"verdict": "rejected"})
    with django_capture_on_commit_callbacks(execute=True):
        work.run(checks.KIND, check.pk)
    assert (KIND, trial.pk) in woken


def test_a_trial_waits_neither_for_a_tournament_nor_for_numpy(trial, played, eves_team, eve):
    make_tournament(state="running")
    check = work.claim(Check, upload_agent(eves_team, eve).check_row.pk)
    work.postpone(check, report={checks.WAITS_FOR_NUMPY: "building"})
    assert run_all(trial).agent.level.beats == 8


@pytest.mark.database
def test_the_trial_that_has_used_the_least_time_is_next(trial, played, eves_team, eve):
    other = ready_agent(eves_team, eve)
    queue(agent=other)
    work.run(KIND, trial.pk)
    work.run(KIND, trial.pk)
    assert (len(played), next_turn()) == (1, other.trial)
    Trial.objects.filter(pk=trial.pk).update(worker_seconds=3600)
    assert run_all(other.trial).state == "done"
    assert next_turn() == trial


@pytest.mark.database
@pytest.mark.parametrize(("seconds", "is_next"), [(40, True), (130, False)])
def test_a_first_level_has_priority_unless_the_team_is_very_slow(
    seconds, is_next, trial, played, eves_team, eve
):
    work.run(KIND, trial.pk)
    work.run(KIND, trial.pk)
    newcomer = ready_agent(eves_team, eve)
    queue(agent=newcomer)
    Trial.objects.update(worker_seconds=5)
    Trial.objects.filter(agent=newcomer).update(worker_seconds=seconds)
    assert next_turn() == (newcomer.trial if is_next else trial)


@pytest.mark.parametrize(
    ("results", "used", "newcomer", "is_interrupted"),
    [
        ("WW", 0, "new", True),
        ("", 0, "new", False),
        ("", 480, "new", True),
        ("WW", 0, "has played", False),
        ("WW", 0, "replaced", False),
    ],
)
def test_only_a_new_trial_interrupts_a_long_match_and_never_during_the_head_start(
    results, used, newcomer, is_interrupted, trial, eves_team, eve, monkeypatch
):
    report = trial_after(results)
    Trial.objects.update(report=report, level=report["level"], worker_seconds=used)
    reached, clock = [], [timezone.now()]
    monkeypatch.setattr(timezone, "now", lambda: clock[0])

    def play(match, archive, *, watch, **options):
        queue(agent=ready_agent(eves_team, eve))
        # In a burst of submissions, others have been waiting since long before this match.
        waiting = Trial.objects.filter(state="queued")
        waiting.update(created_at=clock[0] - timedelta(hours=1))
        if newcomer == "has played":
            waiting.update(worker_seconds=1)
        if newcomer == "replaced":
            ready_agent(eves_team, eve)
        for seconds in (0, 30, 30):
            clock[0] += timedelta(seconds=seconds)
            watch(0.5)
            reached.append(seconds)
        return ended(match, "W")

    monkeypatch.setattr(pacman_engine.trials.matches, "play", play)
    work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert reached == ([0, 30] if is_interrupted else [0, 30, 30])
    assert (trial.state, trial.error) == ("queued", "")


def test_a_check_interrupts_a_match_only_if_it_finds_no_worker(trial, eves_team, eve, monkeypatch):
    monkeypatch.setattr(trials, "MAX_CHECK_WAIT", timedelta(hours=1))
    reached = []

    def play(match, archive, *, watch, **options):
        upload_agent(eves_team, eve)
        for hours in (0, 2):
            Check.objects.update(created_at=timezone.now() - timedelta(hours=hours))
            watch(0.5)
            reached.append(hours)

    monkeypatch.setattr(pacman_engine.trials.matches, "play", play)
    work.run(KIND, trial.pk)
    trial.refresh_from_db()
    assert (reached, trial.state, trial.attempt, trial.error) == ([0], "queued", 0, "")


def test_only_one_trial_runs_at_a_time(
    trial: Trial, played: list[str], eves_team: Team, eve: User
) -> None:
    other = ready_agent(eves_team, eve)
    queue(agent=other)
    assert work.claim(Trial, trial.pk)
    assert not startable_trials(Trial.objects.filter(state="queued")).exists()
    work.run(KIND, other.trial.pk)
    assert played == []


@pytest.mark.database
def test_a_replaced_submission_gets_its_level_when_the_server_is_idle(
    trial, played, bobs_team, bob
):
    make_tournament(state="running")
    complete_check(upload_agent(bobs_team, bob), {"verdict": "rejected"})
    assert next_turn() == trial, "a rejected submission replaces nothing"
    newer = ready_agent(bobs_team, bob)
    assert next_turn() is None
    Tournament.objects.update(state="finished")
    queue(agent=newer)
    assert next_turn() == newer.trial
    assert run_all(newer.trial).state == run_all(trial).state == "done"


def test_a_trial_that_an_earlier_release_queued_is_finished(trial, played, client_of, bob):
    Trial.objects.update(report=released_trial())
    assert (run_all(trial).state, trial.level, len(played)) == ("done", None, 4)
    assert played[-1] in client_of(bob).get(f"/agents/{trial.agent_id}/").text


def test_a_server_error_in_a_trial_is_not_blamed_on_the_agent(
    trial: Trial, client_of: Any, bob: User, ada: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    def play(*args: Any, **options: Any) -> None:
        raise RuntimeError("a fault of ours")

    monkeypatch.setattr(pacman_engine.trials.matches, "play", play)
    for _ in range(work.MAX_FAILURES):
        work.run(KIND, trial.pk)
    page = client_of(bob).get(f"/agents/{trial.agent_id}/").text
    assert "because of a server error" in page
    assert "a fault of ours" not in page
    assert "trial matches" in client_of(ada).get("/instructor/").text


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
