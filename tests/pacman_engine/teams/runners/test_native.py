"""Tests for running a team in a jailed process. The jail itself is tested in `pymw_bridge`."""

from __future__ import annotations

import os
import signal
import sys
from functools import partial
from pathlib import Path

import pytest

from pacman_engine.match.referee import Contestant, MatchSpec, play_match
from pacman_engine.rules import Rules
from pacman_engine.teams.backends import opener, require_backend
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault
from pacman_engine.teams.runners import native_packages
from pacman_engine.teams.runners.native import JailedTeam
from pacman_engine.teams.upload.archive import find_team
from pymw_bridge.interpreter.native import bubblewrap, landlock, seccomp
from pymw_bridge.interpreter.native.isolation_layers import LAYERS
from pymw_bridge.interpreter.native.limits import ProcessLimits
from tests.pacman_engine.teams.conftest import (
    PREAMBLE,
    archive_of,
    attacker,
    fault_of,
    initial,
    move_fault,
    observation,
    setup,
)
from tests.timeouts import LONG_TIMEOUT

pytestmark = pytest.mark.system

TIGHT = ProcessLimits(memory=200_000_000, folder_bytes=3_000_000, folder_entries=500)
WITHOUT_NAMESPACES = tuple(layer for layer in LAYERS if layer != "namespaces")


def test_an_agent_plays_with_all_isolation_layers(play):
    team = play.ready(attacker("return 'North'"))
    answers = [team.act(0, observation(), LONG_TIMEOUT) for _ in range(20)]
    assert {action for action, _ in answers} == {"North"}
    assert sum(seconds for _, seconds in answers) > 0


def test_both_agents_of_a_team_share_one_process(play):
    team = play.ready(attacker("agent.shared = vars(sys).setdefault('shared', []) + [agent.index]\n"
                               "sys.shared = agent.shared\nreturn str(agent.shared)"))  # fmt: skip
    team.start(2, initial(), LONG_TIMEOUT)
    assert team.act(0, observation(), LONG_TIMEOUT)[0] == "[0]"
    assert team.act(2, observation(2), LONG_TIMEOUT)[0] == "[0, 2]"


# Faults that end a team.


@pytest.mark.parametrize(
    ("source", "call", "kind"),
    [
        ("while True: pass", "load", FaultKind.LOAD),
        ("def createTeam(a, b, c):\n  while True: pass", "create", FaultKind.CREATE_TEAM),
        ("raise SystemExit(3)", "load", FaultKind.LOAD),
        ("import os; os._exit(3)", "load", FaultKind.EXIT),
        ("x = 'a' * 10**10", "load", FaultKind.MEMORY),
        ("print 'hello'", "load", FaultKind.LOAD),
        ("createTeam = 5", "create", FaultKind.CREATE_TEAM),
        ("def createTeam(a, b, c): return None", "create", FaultKind.CREATE_TEAM),
        ("def createTeam(a): return None", "create", FaultKind.CREATE_TEAM),
        ("def createTeam(a, b, c): 1/0", "create", FaultKind.CREATE_TEAM),
    ],
)
def test_a_start_up_failure_has_the_fault_kind_of_its_phase(play, source, call, kind):
    team = play.open(archive_of(source))
    if call == "create":
        team.load(LONG_TIMEOUT)
    seconds = 0.5 if "while True" in source else LONG_TIMEOUT
    assert fault_of(lambda: getattr(team, call)(seconds)).kind is kind


def test_register_initial_state_is_bounded_too(play):
    team = play.open(
        archive_of(PREAMBLE + "    def registerInitialState(self, state):\n        while 1: pass\n")
    )
    team.load(LONG_TIMEOUT)
    team.create(LONG_TIMEOUT)
    assert fault_of(lambda: team.start(0, initial(), 0.3)).kind is FaultKind.START


WRITE_EVERYWHERE = """
for fd in range(3, 1000):
    try: os.write(fd, {data})
    except OSError: pass
return 'Stop'
"""


