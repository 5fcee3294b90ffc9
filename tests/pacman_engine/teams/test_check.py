"""The check of an upload: a first verdict soon, and no verdict by the wall clock."""

from __future__ import annotations

import re
import threading
from dataclasses import replace

import pytest

from pacman_engine import check
from pacman_engine.check import check_agent
from pacman_engine.faults import FaultKind
from pacman_engine.layout import Layout
from pacman_engine.replay import verify
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.diagnosis.native_only import native_modules
from pacman_engine.teams.interface import BackendUnavailable, HostFault, Missing, TeamFault
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import find_team
from tests.timeouts import PATIENT, PLENTY

from .conftest import PREAMBLE, archive_of, attacker

pytestmark = pytest.mark.usefixtures("light_isolation")


def states(report):
    return {step["name"]: step["state"] for step in report["steps"]}


def checked(archive, backend="process", limits=PATIENT, **options):
    """The report, and the reports on the way."""
    seen = []
    report = check_agent(archive, backend=backend, limits=limits, on_step=seen.append, **options)
    return report, seen


def test_files_that_are_lost_after_a_match_are_noted():
    report, _ = checked(attacker("open('weights.json', 'w').close()\nreturn 'Stop'"))
    notes = dict(map(parse_hint, report["warnings"]))
    assert "weights.json" in notes[HintCode.FILES_NOT_SAVED]


@pytest.fixture
def unhurried(monkeypatch):
    """Nothing is cut short by the wall clock."""
    for name in ("ENOUGH_MOVES", "MATCH_SECONDS", "CHECK_SECONDS"):
        monkeypatch.setattr(check, name, 3600.0)


def test_the_first_verdict_is_promised_within_five_seconds():
    assert check.FIRST_VERDICT < 5


def test_a_good_team_is_ready_with_scores_and_a_replay_for_the_film():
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
def test_a_team_that_hangs_in_its_start_is_undecided_in_time_and_rejected_at_its_limit(
    place, monkeypatch
):
    monkeypatch.setattr(check, "FIRST_VERDICT", 0.1)
    monkeypatch.setattr(check, "BOARDS_SECONDS", 0.0)
    report, seen = checked(archive_of(HANGS[place]), limits=TimeLimits(startup=0.5))
    verdicts = [r["verdict"] for r in seen]
    assert verdicts == sorted(verdicts, key=[None, "undecided", "rejected"].index)
    assert "undecided" in verdicts
    assert report["verdict"] == "rejected"
    assert report["fault"]["message"]
    assert states(report)["baseline"] == "skipped"


def test_a_change_just_before_a_team_is_undecided_is_not_shown_after_it(monkeypatch):
    class Overtaken(check.Reporter):
        def undecided(self):
            self.write()
            super().undecided()

    monkeypatch.setattr(check, "Reporter", Overtaken)
    monkeypatch.setattr(check, "FIRST_VERDICT", 0.0)
    _, seen = checked(find_team("wanderer"))
    verdicts = [r["verdict"] for r in seen]
    assert verdicts == sorted(verdicts, key=[None, "undecided", "ready"].index)


@pytest.mark.slow
def test_a_team_that_takes_its_time_to_start_may_play(monkeypatch):
    monkeypatch.setattr(check, "FIRST_VERDICT", 0.1)
    report, seen = checked(archive_of("import time; time.sleep(1.0)\n" + SLOW_AND_GOOD))
    assert "undecided" in [r["verdict"] for r in seen]
    assert (report["verdict"], report["plays_in"]) == ("ready", ["process"])


SLOW_AND_GOOD = PREAMBLE + "def attack(agent, state): return 'Stop'"


def test_a_team_that_hangs_in_its_first_move_is_rejected_at_the_limit_of_a_move(monkeypatch):
    monkeypatch.setattr(check, "BOARDS_SECONDS", 0.0)
    report, _ = checked(attacker("while True: pass"), limits=replace(PATIENT, move=0.5))
    assert report["verdict"] == "rejected"
    assert report["fault"]["kind"] == "move_time"


@pytest.mark.slow
def test_a_team_that_is_slow_but_within_the_rules_is_not_rejected_for_it(monkeypatch):
    monkeypatch.setattr(check, "ENOUGH_MOVES", 1.0)
    monkeypatch.setattr(check, "MATCH_SECONDS", 1.0)
    limits = TimeLimits(move=PLENTY, warnings=100)  # a busy machine may make it slower still
    report, _ = checked(attacker("time.sleep(0.6); return 'Stop'"), limits=limits)
    assert report["verdict"] == "ready"
    moves = report["steps"][2]
    assert moves["state"] == "passed"
    assert 2 <= int(moves["detail"].split()[0]) < 8
    assert any(re.search(r"slowest move .* than 1 s", note) for note in report["warnings"])


