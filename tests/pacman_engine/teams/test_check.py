"""Tests for the automatic check of an upload: its steps, verdicts and warnings.

The first verdict must arrive quickly, and the wall clock must never cause a rejection.
"""

from __future__ import annotations

import re
import threading
from dataclasses import replace

import pytest

from pacman_engine import check, check_supervisor
from pacman_engine.check import check_agent
from pacman_engine.faults import FaultKind
from pacman_engine.layout import Layout
from pacman_engine.replay import verify
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.diagnosis.native_only import native_modules
from pacman_engine.teams.interface import BackendUnavailable, HostFault, MissingModule, TeamFault
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import find_team
from tests.timeouts import GENEROUS_LIMITS, LONG_TIMEOUT

from .conftest import PREAMBLE, archive_of, attacker

pytestmark = pytest.mark.usefixtures("light_isolation")


def states(report):
    return {step["name"]: step["state"] for step in report["steps"]}


def checked(archive, backend="process", limits=GENEROUS_LIMITS, **options):
    """Check a team and return the final report and the list of all progress reports."""
    seen = []
    report = check_agent(archive, backend=backend, limits=limits, on_step=seen.append, **options)
    return report, seen


def test_files_that_are_lost_after_a_match_are_noted():
    report, _ = checked(attacker("open('weights.json', 'w').close()\nreturn 'Stop'"))
    notes = dict(map(parse_hint, report["warnings"]))
    assert "weights.json" in notes[HintCode.FILES_NOT_SAVED]


@pytest.fixture
def unhurried(monkeypatch):
    """Raise the check's wall-clock limits so that no step is cut short."""
    for name in ("FIRST_MOVES_SECONDS", "MATCH_SECONDS"):
        monkeypatch.setattr(check, name, 3600.0)
    monkeypatch.setattr(check_supervisor, "CHECK_SECONDS", 3600.0)


def test_the_first_verdict_is_promised_within_five_seconds():
    assert check_supervisor.FIRST_VERDICT_SECONDS < 5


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
    for name in check.STEPS:
        shown = [states(report)[name] for report in seen]
        assert shown == sorted(shown, key=["waiting", "running", "passed"].index)
        assert set(shown) >= {"running", "passed"}


HANGS = {
    "import": "while True: pass",
    "createTeam": "def createTeam(a, b, c):\n    while True: pass",
    "constructor": PREAMBLE + "    def __init__(self, index):\n        while True: pass",
    "registerInitialState": PREAMBLE
    + "    def registerInitialState(self, state):\n        import time; time.sleep(60)",
}