@pytest.mark.parametrize(
    ("body", "kind"),
    [
        ("1 / 0", FaultKind.CRASH),
        ("sys.exit(0)", FaultKind.CRASH),
        ("raise KeyboardInterrupt", FaultKind.CRASH),
        ("def deep(): deep()\ndeep()", FaultKind.CRASH),
        ("os.fork()", FaultKind.CRASH),
        ("open('f', 'wb').write(bytes(17_000_000))", FaultKind.CRASH),
        ("import pacman_engine.match.referee as r; r.play_match", FaultKind.CRASH),
        ("import django; django.VERSION", FaultKind.CRASH),
        ("input()", FaultKind.CRASH),
        ("class Odd:\n  def __repr__(self): raise ValueError\nreturn Odd()", FaultKind.CRASH),
        ("os._exit(0)", FaultKind.EXIT),
        ("os._exit(137)", FaultKind.EXIT),
        ("os.abort()", FaultKind.EXIT),
        ("import ctypes; ctypes.string_at(0)", FaultKind.EXIT),
        ("os.closerange(0, 1000); return 'Stop'", FaultKind.EXIT),
        ("keep = []\nwhile True: keep.append(bytearray(10**7))", FaultKind.MEMORY),
        ("n = 0\nwhile True:\n  n += 1\n  os.mkdir(str(n))\n", FaultKind.MEMORY),
        (WRITE_EVERYWHERE.format(data="b'garbage!' * 10"), FaultKind.REPLY),
        (WRITE_EVERYWHERE.format(data="b'\\0\\0\\0\\2{}'"), FaultKind.REPLY),
        (WRITE_EVERYWHERE.format(data="b'\\xff\\xff\\xff\\xff'"), FaultKind.REPLY),
        (WRITE_EVERYWHERE.format(data="b'\\0\\0\\0\\3[1]'"), FaultKind.REPLY),
        ("for fd in range(3, 1000):\n  try: os.close(fd)\n  except OSError: pass\n"
         "while True: pass", FaultKind.REPLY),
    ],
)  # fmt: skip
def test_a_failing_move_is_a_fault_of_its_kind(play, body, kind):
    fault = move_fault(play, body, limits=TIGHT)
    # An exit is a race: the referee may see the closed pipe before it sees the process end.
    assert fault.kind in ({kind, FaultKind.REPLY} if kind is FaultKind.EXIT else {kind})


@pytest.mark.parametrize(
    "body",
    [
        "while True:\n  try:\n    while True: pass\n  except BaseException: pass",
        "while True: sys.stderr.write('y' * 60000)",
        "sum(range(10**14))",
        "time.sleep(100)",
        "signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)\n"
        "signal.signal(signal.SIGALRM, lambda *a: None)\nwhile True: time.sleep(1)",
        "import ctypes\n"
        "time.time = time.monotonic = time.perf_counter = time.process_time = lambda: 0.0\n"
        "ctypes.CDLL(None).clock_settime(1, (ctypes.c_long * 2)(0, 0))\nwhile True: pass",
    ],
)
def test_an_endless_move_times_out(play, body):
    fault = move_fault(play, body, 0.4)
    assert fault.kind is FaultKind.MOVE_TIME
    assert fault.seconds >= 0.4


def test_a_team_that_timed_out_gets_no_further_requests(play):
    """Otherwise a check would wait for the team again, or mistake the late move for the
    next reply.
    """
    team = play.ready(attacker("time.sleep(0.5); return 'Stop'"))
    with pytest.raises(TeamFault):
        team.act(0, observation(), 0.05)
    with pytest.raises(HostFault, match="not yet answered"):
        team.ask(["written", {}], LONG_TIMEOUT)


@pytest.mark.parametrize(
    "body",
    [
        "1/0",
        "os._exit(1)",
        "[0] * 10**10",
        "while 1: pass",
        "while 1: open(str(time.time()), 'wb').write(bytes(500_000))",
    ],
)
def test_any_fault_in_the_final_method_has_the_kind_final(play, body):
    final = f"    def final(self, state):\n        {body}\nattack = None\n"
    team = play.ready(archive_of(PREAMBLE + final), TIGHT)
    assert fault_of(lambda: team.final(0, initial(), 0.5)).kind is FaultKind.FINAL


def test_an_answer_sent_in_advance_is_a_bad_reply(play):
    forged = """b'\\0\\0\\0\\x11[4,{"ok":"Stop"}]'"""
    team = play.ready(attacker(WRITE_EVERYWHERE.format(data=forged)))
    assert team.act(0, observation(), LONG_TIMEOUT)[0] == "Stop"
    assert fault_of(lambda: team.act(0, observation(), LONG_TIMEOUT)).kind is FaultKind.REPLY


def test_an_agent_is_not_faulted_until_the_move_on_which_it_exits(play):
    body = "agent.n = getattr(agent, 'n', 0) + 1\nif agent.n > 2: os._exit(1)\nreturn 'Stop'"
    team = play.ready(attacker(body))
    assert [team.act(0, observation(), LONG_TIMEOUT)[0] for _ in range(2)] == ["Stop", "Stop"]
    assert fault_of(lambda: team.act(0, observation(), LONG_TIMEOUT)).kind is FaultKind.EXIT


