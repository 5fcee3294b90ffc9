"""Tests for trial matches, the full-length matches that follow an upload's check.

Problems that appear only late in a match or on one layout are reported as warnings.
"""

from __future__ import annotations

import json
import threading
import zipfile
from functools import partial

import pytest

from pacman_engine.check import background_call
from pacman_engine.cli import main
from pacman_engine.layout import load_layout
from pacman_engine.match.fault_text import describe_fault
from pacman_engine.match.game import Game
from pacman_engine.match.rerun import rerun_match
from pacman_engine.match.text import ordinal
from pacman_engine.rules import Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.upload.archive import find_team
from pacman_engine.trials import matches as trial_matches
from pacman_engine.trials.matches import distinct_forfeits, play
from pacman_engine.trials.plan import new_trial, next_match, with_result
from pacman_engine.trials.text import describe_outcome, match_title, rerun_arguments
from tests.pacman_engine.teams.conftest import archive_of, attacker
from tests.pacman_engine.trials.trial_results import ended, released_trial
from tests.timeouts import GENEROUS_LIMITS

# Agent code that raises KeyError on the agent's 60th move.
LATE_CRASH = """
    agent.moves = getattr(agent, 'moves', 0) + 1
    return {n: 'Stop' for n in range(1, 60)}[agent.moves]
"""
RANDOM_MOVES = "import random; return random.choice(state.getLegalActions(agent.index))"


def match(opponent="baseline", board="glowworm"):
    return next(
        one
        for one in released_trial()["matches"]
        if (one["opponent"], one["board"]) == (opponent, board)
    )


def play_trial(body, opponent="baseline", board="glowworm", **options):
    team = body if not isinstance(body, str) else attacker(body)
    return play(
        match(opponent, board), team, backend="none", game=Game(limits=GENEROUS_LIMITS), **options
    )


def test_a_late_crash_is_reported_with_move_line_and_error():
    found = play_trial(LATE_CRASH, "self")
    assert (found["state"], found["end"], found["fault"]["own_move"]) == ("played", "fault", 60)
    line = found["fault"]["traceback"][-1]["line"]
    assert found["warnings"] == [
        f"An agent crashed at move 236 (myTeam.py, line {line}). KeyError: 60"
    ]
    assert describe_outcome(found) == "forfeited at move 236"
    assert distinct_forfeits({"matches": [match(), found, found]}) == [found]


@pytest.mark.parametrize("opponent", ["tactician", "self"])
def test_the_suggested_command_plays_the_same_match(opponent, capsys):
    planned = {**match(), "opponent": opponent}
    found = play(planned, find_team("greedy"), backend="none")
    arguments = [word for word in rerun_arguments(planned, "greedy") if word != "--watch"]
    assert main([*arguments, "--sandbox", "none", "--json", "-"]) == 0
    result = json.loads(capsys.readouterr().out)
    sign = 1 if planned["side"] == "red" else -1
    assert (found["moves"], found["score"]) == (result["moves"], sign * result["score"])
    assert found["end"] == result["end"]


@pytest.mark.parametrize("preset", PRESETS)
def test_the_level_tells_a_weak_team_from_a_strong_one_under_every_preset(preset, short_trials):
    game = Game(Rules.named(preset), 400, GENEROUS_LIMITS)

    def level(name):
        trial = new_trial([load_layout("meadow")], game=game.document())
        while planned := next_match(trial):
            trial = with_result(trial, play(planned, find_team(name), backend="none", game=game))
        return trial["level"]["beats"]

    assert level("wanderer") <= 2 < 5 <= level("navigator")


def test_a_trial_in_the_sandbox_is_reproducible(runtime_image):
    found = [
        play(match(), find_team("wanderer"), backend="wasm", image=runtime_image, nice=5)
        for _ in range(2)
    ]
    assert found[0] == found[1]
    assert found[0]["moves"] > 100
    assert found[0]["seconds"] > 0


def test_a_team_that_uses_its_time_plays_the_whole_match(runtime_image):
    def result(wait):
        team = attacker(f"import time; time.sleep({wait}); {RANDOM_MOVES}")
        return play(match(), team, backend="wasm", image=runtime_image, game=Game(length=400))

    fast, slow = result(0), result(0.8)
    assert slow["seconds"] > 60
    assert [slow[key] for key in ("end", "moves", "score")] == [
        fast[key] for key in ("end", "moves", "score")
    ]


def test_a_match_that_reaches_the_safety_limit_is_not_blamed_on_the_team(monkeypatch):
    monkeypatch.setattr(trial_matches, "SAFETY_FACTOR", 0.0)
    monkeypatch.setattr(background_call, "POLL_INTERVAL", 0.0)
    found = play_trial(RANDOM_MOVES)
    assert background_call.THREAD_NAME not in [thread.name for thread in threading.enumerate()]
    assert (found["end"], found["fault"], found["warnings"]) == ("given up", None, [])
    assert "not finished" in describe_outcome(found)


def test_the_progress_callback_can_cancel_a_match(monkeypatch):
    monkeypatch.setattr(background_call, "POLL_INTERVAL", 0.001)

    class Cancelled(Exception):
        pass

    def watch(share):
        assert 0 <= share < 1
        assert threading.current_thread() is threading.main_thread()
        raise Cancelled

    with pytest.raises(Cancelled):
        play_trial(RANDOM_MOVES, watch=watch)
    for thread in threading.enumerate():
        if thread.name == background_call.THREAD_NAME:
            thread.join()


