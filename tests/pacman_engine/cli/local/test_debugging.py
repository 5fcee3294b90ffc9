"""Tests that debuggers stop in the user's own files, and cost no match time."""

from __future__ import annotations

import bdb
import io
import json
import os
import sys
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest

from pacman_engine.cli.local.debugging import debug_session
from pacman_engine.teams.runners import inprocess
from pacman_engine.teams.runners.debugger import debugger_is_attached
from tests.live_site import ROOT
from tests.pacman_engine.cli.cli_runner import run
from tests.pacman_engine.cli.local.editor_debugger import launch

MAIN = """\
from captureAgents import CaptureAgent
{imports}
def createTeam(first, second, isRed):
    return [Mine(first), Mine(second)]
class Mine(CaptureAgent):
    def chooseAction(self, state):
        {first}
        return choose(self.index)
"""
HELPER = """\
def choose(index):
    action = "Stop"
    return action
"""
IMPORT_LINE, FIRST_LINE, HELPER_LINE = 2, 7, 3
MATCH = ["--blue", "greedy", "--length", "4", "--seed", "1", "--json", "result.json"]
NONE = ["--sandbox", "none"]


@pytest.fixture(autouse=True)
def _own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("PYTHONBREAKPOINT", raising=False)
    monkeypatch.setattr("signal.signal", lambda *_: None)  # pdb would keep its Ctrl-C handler
    tracer = sys.gettrace()
    yield
    sys.settrace(tracer)
    bdb.Breakpoint.clearBreakpoints()


@pytest.fixture
def slow_clock(monkeypatch):
    """Make every call to a team seem to take a minute."""
    monkeypatch.setattr(inprocess, "monotonic", count(step=60).__next__)


def make_team(first="pass", imports="from plans.helper import choose"):
    Path("mine/plans").mkdir(parents=True)
    main, helper = Path("mine/myTeam.py").absolute(), Path("mine/plans/helper.py").absolute()
    main.write_text(MAIN.format(first=first, imports=imports))
    helper.write_text(HELPER)
    return main, helper


def result():
    return json.loads(Path("result.json").read_text())


class Stops(bdb.Bdb):
    """A debugger that only records where it stops."""

    def __init__(self, *breakpoints):
        super().__init__()
        self.stops, self.files = set(), set()
        for path, line in breakpoints:
            self.set_break(str(path), line)

    def user_line(self, frame):
        if self.get_break(frame.f_code.co_filename, frame.f_lineno):
            self.stops.add((Path(frame.f_code.co_filename), frame.f_lineno))
            self.files |= {Path(frame.f_globals["__file__"]), Path.cwd()}
        self.set_continue()


@pytest.mark.usefixtures("slow_clock")
@pytest.mark.parametrize(
    "command",
    [
        ["play", "--red", "mine", *MATCH],
        ["play", "--red", "mine", *MATCH, "--rng", "shared"],
        ["play", "--red", "mine", *MATCH, "--games", "2"],
    ],
    ids=lambda command: command[-2],
)
def test_breakpoints_stop_in_the_user_s_files_while_the_team_runs_in_a_copy(command, tmp_path):
    main, helper = make_team()
    wanted = {(main, IMPORT_LINE), (main, FIRST_LINE), (helper, HELPER_LINE)}
    debugger = Stops(*wanted)
    assert debugger.runcall(run, *command, *NONE) == 0
    assert debugger.stops == wanted
    assert not any(path.is_relative_to(tmp_path) for path in debugger.files)
    assert not result().get("faults")
    assert not result().get("errors")


def test_breakpoints_stop_in_a_single_file_whatever_its_name():
    path = Path("my team-2.py").absolute()
    path.write_text(MAIN.format(first="return 'Stop'", imports=""))
    debugger = Stops((path, FIRST_LINE))
    debugger.runcall(run, "play", "--red", path.name, *MATCH, *NONE)
    assert debugger.stops == {(path, FIRST_LINE)}


@pytest.mark.usefixtures("slow_clock")
def test_debug_stops_too_and_does_not_claim_that_a_timeout_is_gone(monkeypatch, capsys):
    _, helper = make_team()
    with monkeypatch.context() as patch:
        patch.setattr(inprocess, "monotonic", count(step=3.5).__next__)
        run("play", "--red", "mine", *MATCH, *NONE, "--rules", "classic", "--replay", "match.json")
    assert [fault["team"] for fault in result()["faults"]] == ["red"]
    monkeypatch.chdir("mine")
    capsys.readouterr()
    debugger = Stops((helper, HELPER_LINE))
    debugger.runcall(run, "debug", "../match.json", ".", "--json", *NONE)
    assert json.loads(capsys.readouterr().out)["error_status"] == "not_reached"
    assert debugger.stops == {(helper, HELPER_LINE)}