def test_a_process_that_is_killed_from_outside_is_the_hosts_fault(play):
    team = play.ready(attacker("return 'Stop'"))
    os.kill(team.cell.process.number, signal.SIGKILL)
    with pytest.raises(HostFault, match="killed by another program"):
        team.act(0, observation(), LONG_TIMEOUT)


def test_a_match_starved_of_cpu_time_is_a_host_fault(play, monkeypatch):
    team = play.ready(attacker("while True: pass"))
    monkeypatch.setattr(team.cell._channel, "_wall_cap", lambda seconds: 0.1)
    monkeypatch.setattr(team.cell._stopwatch, "seconds", lambda: 0.0)
    with pytest.raises(HostFault, match="overloaded"):
        team.act(0, observation(), LONG_TIMEOUT)


def test_the_cpu_rlimit_exceeds_the_time_that_the_rules_allow(play):
    team = play.open(attacker("return 'Stop'"), seconds=7_000.0)
    team.ready()
    limits = Path(f"/proc/{team.cell.process.number}/limits").read_text()
    (line,) = (line for line in limits.splitlines() if line.startswith("Max cpu time"))
    assert int(line.split()[3]) > 7_000


# Actions, output and imports.


@pytest.mark.parametrize(
    "value", ["None", "7", "['North']", "'x' * 10**6", "b'North'", "type('S', (), {})()"]
)
def test_a_value_that_is_not_a_short_string_is_never_a_legal_action(play, value):
    assert play.move(f"return {value}") not in ("North", "South", "East", "West", "Stop")


def test_unencodable_characters_in_an_action_are_replaced(play):
    assert play.move(r"print('\ud800'); return '\ud800'").encode() == b"?"


def test_output_of_a_killed_agent_is_kept(play):
    team = play.ready(attacker("print('thinking')\nwhile True: print('x' * 60000)"))
    fault_of(lambda: team.act(0, observation(), 0.3))
    team.close()
    output = team.output()
    assert output.stdout.startswith("thinking\nxxx")
    assert output.truncated


def test_a_team_can_import_its_modules_but_cannot_shadow_the_api(play):
    body = "import helper, game, util, random\nreturn helper.word + game.Directions.NORTH"
    files = {"helper__py": "word = 'a'", "game__py": "1/0", "util__py": "1/0", "random__py": "1/0"}
    assert play.move(body, **files) == "aNorth"


def test_random_and_sets_are_the_same_in_every_run(play):
    body = "return str(random.random()) + str(sorted({'a', 'b'})) + str(list({'x', 'y', 'z'}))"
    assert play.move(body) == play.move(body)


def test_a_team_sees_nothing_of_another(play):
    first, second = (play.ready(attacker("open('mine', 'w'); return str(os.listdir('.'))"))
                     for _ in range(2))  # fmt: skip
    assert "mine" in first.act(0, observation(), LONG_TIMEOUT)[0]
    assert second.act(0, observation(), LONG_TIMEOUT)[0].count("mine") == 1


# Fault details.


def test_a_missing_module_is_named(play):
    fault = fault_of(lambda: play.open(archive_of("import numpy as np\nnp.e")).load(LONG_TIMEOUT))
    assert (fault.kind, fault.error) == (FaultKind.LOAD, "ModuleNotFoundError")
    assert fault.module == "numpy"


def test_a_traceback_shows_the_students_lines_with_paths_as_in_the_archive(play):
    fault = move_fault(
        play,
        "import helper\nreturn helper.f(state)",
        helper__py="def f(s):\n    return s.getScor()",
    )
    own = [(f["file"], f["function"], f["code"]) for f in fault.traceback if f["own"]]
    assert own == [
        ("myTeam.py", "chooseAction", "return attack(self, state)"),
        ("myTeam.py", "attack", "return helper.f(state)"),
        ("helper.py", "f", "return s.getScor()"),
    ]
    assert "/tmp" not in str(fault.traceback)


def test_a_traceback_shows_only_the_framework_frame_that_raised(play):
    fault = move_fault(play, "state.getAgentState(9)")
    assert [f["own"] for f in fault.traceback] == [True, True, False]


def test_a_syntax_error_is_shown_with_its_line(play):
    team = play.open(archive_of("x = 1\n\nprint 'hello'\n"))
    fault = fault_of(lambda: team.load(LONG_TIMEOUT))
    last = fault.traceback[-1]
    assert (last["file"], last["line"], last["code"]) == ("myTeam.py", 3, "print 'hello'")
    assert fault.error == "SyntaxError"