def test_slow_moves_are_told_once_for_every_step_that_had_some(runtime_image):
    slow = attacker("time.sleep(0.2); return 'Stop'")
    report, _ = checked(slow, "wasm", limits=TimeLimits(warning=0.1, warnings=3))
    assert report["fault"]["kind"] == "warnings"
    told = [warning for warning in report["warnings"] if "0.1 s (move" in warning]
    assert len(told) == 1
    assert told[0].startswith("5 moves at the start")
    assert "(moves 0, 2," in told[0]


ENDING = """
def attack(agent, state):
    agent.moves = getattr(agent, "moves", 0) + 1
    return "Stop"
class Agent(Agent):
    def final(self, state):
        print("the last moves", {moves})
"""


@pytest.mark.slow
def test_an_agent_that_looks_back_at_a_whole_match_in_its_end_may_play(monkeypatch):
    monkeypatch.setattr(check, "ENOUGH_MOVES", 0.0)
    monkeypatch.setattr(check, "MATCH_SECONDS", 0.0)
    report, _ = checked(archive_of(PREAMBLE + ENDING.format(moves="1 // (self.moves // 40)")))
    assert (report["verdict"], report["fault"]) == ("ready", None)
    assert report["steps"][2]["detail"] == "2 legal moves"
    assert len(report["replay"]["moves"]) == 4


@pytest.mark.slow
def test_an_agent_that_fails_in_the_end_of_a_whole_match_is_rejected(monkeypatch):
    monkeypatch.setattr(check, "BOARDS_SECONDS", 0.0)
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
# Cells that are floor there; on each board of ours one of them is a wall.
TO_A_GATE = """
def attack(agent, state):
    here = state.getAgentPosition(agent.index)
    return min(
        state.getLegalActions(agent.index),
        key=lambda way: sum(agent.getMazeDistance(here, gate) for gate in {gates}),
    )
"""


def test_an_agent_that_is_made_for_one_board_plays_there():
    gates = [(8, 3), (9, 2), (10, 1), (17, 3)]
    team = archive_of(PREAMBLE + TO_A_GATE.format(gates=gates))
    own = Layout.parse(OWN_BOARD, "own")
    report, _ = checked(team, layouts=[own])
    assert (report["verdict"], report["board"], report["warnings"]) == ("ready", "own", [])


@pytest.mark.slow
def test_an_agent_that_is_made_for_a_board_that_is_not_here_is_told_where_it_loses():
    gates = [(x, y) for x in (15, 16) for y in range(1, 15)]
    report, _ = checked(archive_of(PREAMBLE + TO_A_GATE.format(gates=gates)))
    assert (report["verdict"], report["fault"]) == ("ready", None)
    (warning,) = report["warnings"]
    assert "every real layout" in warning
    assert "nightgarden, glowworm and citadel" in warning
    assert "Positions not in grid" in report["layout_fault"]["message"]
    assert report["layout_fault"]["hint"]


def test_an_agent_that_fails_on_one_real_layout_is_told_which():
    own = Layout.parse(OWN_BOARD, "tiny")
    team = attacker("return 'Stop' if state.getWalls().width > 20 else 1 / 0")
    report, _ = checked(team, layouts=[own])
    assert (report["verdict"], report["layout_fault"]) == ("ready", None)
    (warning,) = report["warnings"]
    assert "tiny" in warning
    assert "ZeroDivisionError" in warning


def test_who_fails_on_every_board_reads_of_the_first():
    report, _ = checked(attacker("return 'Stop' if state.getWalls().width < 5 else 1 / 0"))
    assert (report["verdict"], report["board"]) == ("rejected", "nightgarden")
    assert report["warnings"] == []


def test_limits_that_come_near_are_warned_of(runtime_image, unhurried):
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


def test_the_report_says_what_every_move_took():
    report, _ = checked(find_team("greedy"))
    time = report["time"]
    assert set(time["startup"]) == {"0", "2"}
    assert {agent for agent, _ in time["moves"]} == {0, 2}
    assert len(time["moves"]) == (len(report["replay"]["moves"]) + 1) // 2
    assert time["largest"] == max(seconds for _, seconds in time["moves"])
    assert time["moves"][time["largest_move"]][1] == time["largest"]
    assert time["limits"] == PATIENT.document()