@pytest.mark.parametrize("first", ["choose(1, 2)", "import broken", "return 'Up'"])
def test_an_error_is_reported_as_without_a_debugger(first):
    main, _ = make_team(first)
    Path("mine/broken.py").write_text("def fail():\n    1 / 0\nfail()\n")
    faults = []
    for start in (run, lambda *words: Stops((main, FIRST_LINE)).runcall(run, *words)):
        start("play", "--red", "mine", *MATCH, *NONE)
        fault = result()["logs"]["red"]["fault"]
        faults.append({name: value for name, value in fault.items() if name != "seconds"})
    assert faults[0] == faults[1]


def test_an_unused_broken_package_is_tolerated_under_a_debugger(tmp_path, monkeypatch):
    (tmp_path / "installed").mkdir()
    (tmp_path / "installed/needs_screen.py").write_text("import no_such_toolkit\n")
    monkeypatch.syspath_prepend(tmp_path / "installed")
    main, _ = make_team("return 'Stop'", "import needs_screen")
    debugger = Stops((main, FIRST_LINE))
    debugger.runcall(run, "play", "--red", "mine", *MATCH, *NONE)
    assert debugger.stops
    assert not result()["faults"]


@pytest.mark.parametrize("stop", ["breakpoint()", "import pdb; pdb.Pdb().set_trace()"])
@pytest.mark.parametrize("prefix", ["plans", "{folder}/mine/plans"])
def test_pdb_opened_by_the_team_stops_the_clock_and_finds_the_user_s_files(
    stop, prefix, tmp_path, monkeypatch, capsys
):
    _, helper = make_team(f"if self.index == 0: {stop}")
    typed = io.StringIO(
        f"tbreak {prefix.format(folder=tmp_path)}/helper.py:{HELPER_LINE}\ncontinue\n"
        "!import pacman_engine.teams.runners.inprocess as late; late.monotonic = lambda: 1e12\n"
        "continue\n"
    )
    monkeypatch.setattr(inprocess, "monotonic", inprocess.monotonic)  # restored afterwards
    for name, stream in (("stdin", typed), ("__stdin__", typed), ("__stdout__", sys.stderr)):
        monkeypatch.setattr(sys, name, stream)
    assert run("play", "--red", "mine", *MATCH, *NONE) == 0
    assert f"{helper}({HELPER_LINE})" in capsys.readouterr().err
    assert not result()["faults"]


def test_quitting_the_debugger_ends_a_series():
    main, _ = make_team("import bdb; raise bdb.BdbQuit")
    command = ["play", "--red", "mine", *MATCH, *NONE, "--games", "5"]
    assert Stops((main, FIRST_LINE)).runcall(run, *command) == 130


@pytest.mark.usefixtures("slow_clock")
def test_another_tracer_such_as_coverage_changes_nothing():
    make_team()
    sys.settrace(lambda *_: None)
    run("play", "--red", "mine", *MATCH, *NONE)
    assert result()["faults"]


def test_without_a_debugger_the_team_sees_only_its_copy(tmp_path):
    make_team("import inspect; print(inspect.getfile(inspect.currentframe()))")
    run("play", "--red", "mine", *MATCH, *NONE)
    printed = result()["logs"]["red"]["stdout"]
    assert f"{os.sep}myTeam.py" in printed
    assert str(tmp_path) not in printed


@pytest.mark.parametrize(("tool", "attached"), [(0, True), (1, False)])
def test_only_the_debugger_s_slot_of_sys_monitoring_counts(monkeypatch, tool, attached):
    monitoring = SimpleNamespace(DEBUGGER_ID=0, get_tool={tool: "a tool"}.get)
    monkeypatch.setattr(sys, "monitoring", monitoring, raising=False)
    assert debugger_is_attached() is attached


def test_an_editor_keeps_its_breakpoint_hook_and_is_told_about_the_sandbox(monkeypatch, capsys):
    monkeypatch.setitem(sys.modules, "pydevd", SimpleNamespace(get_global_debugger=object))
    hook = sys.breakpointhook
    with debug_session("wasm") as session:
        assert (sys.breakpointhook, session.active) == (hook, False)
    (line,) = capsys.readouterr().err.splitlines()
    assert "--sandbox none" in line


@pytest.mark.system
def test_debugpy_stops_in_the_user_s_files_without_a_forfeit():
    main, helper = make_team("if self.index == 2: breakpoint()")
    arguments, variables = ["play", "--red", "mine", *MATCH, *NONE], {"PYTHONPATH": str(ROOT)}
    configuration = {"module": "pacman_engine", "args": arguments, "env": variables}
    with launch(configuration, {helper: HELPER_LINE}) as editor:
        stops = [editor.next_stop()]
        assert editor.evaluate("action") == "'Stop'"
        clock = "__import__('sys').modules['pacman_engine.teams.runners.inprocess']"
        editor.evaluate(f"setattr({clock}, 'monotonic', lambda: 1e12)")
        stops += iter(editor.next_stop, None)
    assert [path for path, _ in stops] == [helper, main, helper]
    assert not result()["faults"]