def test_long_tracebacks_and_messages_are_truncated(play):
    fault = move_fault(play, "def deep(n): return deep(n + 1)\ndeep(0)")
    assert len(fault.traceback) <= 30
    fault = move_fault(
        play, "class Odd(Exception):\n  def __str__(self): return 'x' * 10**7\nraise Odd"
    )
    assert fault.kind is FaultKind.CRASH
    assert len(fault.message) < 2_200


# Packages that the operator has installed.


@pytest.mark.parametrize(
    "layers", [LAYERS, WITHOUT_NAMESPACES], ids=["the whole jail", "no namespaces"]
)
def test_packages_that_the_operator_installed_can_be_imported(play, monkeypatch, tmp_path, layers):
    (tmp_path / "fastmath").mkdir()
    (tmp_path / "fastmath" / "__init__.py").write_text("word = 'North'")
    (tmp_path / "random.py").write_text("1 / 0")  # the standard library takes precedence
    monkeypatch.setenv(native_packages.PACKAGES, str(tmp_path))
    tmp_path.chmod(0o755)
    body = """
    import fastmath, random
    try:
        open(os.path.join(os.path.dirname(fastmath.__file__), 'new'), 'w')
    except OSError:
        return fastmath.word
    """
    team = play.ready(attacker(body), layers=layers)
    assert team.act(0, observation(), LONG_TIMEOUT)[0] == "North"


def test_a_missing_packages_folder_is_reported(monkeypatch, tmp_path):
    monkeypatch.setenv(native_packages.PACKAGES, str(tmp_path / "gone"))
    with pytest.raises(BackendUnavailable, match=r"NATIVE_PACKAGES.*gone"):
        require_backend("native")


# Machines that lack an isolation layer.


@pytest.mark.parametrize(
    ("module", "name", "value", "expected"),
    [
        (bubblewrap, "find", None, "bubblewrap"),
        (bubblewrap, "probe_error", "no permission", "no permission"),
        (landlock, "version", 0, "Landlock"),
        (seccomp, "available", False, "seccomp"),
    ],
)
def test_a_missing_layer_disables_native_but_not_process(
    play, monkeypatch, module, name, value, expected
):
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")
    monkeypatch.setattr(module, name, lambda: value)
    with pytest.raises(BackendUnavailable, match=f"lacks.*{expected}.*wasm"):
        require_backend("native")
    team = opener("process", attacker("return 'North'"))(setup())
    play.teams.append(team)
    team.load(LONG_TIMEOUT)
    assert len(team.cell.layers) == len(LAYERS) - 1


def test_the_process_backend_needs_no_linux_features(play, monkeypatch):
    monkeypatch.setenv("ALLOW_LIGHT_ISOLATION", "1")
    monkeypatch.setattr(sys, "platform", "freebsd14")
    monkeypatch.delattr("pymw_bridge.linux.pidfd_open")
    team = opener("process", attacker("return 'North'"))(setup())
    play.teams.append(team)
    team.load(LONG_TIMEOUT)
    assert team.cell.layers == ("limits", "user")


def test_nothing_runs_if_the_jail_cannot_be_created(monkeypatch):
    monkeypatch.setattr(bubblewrap, "find", lambda: None)
    with pytest.raises(BackendUnavailable, match="bubblewrap"):
        JailedTeam(attacker("return 'Stop'"), setup())
    monkeypatch.undo()
    spaces = tuple(name for name in bubblewrap.NAMESPACES if name != "net")
    monkeypatch.setattr(bubblewrap, "NAMESPACES", spaces)
    team = JailedTeam(attacker("return 'Stop'"), setup())
    with pytest.raises(BackendUnavailable, match=r"net namespace.*wasm"):
        team.load(LONG_TIMEOUT)
    team.close()


def test_a_match_is_move_by_move_the_same_with_fewer_layers():
    spec = MatchSpec(setup().layout, Rules.named("modern"), "5eed", 0, 60)
    archive = find_team("baseline")
    moves = []
    for layers in (LAYERS, WITHOUT_NAMESPACES, ("limits",)):
        pair = [Contestant(name, partial(JailedTeam, archive, layers=layers), {}) for name in "ab"]
        record = play_match(spec, *pair)
        assert [log["fault"] for log in record.logs.values()] == [None, None]
        moves.append(record.replay)
    assert moves[0] == moves[1] == moves[2]
