"""Tests for the variables of a failing line, and for the line of an illegal action."""

from __future__ import annotations

import textwrap
from dataclasses import replace

import pytest

from pacman_engine.cli.failure_text import failure_lines
from pacman_engine.job.documents import MATCH_SCHEMAS, RESULT_FORMAT
from pacman_engine.match.log import stored_log
from pacman_engine.match.playback.debug_log import build_debug_log
from pacman_engine.match.schema import schema_errors
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.interface import MAX_VARIABLE_VALUE, MAX_VARIABLES, HostFault, TeamFault
from pacman_engine.teams.library import Library
from pacman_engine.teams.runners.inprocess import InProcessTeam
from pacman_engine.teams.runners.rpc_client import RpcTeam
from tests.pacman_engine.teams.conftest import archive_of, attacker, fault_of, setup
from tests.pacman_engine.teams.runners.test_faults import played, with_method

pytestmark = pytest.mark.usefixtures("light_isolation")

LOUD = """
class Meta(type):
    def __getattribute__(cls, name): print("ran"); return type.__getattribute__(cls, name)
    def __eq__(cls, other): print("ran")
    def __hash__(cls): return 1
def loud(*arguments): print("ran")
class Loud(metaclass=Meta):
    __repr__ = __str__ = __len__ = __getattr__ = __bool__ = loud
    __class__ = lazy = property(loud)
class Items(list):
    __repr__ = __iter__ = __len__ = __getitem__ = loud
class Text(str):
    __repr__ = __str__ = __getitem__ = loud
thing, items, text = Loud(), Items([1]), Text("a")
thing.stored = 5
many = {thing}
[1 / 0, thing.lazy, thing.missing, thing.stored, items, text, many]
"""


def variables_of(fault) -> dict[str, str]:
    found = [one for frame in fault["traceback"] for one in frame.get("variables", [])]
    return {one["name"]: one["value"] for one in found}


def variables(body: str, backend: str = "none") -> dict[str, str]:
    return variables_of(played(attacker(body), backend=backend)[1]["fault"])


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("a, b, c = [1], 3, 0\nreturn a[b]", {"a": "[1]", "b": "3"}),
        (
            "agent.plan = {(1, 2): None}\nagent.plan.pop(agent.index)",
            {"agent.plan": "{(1, 2): None}", "agent.index": "0"},
        ),
        ("key, old, no = 1, 2, []\nold = min(no, key=abs)  # key", {"no": "[]"}),
        ("a, b = 1, 'x'\nraise KeyError(f'a {b!r}', 'a')", {"b": "'x'"}),
        ("a, b = [], 2\nmin(\n    a,\n)\nprint(b)", {"a": "[]"}),
        ("cell, no = 1, []\nmin(no, key=lambda cell: cell)", {"no": "[]"}),
        ("zero = 0\nmin([7], key=lambda cell: cell / zero)", {"cell": "7", "zero": "0"}),
        ("a = 1\nprint(a, later)\nlater = 2", {"a": "1"}),
        ("global G\nG = 1.5\nG + os.sep", {"G": "1.5", "os.sep": "'/'"}),
        (
            "me = state.getAgentState(0)\nstate.data.timeleft / me.numCarrying",
            {"state.data.timeleft": "12", "me.numCarrying": "0"},
        ),
        (
            "from collections import namedtuple\nclass A: n = 2\n"
            "a, p = A(), namedtuple('P', 'x')(1)\n[][A.n + a.n + p.x]",
            {"A.n": "2", "a.n": "2", "p.x": "1"},
        ),
        ("a = []\na.append(a)\na[5]", {"a": "[[[…]]]"}),
        ("a = {'b', 'a', object()}\na[0]", {"a": "{'a', 'b', <object>}"}),
        ("import util\na = util.Counter(x=1)\na.nothing", {"a": "{'x': 1}"}),
    ],
)
def test_the_values_that_the_failing_line_reads_are_reported(body, expected):
    assert variables(body) == expected


@pytest.mark.parametrize("backend", ["none", "wasm", "process"])
def test_the_teams_own_methods_are_never_called(backend):
    _, log = played(attacker(LOUD), backend=backend)
    assert log["stdout"] == ""
    assert variables_of(log["fault"]) == {
        "thing": "<Loud>",
        "thing.stored": "5",
        "items": "[1]",
        "text": "'a'",
        "many": "{<Loud>}",
    }