def test_a_machine_that_is_too_slow_for_the_first_moves_gives_no_verdict(monkeypatch):
    monkeypatch.setattr(check, "FIRST_VERDICT", 0.1)
    monkeypatch.setattr(check, "UNDECIDED_SECONDS", 0.5)
    with pytest.raises(HostFault, match="too busy or too slow"):
        checked(archive_of("import time; time.sleep(1.5)"))


def test_what_the_wall_clock_cuts_off_is_not_decided_and_rejects_nobody(monkeypatch):
    monkeypatch.setattr(check, "ENOUGH_MOVES", 0.1)

    def cut_short(report):
        if states(report)["self"] == "running":
            monkeypatch.setattr(check, "CHECK_SECONDS", 0.0)

    slow = attacker("time.sleep(0.3); return 'Stop'")
    limits = TimeLimits(move=PLENTY, warnings=100)
    report = check_agent(slow, backend="process", limits=limits, on_step=cut_short)
    assert report["verdict"] == "ready"
    assert states(report)["baseline"] == "skipped"
    assert report["steps"][-1]["detail"] == check.NOT_IN_TIME
    assert any("ran out of time" in warning for warning in report["warnings"])
    assert report["time"]["moves"]


def test_the_caller_is_told_in_its_own_thread_and_may_end_the_check():
    threads = set()

    class Enough(Exception):
        pass

    def on_step(report):
        threads.add(threading.current_thread())
        if report["steps"][3]["state"] == "running":
            raise Enough

    with pytest.raises(Enough):
        check_agent(find_team("greedy"), backend="process", on_step=on_step)
    assert threads == {threading.current_thread()}


def lacks(*modules, error="ModuleNotFoundError"):
    missing = tuple(
        Missing(module=m, file="a.py", line=1, used_in="", used_line=0) for m in modules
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
def test_only_modules_that_exist_elsewhere_make_a_team_native(fault, modules):
    assert native_modules(fault, archive_of("", helper__py="import missing")) == modules


def test_imports_that_nothing_uses_are_named_and_the_team_plays():
    source = "import torch, scipy\nfrom torch import nn\n"
    report, _ = checked(archive_of(source + SLOW_AND_GOOD))
    assert report["verdict"] == "ready"
    (warning,) = report["warnings"]
    assert "torch (myTeam.py, line 1; myTeam.py, line 2) and scipy (myTeam.py, line 1)" in warning


def test_an_own_file_of_that_name_is_no_reason_to_play_natively():
    archive = archive_of("", numpy__py="raise ModuleNotFoundError(name='numpy')")
    assert native_modules(lacks("numpy"), archive) == []


@pytest.mark.slow
def test_a_match_is_cut_by_its_time(monkeypatch):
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
def test_the_check_in_the_sandbox_says_the_same_twice(runtime_image, unhurried):
    found = [checked(find_team("greedy"), "wasm")[0] for _ in range(2)]
    assert found[0] == found[1]
    assert (found[0]["verdict"], found[0]["plays_in"]) == ("ready", ["wasm"])
    assert 0 < found[0]["time"]["median"] < 1


@pytest.mark.slow
def test_a_start_without_end_is_rejected_in_the_sandbox_by_its_fuel(runtime_image, monkeypatch):
    monkeypatch.setattr(check, "FIRST_VERDICT", 0.1)
    limits = TimeLimits(startup=1.0)
    report, seen = checked(archive_of(HANGS["import"]), "wasm", limits=limits)
    assert "undecided" in [r["verdict"] for r in seen]
    assert (report["verdict"], report["steps"][0]["seconds"]) == ("rejected", 1.0)


def test_a_team_that_needs_a_module_of_elsewhere_plays_only_natively(runtime_image):
    report, _ = checked(archive_of("import scipy\nscipy.e\n" + SLOW_AND_GOOD), "wasm")
    assert (report["verdict"], report["native_only"]) == ("rejected", True)
    assert (report["backend"], report["plays_in"]) == ("wasm", [])
    (warning,) = report["warnings"]
    assert "native" in warning
    assert "scipy" in warning


def test_who_lacks_only_numpy_is_not_sent_to_native_tournaments(runtime_image):
    report, _ = checked(archive_of("import numpy as np\nnp.e\n" + SLOW_AND_GOOD), "wasm")
    assert report["lacks"] == ["numpy"]
    assert "native" not in str([report["warnings"], report["fault"]["hint"]])


@pytest.mark.system
def test_where_native_is_offered_its_check_goes_on_there(runtime_image):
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
