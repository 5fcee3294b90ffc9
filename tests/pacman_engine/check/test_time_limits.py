"""Tests for the time limits of the check.

The first verdict must arrive quickly, and the wall clock must never cause a rejection.
"""

from __future__ import annotations

import re
from dataclasses import replace

import pytest

from pacman_engine.check import check_agent, supervisor, upload_check
from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import find_team
from tests.pacman_engine.teams.conftest import PREAMBLE, archive_of, attacker
from tests.timeouts import GENEROUS_LIMITS, LONG_TIMEOUT

from .check_helpers import SLOW_AND_GOOD, checked, states

pytestmark = pytest.mark.usefixtures("light_isolation")


@pytest.fixture
def unhurried(monkeypatch):
    """Raise the check's wall-clock limits so that no step is cut short."""
    for name in ("FIRST_MOVES_SECONDS", "MATCH_SECONDS"):
        monkeypatch.setattr(upload_check, name, 3600.0)
    monkeypatch.setattr(supervisor, "CHECK_SECONDS", 3600.0)


def test_the_first_verdict_is_promised_within_five_seconds():
    assert supervisor.FIRST_VERDICT_SECONDS < 5


HANGS = {
    "import": "while True: pass",
    "createTeam": "def createTeam(a, b, c):\n    while True: pass",
    "constructor": PREAMBLE + "    def __init__(self, index):\n        while True: pass",
    "registerInitialState": PREAMBLE
    + "    def registerInitialState(self, state):\n        import time; time.sleep(60)",
}