@pytest.mark.parametrize("place", HANGS)
def test_a_hanging_start_up_is_first_undecided_and_then_rejected(place, monkeypatch):
    monkeypatch.setattr(check_supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    monkeypatch.setattr(check, "MAX_FAILING_SECONDS", 0.0)
    report, seen = checked(archive_of(HANGS[place]), limits=TimeLimits(startup=0.5))
    verdicts = [r["verdict"] for r in seen]
    assert verdicts == sorted(verdicts, key=[None, "undecided", "rejected"].index)
    assert "undecided" in verdicts
    assert report["verdict"] == "rejected"
    assert report["fault"]["message"]
    assert states(report)["baseline"] == "skipped"


def test_a_stale_report_is_not_sent_after_the_undecided_verdict(monkeypatch):
    class Overtaken(check.Reporter):
        def undecided(self):
            self.write()
            super().undecided()

    monkeypatch.setattr(check, "Reporter", Overtaken)
    monkeypatch.setattr(check_supervisor, "FIRST_VERDICT_SECONDS", 0.0)
    _, seen = checked(find_team("wanderer"))
    verdicts = [r["verdict"] for r in seen]
    assert verdicts == sorted(verdicts, key=[None, "undecided", "ready"].index)


@pytest.mark.slow
def test_a_slow_start_within_the_limit_is_accepted(monkeypatch):
    monkeypatch.setattr(check_supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    report, seen = checked(archive_of("import time; time.sleep(1.0)\n" + SLOW_AND_GOOD))
    assert "undecided" in [r["verdict"] for r in seen]
    assert (report["verdict"], report["plays_in"]) == ("ready", ["process"])


SLOW_AND_GOOD = PREAMBLE + "def attack(agent, state): return 'Stop'"


def test_a_hanging_first_move_is_rejected_at_the_move_limit(monkeypatch):
    monkeypatch.setattr(check, "MAX_FAILING_SECONDS", 0.0)
    report, _ = checked(attacker("while True: pass"), limits=replace(GENEROUS_LIMITS, move=0.5))
    assert report["verdict"] == "rejected"
    assert report["fault"]["kind"] == "move_time"


@pytest.mark.slow
def test_a_team_that_is_slow_but_within_the_rules_is_not_rejected_for_it(monkeypatch):
    monkeypatch.setattr(check, "FIRST_MOVES_SECONDS", 1.0)
    monkeypatch.setattr(check, "MATCH_SECONDS", 1.0)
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


ENDING = """
def attack(agent, state):
    agent.moves = getattr(agent, "moves", 0) + 1
    return "Stop"
class Agent(Agent):
    def final(self, state):
        print("the last moves", {moves})
"""


@pytest.mark.slow
def test_a_final_method_that_needs_a_full_match_is_accepted(monkeypatch):
    monkeypatch.setattr(check, "FIRST_MOVES_SECONDS", 0.0)
    monkeypatch.setattr(check, "MATCH_SECONDS", 0.0)
    report, _ = checked(archive_of(PREAMBLE + ENDING.format(moves="1 // (self.moves // 40)")))
    assert (report["verdict"], report["fault"]) == ("ready", None)
    assert report["steps"][2]["detail"] == "2 legal moves"
    assert len(report["replay"]["moves"]) == 4


@pytest.mark.slow
def test_a_crash_in_final_after_a_full_match_is_rejected(monkeypatch):
    monkeypatch.setattr(check, "MAX_FAILING_SECONDS", 0.0)
    report, _ = checked(archive_of(PREAMBLE + ENDING.format(moves="self.motion")))
    assert (report["verdict"], report["fault"]["kind"]) == ("rejected", "final")
    assert states(report)["baseline"] == "failed"


OWN_BOARD = """\
%%%%%%%%%%%%%%%%%%%%
%1.   .  . .  .  .4%
%  %%  o    o  %%  %
%3. .            .2%
%%%%%%%%%%%%%%%%%%%%
"""
# Agent code that assumes the cells in `gates` are floor. The tests choose cells so that every
# built-in layout has a wall on one of them.
TO_A_GATE = """
def attack(agent, state):
    here = state.getAgentPosition(agent.index)
    return min(
        state.getLegalActions(agent.index),
        key=lambda way: sum(agent.getMazeDistance(here, gate) for gate in {gates}),
    )
"""


def test_a_layout_specific_agent_is_checked_on_its_layout():
    gates = [(8, 3), (9, 2), (10, 1), (17, 3)]
    team = archive_of(PREAMBLE + TO_A_GATE.format(gates=gates))
    own = Layout.parse(OWN_BOARD, "own")
    report, _ = checked(team, layouts=[own])
    assert (report["verdict"], report["board"], report["warnings"]) == ("ready", "own", [])


@pytest.mark.slow
def test_an_agent_that_fails_on_all_real_layouts_gets_a_warning():
    gates = [(x, y) for x in (15, 16) for y in range(1, 15)]
    report, _ = checked(archive_of(PREAMBLE + TO_A_GATE.format(gates=gates)))
    assert (report["verdict"], report["fault"]) == ("ready", None)
    (warning,) = report["warnings"]
    assert "every real layout" in warning
    assert "nightgarden, glowworm and citadel" in warning
    assert "Positions not in grid" in report["layout_fault"]["message"]
    assert report["layout_fault"]["hint"]


def test_a_failure_on_one_layout_names_that_layout():
    own = Layout.parse(OWN_BOARD, "tiny")
    team = attacker("return 'Stop' if state.getWalls().width > 20 else 1 / 0")
    report, _ = checked(team, layouts=[own])
    assert (report["verdict"], report["layout_fault"]) == ("ready", None)
    (warning,) = report["warnings"]
    assert "tiny" in warning
    assert "ZeroDivisionError" in warning


def test_a_team_that_fails_everywhere_gets_the_first_layouts_fault():
    report, _ = checked(attacker("return 'Stop' if state.getWalls().width < 5 else 1 / 0"))
    assert (report["verdict"], report["board"]) == ("rejected", "nightgarden")
    assert report["warnings"] == []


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
    monkeypatch.setattr(check_supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    monkeypatch.setattr(check_supervisor, "UNDECIDED_SECONDS", 0.5)
    with pytest.raises(HostFault, match="too busy or too slow"):
        checked(archive_of("import time; time.sleep(1.5)"))


def test_a_step_cut_off_by_the_wall_clock_is_skipped_not_failed(monkeypatch):
    monkeypatch.setattr(check, "FIRST_MOVES_SECONDS", 0.1)

    def cut_short(report):
        if states(report)["self"] == "running":
            monkeypatch.setattr(check_supervisor, "CHECK_SECONDS", 0.0)

    slow = attacker("time.sleep(0.3); return 'Stop'")
    limits = TimeLimits(move=LONG_TIMEOUT, warnings=100)
    report = check_agent(slow, backend="process", limits=limits, on_step=cut_short)
    assert report["verdict"] == "ready"
    assert states(report)["baseline"] == "skipped"
    assert report["steps"][-1]["detail"] == check_supervisor.TIMED_OUT_DETAIL
    assert any("ran out of time" in warning for warning in report["warnings"])
    assert report["time"]["moves"]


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


def lacks(*modules, error="ModuleNotFoundError"):
    missing = tuple(
        MissingModule(module=m, file="a.py", line=1, used_in="", used_line=0) for m in modules
    )
    text = f"No module named '{modules[0]}'"
    return TeamFault(FaultKind.LOAD, text, error=error, module=modules[0], missing=missing)


@pytest.mark.parametrize(
    ("fault", "modules"),
    [
        (lacks("numpy"), ["numpy"]),
        (lacks("numpy.linalg"), ["numpy"]),
        (lacks("curses"), ["curses"]),
        (lacks("scipy", "numpy"), ["scipy", "numpy"]),
        (lacks("scipy", "nunpy"), []),
        (lacks("nunpy"), []),
        (lacks("helper"), []),
        (lacks("numpy", error="ImportError"), []),
        (lacks("../../etc"), []),
        (None, []),
    ],
)
def test_only_known_native_modules_make_a_team_native_only(fault, modules):
    assert native_modules(fault, archive_of("", helper__py="import missing")) == modules


def test_unused_missing_imports_give_only_a_warning():
    source = "import torch, scipy\nfrom torch import nn\n"
    report, _ = checked(archive_of(source + SLOW_AND_GOOD))
    assert report["verdict"] == "ready"
    (warning,) = report["warnings"]
    assert "torch (myTeam.py, line 1; myTeam.py, line 2) and scipy (myTeam.py, line 1)" in warning


def test_a_local_file_named_like_a_package_does_not_make_a_team_native_only():
    archive = archive_of("", numpy__py="raise ModuleNotFoundError(name='numpy')")
    assert native_modules(lacks("numpy"), archive) == []


@pytest.mark.slow
def test_a_check_match_is_cut_off_after_its_time_budget(monkeypatch):
    monkeypatch.setattr(check, "MATCH_SECONDS", 0.3)
    report, _ = checked(attacker("time.sleep(0.02); return 'Stop'"))
    assert report["verdict"] == "ready"
    assert 1 <= len(report["replay"]["moves"]) < 100


@pytest.mark.slow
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


# --- In the sandbox -----------------------------------------------------------------------------


@pytest.mark.slow
def test_the_check_in_the_sandbox_is_reproducible(runtime_image, unhurried):
    found = [checked(find_team("greedy"), "wasm")[0] for _ in range(2)]
    assert found[0] == found[1]
    assert (found[0]["verdict"], found[0]["plays_in"]) == ("ready", ["wasm"])
    assert 0 < found[0]["time"]["median"] < 1


@pytest.mark.slow
def test_an_endless_start_up_runs_out_of_fuel_in_the_sandbox(runtime_image, monkeypatch):
    monkeypatch.setattr(check_supervisor, "FIRST_VERDICT_SECONDS", 0.1)
    limits = TimeLimits(startup=1.0)
    report, seen = checked(archive_of(HANGS["import"]), "wasm", limits=limits)
    assert "undecided" in [r["verdict"] for r in seen]
    assert (report["verdict"], report["steps"][0]["seconds"]) == ("rejected", 1.0)


def test_a_team_that_needs_a_native_module_is_native_only(runtime_image):
    report, _ = checked(archive_of("import scipy\nscipy.e\n" + SLOW_AND_GOOD), "wasm")
    assert (report["verdict"], report["native_only"]) == ("rejected", True)
    assert (report["backend"], report["plays_in"]) == ("wasm", [])
    (warning,) = report["warnings"]
    assert "native" in warning
    assert "scipy" in warning


def test_a_team_that_lacks_only_numpy_is_not_sent_to_native_tournaments(runtime_image):
    report, _ = checked(archive_of("import numpy as np\nnp.e\n" + SLOW_AND_GOOD), "wasm")
    assert report["lacks"] == ["numpy"]
    assert "native" not in str([report["warnings"], report["fault"]["hint"]])


@pytest.mark.system
def test_the_check_falls_back_to_the_native_backend_if_offered(runtime_image):
    require_native()
    source = "import curses.ascii\nimport sqlite3\ncurses, sqlite3\n" + SLOW_AND_GOOD
    report, _ = checked(archive_of(source), "wasm", native=True)
    assert (report["verdict"], report["native_only"]) == ("ready", True)
    assert report["plays_in"] == ["native"]
    assert set(states(report).values()) == {"passed"}
    assert report["fault"] is None


def require_native():
    try:
        require_backend("native")
    except BackendUnavailable as error:
        pytest.fail(f"these tests need the native jail: {error}")
