"""Tests for the steps, verdicts and report of the automatic check of an upload."""

from __future__ import annotations

import threading

import pytest

from pacman_engine.check import STEPS, check_agent, upload_check
from pacman_engine.match.replay import verify
from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.interface import BackendUnavailable
from pacman_engine.teams.upload.archive import find_team
from tests.pacman_engine.teams.conftest import PREAMBLE, archive_of, attacker

from .check_helpers import checked, states

pytestmark = pytest.mark.usefixtures("light_isolation")


def test_files_that_are_lost_after_a_match_are_noted():
    report, _ = checked(attacker("open('weights.json', 'w').close()\nreturn 'Stop'"))
    notes = dict(map(parse_hint, report["warnings"]))
    assert "weights.json" in notes[HintCode.FILES_NOT_SAVED]


def test_a_good_team_is_ready_with_scores_and_a_replay():
    report, seen = checked(find_team("greedy"))
    assert report["verdict"] == "ready"
    assert set(states(report).values()) == {"passed"}
    first = next(shown for shown in seen if shown["verdict"] is not None)
    assert states(first)["self"] == "waiting"
    assert (report["format"], report["backend"]) == ("pacman-check/2", "process")
    assert (report["plays_in"], report["native_only"]) == (["process"], False)
    assert verify(report["replay"]) == []
    assert len(report["replay"]["moves"]) <= 100
    assert [step["score"] is not None for step in report["steps"]] == [False] * 3 + [True] * 2
    assert report["fault"] is None
    assert seen[-1] == report


def test_every_step_is_shown_waiting_running_and_passed():
    _, seen = checked(find_team("wanderer"), "none")
    for name in STEPS:
        shown = [states(report)[name] for report in seen]
        assert shown == sorted(shown, key=["waiting", "running", "passed"].index)
        assert set(shown) >= {"running", "passed"}


ENDING = """
def attack(agent, state):
    agent.moves = getattr(agent, "moves", 0) + 1
    return "Stop"
class Agent(Agent):
    def final(self, state):
        print("the last moves", {moves})
"""


def test_a_final_method_that_needs_a_full_match_is_accepted(monkeypatch):
    monkeypatch.setattr(upload_check, "FIRST_MOVES_SECONDS", 0.0)
    monkeypatch.setattr(upload_check, "MATCH_SECONDS", 0.0)
    report, _ = checked(archive_of(PREAMBLE + ENDING.format(moves="1 // (self.moves // 40)")))
    assert (report["verdict"], report["fault"]) == ("ready", None)
    assert report["steps"][2]["detail"] == "2 legal moves"
    assert len(report["replay"]["moves"]) == 4


def test_a_crash_in_final_after_a_full_match_is_rejected(monkeypatch):
    monkeypatch.setattr(upload_check, "MAX_FAILING_SECONDS", 0.0)
    report, _ = checked(archive_of(PREAMBLE + ENDING.format(moves="self.motion")))
    assert (report["verdict"], report["fault"]["kind"]) == ("rejected", "final")
    assert states(report)["baseline"] == "failed"


def test_the_callback_runs_in_the_calling_thread_and_can_cancel_the_check():
    threads = set()

    class Cancelled(Exception):
        pass

    def on_step(report):
        threads.add(threading.current_thread())
        if report["steps"][3]["state"] == "running":
            raise Cancelled

    with pytest.raises(Cancelled):
        check_agent(find_team("greedy"), backend="process", on_step=on_step)
    assert threads == {threading.current_thread()}


def test_a_fault_in_the_match_against_itself_rejects_with_the_students_lines():
    body = """
    agent.n = getattr(agent, 'n', 0) + 1
    print('move', agent.n)
    return 'Stop' if agent.n < 12 else 1 / 0
    """
    report, _ = checked(attacker(body))
    assert report["verdict"] == "rejected"
    assert states(report) == {
        "load": "passed",
        "create_team": "passed",
        "moves": "passed",
        "self": "failed",
        "baseline": "skipped",
    }
    assert report["fault"]["kind"] == "crash"
    assert report["fault"]["traceback"][-1]["code"].startswith("return 'Stop'")
    assert "move 12" in report["stdout"]


@pytest.mark.parametrize(
    ("source", "step", "kind", "hint"),
    [
        ("import tensorflow as tf\ntf.Module()", "load", "load", "tensorflow (myTeam.py, line 1"),
        ("print 'x'", "load", "load", "2to3"),
        ("def createTeam(a, b, c): return []", "create_team", "create_team", ""),
        (PREAMBLE + "attack = None", "moves", "crash", ""),
        (PREAMBLE + "def attack(a, s): return 'Up'", "moves", "illegal", "Directions.NORTH"),
        (PREAMBLE + "def attack(a, s): os._exit(0)", "moves", "exit", "os._exit"),
    ],
)
def test_a_bad_team_fails_at_the_step_where_it_is_bad(source, step, kind, hint):
    report, _ = checked(archive_of(source))
    assert report["verdict"] == "rejected"
    assert next(s["name"] for s in report["steps"] if s["state"] == "failed") == step
    assert report["fault"]["kind"] == kind
    assert hint in report["fault"]["hint"]


def test_the_check_needs_its_backend(monkeypatch):
    monkeypatch.delenv("ALLOW_LIGHT_ISOLATION")
    with pytest.raises(BackendUnavailable, match="ALLOW_LIGHT_ISOLATION=1"):
        check_agent(find_team("greedy"), backend="process")