@pytest.mark.parametrize("place", HANGS)
def test_a_hanging_start_up_is_first_undecided_and_then_rejected(place, monkeypatch):
    monkeypatch.setattr(supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    monkeypatch.setattr(upload_check, "MAX_FAILING_SECONDS", 0.0)
    report, seen = checked(archive_of(HANGS[place]), limits=TimeLimits(startup=0.5))
    verdicts = [r["verdict"] for r in seen]
    assert verdicts == sorted(verdicts, key=[None, "undecided", "rejected"].index)
    assert "undecided" in verdicts
    assert report["verdict"] == "rejected"
    assert report["fault"]["message"]
    assert states(report)["baseline"] == "skipped"


def test_a_stale_report_is_not_sent_after_the_undecided_verdict(monkeypatch):
    class Overtaken(upload_check.Reporter):
        def undecided(self):
            self.write()
            super().undecided()

    monkeypatch.setattr(upload_check, "Reporter", Overtaken)
    monkeypatch.setattr(supervisor, "FIRST_VERDICT_SECONDS", 0.0)
    _, seen = checked(find_team("wanderer"))
    verdicts = [r["verdict"] for r in seen]
    assert verdicts == sorted(verdicts, key=[None, "undecided", "ready"].index)


def test_a_slow_start_within_the_limit_is_accepted(monkeypatch):
    monkeypatch.setattr(supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    report, seen = checked(archive_of("import time; time.sleep(1.0)\n" + SLOW_AND_GOOD))
    assert "undecided" in [r["verdict"] for r in seen]
    assert (report["verdict"], report["plays_in"]) == ("ready", ["process"])


def test_a_hanging_first_move_is_rejected_at_the_move_limit(monkeypatch):
    monkeypatch.setattr(upload_check, "MAX_FAILING_SECONDS", 0.0)
    report, _ = checked(attacker("while True: pass"), limits=replace(GENEROUS_LIMITS, move=0.5))
    assert report["verdict"] == "rejected"
    assert report["fault"]["kind"] == "move_time"


def test_a_team_that_is_slow_but_within_the_rules_is_not_rejected_for_it(monkeypatch):
    monkeypatch.setattr(upload_check, "FIRST_MOVES_SECONDS", 1.0)
    monkeypatch.setattr(upload_check, "MATCH_SECONDS", 1.0)
    limits = TimeLimits(move=LONG_TIMEOUT, warnings=100)  # a busy machine may make it slower still
    report, _ = checked(attacker("time.sleep(0.6); return 'Stop'"), limits=limits)
    assert report["verdict"] == "ready"
    moves = report["steps"][2]
    assert moves["state"] == "passed"
    assert 2 <= int(moves["detail"].split()[0]) < 8
    assert any(re.search(r"slowest move .* than 1 s", note) for note in report["warnings"])


def test_slow_moves_give_one_warning_per_step(runtime_image):
    slow = attacker("time.sleep(0.2); return 'Stop'")
    report, _ = checked(slow, "wasm", limits=TimeLimits(warning=0.1, warnings=3))
    assert report["fault"]["kind"] == "warnings"
    matching = [warning for warning in report["warnings"] if "0.1 s (move" in warning]
    assert len(matching) == 1
    assert matching[0].startswith("5 moves at the start")
    assert "(moves 0, 2," in matching[0]


def test_times_close_to_the_limits_give_warnings(runtime_image, unhurried):
    limits = TimeLimits(startup=1.0, warning=1.0, total=40.0)
    source = (
        PREAMBLE
        + """
    def registerInitialState(self, state):
        time.sleep(0.6)
def attack(agent, state):
    time.sleep(0.1)
    return 'Stop'
"""
    )
    check_seconds = checked(archive_of(source), "wasm", limits=limits)[0]
    warnings = " ".join(check_seconds["warnings"])
    assert re.search(r"s to start\b.* 1 s", warnings)
    assert re.search(r"full match\b.* 40 s", warnings)
    assert "slowest move" not in warnings


def test_the_report_has_the_time_of_every_move():
    report, _ = checked(find_team("greedy"))
    time = report["time"]
    assert set(time["startup"]) == {"0", "2"}
    assert {agent for agent, _ in time["moves"]} == {0, 2}
    assert len(time["moves"]) == (len(report["replay"]["moves"]) + 1) // 2
    assert time["largest"] == max(seconds for _, seconds in time["moves"])
    assert time["moves"][time["largest_move"]][1] == time["largest"]
    assert time["limits"] == GENEROUS_LIMITS.document()


def test_a_machine_that_is_too_slow_for_the_first_moves_gives_no_verdict(monkeypatch):
    monkeypatch.setattr(supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    monkeypatch.setattr(supervisor, "UNDECIDED_SECONDS", 0.5)
    with pytest.raises(HostFault, match="too busy or too slow"):
        checked(archive_of("import time; time.sleep(1.5)"))


def test_a_step_cut_off_by_the_wall_clock_is_skipped_not_failed(monkeypatch):
    monkeypatch.setattr(upload_check, "FIRST_MOVES_SECONDS", 0.1)

    def cut_short(report):
        if states(report)["self"] == "running":
            monkeypatch.setattr(supervisor, "CHECK_SECONDS", 0.0)

    slow = attacker("time.sleep(0.3); return 'Stop'")
    limits = TimeLimits(move=LONG_TIMEOUT, warnings=100)
    report = check_agent(slow, backend="process", limits=limits, on_step=cut_short)
    assert report["verdict"] == "ready"
    assert states(report)["baseline"] == "skipped"
    assert report["steps"][-1]["detail"] == supervisor.TIMED_OUT_DETAIL
    assert any("ran out of time" in warning for warning in report["warnings"])
    assert report["time"]["moves"]


def test_a_check_match_is_cut_off_after_its_time_budget(monkeypatch):
    monkeypatch.setattr(upload_check, "MATCH_SECONDS", 0.3)
    report, _ = checked(attacker("time.sleep(0.02); return 'Stop'"))
    assert report["verdict"] == "ready"
    assert 1 <= len(report["replay"]["moves"]) < 100


def test_the_check_in_the_sandbox_is_reproducible(runtime_image, unhurried):
    found = [checked(find_team("greedy"), "wasm")[0] for _ in range(2)]
    assert found[0] == found[1]
    assert (found[0]["verdict"], found[0]["plays_in"]) == ("ready", ["wasm"])
    assert 0 < found[0]["time"]["median"] < 1


def test_an_endless_start_up_runs_out_of_fuel_in_the_sandbox(runtime_image, monkeypatch):
    monkeypatch.setattr(supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    limits = TimeLimits(startup=1.0)
    report, seen = checked(archive_of(HANGS["import"]), "wasm", limits=limits)
    assert "undecided" in [r["verdict"] for r in seen]
    assert (report["verdict"], report["steps"][0]["seconds"]) == ("rejected", 1.0)