def test_a_match_stands_still_during_the_callback_and_that_time_does_not_count(
    runtime_image, monkeypatch
):
    monkeypatch.setattr(background_call, "POLL_INTERVAL", 0.001)
    clock, shares = [0.0], []
    for timer in ("safety_timer", "wall_timer"):
        monkeypatch.setattr(trial_matches, timer, lambda *_: partial(_since, clock, clock[0]))

    def watch(share):
        shares.append(share)
        if len(shares) == 1:
            play(match(), find_team("wanderer"), backend="wasm")  # takes as long as this match
            clock[0] += 1e9

    found = play(match(), find_team("wanderer"), backend="wasm", watch=watch)
    assert shares[1] < 0.5
    assert found["end"] != "given up"


def _since(clock, began):
    return clock[0] - began


def test_a_team_that_stands_still_gets_a_warning():
    assert play_trial("return 'Stop'", "self")["warnings"] == [
        "Both agents stood still for 300 moves in a row."
    ]
    one = "return 'Stop' if agent.index < 2 else " + RANDOM_MOVES.replace(
        "import random; return ", ""
    )
    assert play_trial(one, "self")["warnings"] == ["Agent 0 stood still for 300 moves in a row."]


def test_a_start_up_failure_is_reported_with_its_layout():
    team = archive_of(
        "from captureAgents import CaptureAgent\n"
        "def createTeam(a, b, red): return [Agent(a), Agent(b)]\n"
        "class Agent(CaptureAgent):\n"
        "    def registerInitialState(self, state):\n"
        "        assert state.getWalls().width < 40\n"
        "    def chooseAction(self, state): return 'Stop'\n"
    )
    found = play_trial(team, board="citadel")
    assert match_title(found) == "Against Baseline on citadel"
    assert "in registerInitialState (myTeam.py, line 5)" in found["warnings"][0]
    assert found["fault"]["own_move"] is None


@pytest.mark.parametrize("kind", FaultKind)
def test_every_kind_of_fault_has_a_message(kind):
    fault = {
        "kind": str(kind),
        "own_move": 3,
        "move": 9,
        "message": "Why.\nWhere.",
        "traceback": [],
    }
    assert describe_fault(fault).endswith("at move 9. Why. Where.")


def test_ordinals():
    assert [ordinal(n) for n in (1, 2, 3, 4, 11, 12, 13, 21, 112, 122)] == [
        *("1st", "2nd", "3rd", "4th", "11th", "12th", "13th", "21st", "112th", "122nd")
    ]


def test_scores_are_reported_from_the_checked_teams_side():
    seen = {**match(), "moves": 9, "end": "length"}
    ends = [describe_outcome({**seen, "score": score}) for score in (3, 0, -3)]
    assert ends == ["won by 3 after 9 moves", "drew after 9 moves", "lost by 3 after 9 moves"]
    twins = {**match("self"), "moves": 9, "end": "length", "score": -3}
    assert describe_outcome(twins) == "blue won by 3 after 9 moves"
    assert Side(twins["side"]) is Side.RED


# --- On the command line --------------------------------------------------------------------------


@pytest.fixture
def late(tmp_path, monkeypatch, short_trials):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "late.py").write_bytes(attacker(LATE_CRASH).files["myTeam.py"])


def test_check_reports_trial_faults_as_warnings_only(late, capsys):
    assert main(["check", "late.py", "--sandbox", "none", "--json", "report.json"]) == 0
    out = capsys.readouterr().out
    assert out.count("KeyError: 60") == 1
    assert "python -m pacman_engine play --red late.py --blue" in out
    assert out.endswith("Verdict: ready\n")
    with open("report.json") as file:
        report = json.load(file)
    assert report["format"] == "pacman-check/2"
    assert report["trial"]["format"] == "pacman-trial/1"
    assert next_match(report["trial"]) is None
    assert report["trial"]["level"]["beats"] == 0


def test_ctrl_c_prints_the_level_so_far(late, capsys, monkeypatch):
    results = iter("WW")

    def play(match, *args, **options):
        if letter := next(results, None):
            return ended(match, letter)
        raise KeyboardInterrupt

    monkeypatch.setattr("pacman_engine.cli.local.trial.play", play)
    assert main(["check", "late.py", "--sandbox", "none"]) == 130
    assert "beats 2 of 8 so far" in capsys.readouterr().out


def test_the_command_names_the_file_that_was_chosen(late, capsys):
    with zipfile.ZipFile("teams.zip", "w") as teams:
        for name in ("one.py", "two.py"):
            teams.write("late.py", name)
    assert main(["check", "teams.zip", "--main", "two.py", "--sandbox", "none"]) == 0
    command = capsys.readouterr().out.partition("python -m pacman_engine ")[2]
    words = command.splitlines()[0].replace("--watch", "--json -").split()
    assert main(words) == 0
    assert json.loads(capsys.readouterr().out)["faults"][0]["kind"] == "crash"


def test_the_quick_check_skips_trial_matches(late, capsys):
    assert main(["check", "late.py", "--sandbox", "none", "--quick", "--json", "-"]) == 0
    assert "trial" not in json.loads(capsys.readouterr().out)


def test_a_sandboxed_trial_match_can_be_rerun(runtime_image):
    team, how = attacker(LATE_CRASH), {"backend": "wasm", "image": runtime_image}
    replay = play(match(), team, **how, keep=lambda replay, logs: {"replay": replay})["replay"]
    teams = [find_team("baseline"), team]
    assert replay["evidence"]["archives"] == [one.sha256 for one in teams]
    assert rerun_match(replay, teams, runtime_image) == replay