def test_the_number_and_size_of_values_are_limited():
    found = variables(
        "a, b, c, d = list(range(10**5)), 'x\\n' * 10**5, 10**5000, set(range(10**5))\n"
        "e = f = g = h = i = j = [a, b]\n"
        "(1 / 0, a, b, c, d, e, f, g, h, i, j)"
    )
    assert len(found) == MAX_VARIABLES
    assert max(map(len, found.values())) <= MAX_VARIABLE_VALUE
    assert "100000" in found["a"]


def test_recursion_and_lack_of_memory_keep_their_fault_in_the_sandbox():
    _, log = played(attacker("def down(n): return down(n + 1)\ndown(0)"), backend="wasm")
    assert (log["fault"]["kind"], list(variables_of(log["fault"]))) == ("crash", ["n"])
    _, log = played(attacker("a = []\nwhile True: a.append(bytearray(10**7))"), backend="wasm")
    assert (log["fault"]["kind"], variables_of(log["fault"])) == ("memory", {})
    assert log["fault"]["traceback"]


def test_the_line_is_the_teams_and_not_the_librarys():
    library = Library({"tools.py": b"def first(items):\n    return items[0]\n"})
    archive = archive_of("import tools\nmine = []\ntools.first(mine)")
    team = InProcessTeam(archive, replace(setup(), library=library))
    try:
        fault = fault_of(lambda: team.load(60))
    finally:
        team.close()
    assert variables_of({"traceback": fault.traceback}) == {"mine": "[]"}


def test_the_log_is_valid_and_the_terminal_and_the_viewer_show_the_variables():
    replay, log = played(attacker("bag = []\nbag[0]"), backend="none")
    schema = MATCH_SCHEMAS[RESULT_FORMAT]["logs"]["red"]
    assert list(schema_errors(stored_log(log, by_call=True), schema)) == []
    assert "bag = []" in map(str.strip, failure_lines(log["fault"], ""))
    assert build_debug_log(replay, Side.RED, log)["fault"]["variables"] == ["bag = []"]


class Replying(RpcTeam):
    """A team that crashes, and answers the request for details with `details`."""

    FRAME = {"file": "myTeam.py", "line": 1, "function": "f", "code": "a", "own": True}

    def __init__(self, details):
        super().__init__(setup(), "myTeam.py", {"myTeam.py": b""})
        self.details = details

    def ask(self, request, seconds):
        if request[0] == "create":
            texts = {"error": "KeyError", "message": "KeyError: 1", "module": ""}
            return {"fault": {**texts, "traceback": [self.FRAME]}}, 0.25
        if isinstance(self.details, Exception):
            raise self.details
        return self.details, 1.0

    def close(self):
        pass


@pytest.mark.parametrize(
    "details",
    [
        {"fault": {"error": "AttributeError"}},  # from an older runtime image
        TeamFault(FaultKind.MEMORY, ""),
        HostFault(),
        None,
        {"ok": {"a": 1}},
        {"ok": "text"},
        {"ok": [{"name": "a", "value": 1}]},
        {"ok": [{"name": "a", "value": "\x1b[2J"}]},
    ],
    ids=repr,
)
def test_a_failure_to_get_details_does_not_change_the_fault(details):
    team = Replying(details)
    fault = fault_of(lambda: team.create(1))
    assert (fault.kind, fault.seconds) == (FaultKind.CREATE_TEAM, 0.25)
    assert fault.traceback == (Replying.FRAME,)
    assert team.locate_action(0, "Up") == ()


def test_the_referee_limits_what_a_team_reports():
    team = Replying({"ok": [{"name": "a", "value": "x" * 999}] * 99})
    (frame,) = fault_of(lambda: team.create(1)).traceback
    assert frame["variables"] == [{"name": "a", "value": "x" * MAX_VARIABLE_VALUE}] * MAX_VARIABLES


@pytest.mark.parametrize(
    ("backend", "body"),
    [
        ("wasm", "# \nreturn 'Up'  # here"),
        ("none", "# \nif self.index: return 'Stop'\ndef f(): return 1\nreturn 'U' + 'p'  # here"),
        ("none", "# \nif self.index: return Directions.STOP\nreturn Directions.WEST  # here"),
        ("none", "# here\nif self.index: return self.a\nreturn str(1)"),
        ("none", "# here\nif self.index: return self.a"),
    ],
)
def test_an_illegal_action_names_the_only_possible_return_or_else_the_method(backend, body):
    comment, _, body = body.partition("\n")
    body = textwrap.indent(f"from game import Directions\n{body}", "    ")
    _, log = played(with_method(f"def chooseAction(self, s):  {comment}\n{body}"), backend=backend)
    (frame,) = log["fault"]["traceback"]
    assert (log["fault"]["kind"], frame["function"]) == ("illegal", "chooseAction")
    assert frame["code"].endswith("# here")
