"""Tests for the hints that explain the most common errors in students' agents."""

from __future__ import annotations

import pytest

from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.runners.rpc_client import timeout_fault
from pymw_bridge.interpreter.guest.scheduler import BLOCKED_THREAD_MESSAGE, TERMINATED_MESSAGE
from tests.pacman_engine.teams.conftest import assert_hint

CRASHES = {
    "TypeError: list indices must be integers or slices, not float": "float-index int(",
    "TypeError: 'float' object cannot be interpreted as an integer": "float-index //",
    "AttributeError: 'NoneType' object has no attribute 'pos'": "enemy-out-of-sight",
    "TypeError: cannot unpack non-iterable NoneType object": "enemy-out-of-sight",
    "Exception: Positions not in grid: ((1, 2), (3, 4))": "position-not-in-maze nearestPoint",
    "RuntimeError: can't start new thread": "no-concurrency threads",
    "PermissionError: there is no network in the sandbox": "no-concurrency network",
    "AttributeError: module 'os' has no attribute 'fork'": "no-concurrency programs",
    "RecursionError: maximum recursion depth exceeded": "recursion-too-deep",
    "SystemExit: 1": "missing-method raiseNotDefined",
    "SystemExit: SIGALRM came, and no handler was set for it": "unhandled-alarm signal.signal",
    f"RuntimeError: {BLOCKED_THREAD_MESSAGE}": "no-concurrency",
    f"RuntimeError: {TERMINATED_MESSAGE}": "no-concurrency",
    "FileNotFoundError: [Errno 2] No such file or directory: 'w.txt'": "file-not-found",
    "PermissionError: [Errno 13] Permission denied: '/tmp/x'": "file-not-allowed",
    "SyntaxError: Missing parentheses in call to 'print'": "python-2-syntax 2to3",
    "BdbQuit": "breakpoint",
    "TypeError: '<' not supported between instances of 'NoneType' and 'tuple'": (
        "none-value getAgentPosition"
    ),
    "TypeError: '>' not supported between instances of 'NoneType' and 'int'": (
        "none-value getAgentPosition"
    ),
    "TypeError: unsupported operand type(s) for -: 'int' and 'NoneType'": (
        "none-value getAgentPosition"
    ),
    "TypeError: '>' not supported between instances of 'method' and 'int'": (
        "function-not-called ()"
    ),
    "TypeError: '<' not supported between instances of 'Node' and 'Node'": "unordered-values heap",
    "TypeError: tuple indices must be integers or slices, not float": "float-index",
    "TypeError: slice indices must be integers or None or have an __index__ method": "float-index",
    "TypeError: can't multiply sequence by non-int of type 'float'": "float-index",
    "TypeError: list indices must be integers or slices, not tuple": "grid-index grid[x][y]",
    "TypeError: 'set' object is not subscriptable": "set-index sorted(",
    "OverflowError: cannot fit 'int' into an index-sized integer": "value-too-large",
    "EOFError: EOF when reading a line": "no-input input()",
    "EOFError: Ran out of input": "damaged-pickle",
    "UnpicklingError: invalid load key, '\\x0a'.": "damaged-pickle",
    "UnpicklingError: invalid load key, 'v'.": "git-lfs-pointer git lfs pull",
    "TypeError: a bytes-like object is required, not 'str'": "binary-file 'rb'",
    "TypeError: keys must be str, int, float, bool or None, not tuple": "json-keys literal_eval",
    "UnicodeDecodeError: 'utf-8' codec can't decode byte 0xfc in position 1: x": (
        "text-encoding UTF-8"
    ),
    "LookupError: unknown encoding: gbk": "text-encoding UTF-8",
    "AttributeError: Can't get attribute 'Q' on <module '__main__' from 'x'>": (
        "pickle-needs-code Q"
    ),
    "AttributeError: module 'queue' has no attribute 'Mine'": "standard-library-name queue.py",
    "ImportError: cannot import name 'Mine' from 'queue'": "standard-library-name queue.py",
    "ImportError: attempted relative import with no known parent package": "relative-import",
    "SyntaxError: from __future__ imports must occur at the beginning": "late-future-import",
    "AttributeError: 'NoneType' object has no attribute 'append'": "method-returns-none",
    "RuntimeError: Set changed size during iteration": "changed-during-loop list(",
    "TypeError: '>' not supported between instances of 'list' and 'int'": "mismatched-types",
    "JSONDecodeError: Expecting value: line 1 column 1 (char 0)": "invalid-json",
    "TclError: no display name": "no-screen",
}


@pytest.mark.parametrize("message", CRASHES)
def test_a_common_crash_has_its_hint(message):
    error = message.split(":")[0]
    assert_hint(hint_for(TeamFault(FaultKind.CRASH, message, error=error)), CRASHES[message])


REMOVED_APIS = {
    "AttributeError: module 'time' has no attribute 'clock'": "time.perf_counter()",
    "ImportError: cannot import name 'clock' from 'time'": "time.perf_counter()",
    "AttributeError: module 'string' has no attribute 'maketrans'": "str.maketrans()",
    "ImportError: cannot import name 'Mapping' from 'collections'": "collections.abc.Mapping",
    "AttributeError: module 'fractions' has no attribute 'gcd'": "math.gcd()",
    "AttributeError: module 'inspect' has no attribute 'getargspec'": "inspect.getfullargspec()",
    "AttributeError: module 'os' has no attribute 'getcwdu'": "os.getcwd()",
    "AttributeError: 'array.array' object has no attribute 'tostring'": "tobytes()",
    "AttributeError: 'Thread' object has no attribute 'isAlive'": "is_alive()",
    "AttributeError: 'generator' object has no attribute 'next'": "next(iterator)",
    "NameError: name 'reload' is not defined. Did you mean: 'x'?": "importlib.reload()",
    "TypeError: Random.shuffle() takes 2 positional arguments but 3 were given": "random.shuffle",
}


@pytest.mark.parametrize("message", REMOVED_APIS)
def test_a_removed_api_gets_a_hint_with_its_replacement(message):
    error = message.split(":")[0]
    hint = hint_for(TeamFault(FaultKind.CRASH, message, error=error))
    assert_hint(hint, f"removed-from-python {REMOVED_APIS[message]}")


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        *[
            (x, "action-misspelt 'North'")
            for x in ("north", "NORTH", "N", "up", "Nroth", "'North'")
        ],
        ("Stop ", "action-misspelt 'Stop', with no spaces"),
        ("Directions.STOP", "action-misspelt Directions.STOP"),
        ("['Stop'] (list)", "action-in-list actions[0]"),
        ("('East', 3.5) (tuple)", "action-in-list actions[0]"),
        ("(1, 14) (tuple)", "action-is-position"),
        ("3 (int)", "action-is-number actions[number]"),
        ("<bound method A.f of <A>> (method)", "function-not-called ()"),
        ("None (NoneType)", "missing-return"),
        ("West", "action-blocked West"),
        ("", "illegal-action getLegalActions"),
        ("dance", "illegal-action getLegalActions"),
    ],
)
def test_a_nearly_valid_action_gets_a_specific_hint(given, expected):
    assert_hint(hint_for(TeamFault(FaultKind.ILLEGAL, f"Illegal action {given}")), expected)


@pytest.mark.parametrize("stop", ["breakpoint()", "import pdb; pdb.set_trace()"])
def test_a_leftover_breakpoint_is_recognised(stop):
    frame = {"file": "a.py", "line": 1, "function": "f", "code": stop, "own": True}
    fault = TeamFault(FaultKind.CRASH, "SystemExit: 1", error="SystemExit", traceback=(frame,))
    assert_hint(hint_for(fault), "breakpoint")


@pytest.mark.parametrize(
    ("function", "frames", "expected"),
    [
        ("source_to_code", 1, "source-too-large"),
        ("search", 30, "recursion-too-deep"),
        ("search", 3, "out-of-memory"),
    ],
)
def test_the_hint_for_a_memory_error_depends_on_the_traceback(function, frames, expected):
    frame = {"file": "a.py", "line": 1, "function": function, "code": "", "own": False}
    fault = TeamFault(
        FaultKind.MEMORY, "MemoryError: x", error="MemoryError", traceback=(frame,) * frames
    )
    assert_hint(hint_for(fault), expected)


@pytest.mark.parametrize(
    ("error", "module", "message", "expected"),
    [
        ("ModuleNotFoundError", "copy_reg\r", "No module named 'copy_reg\\r'", "damaged-pickle"),
        ("ModuleNotFoundError", "gone", "No module named 'gone'", "pickle-needs-code gone"),
        ("ValueError", "", "could not convert string to float", "damaged-pickle"),
    ],
)
def test_errors_while_unpickling_get_a_pickle_hint(error, module, message, expected):
    code = "table = pickle.load(file)"
    frame = {"file": "a.py", "line": 1, "function": "f", "code": code, "own": True}
    fault = TeamFault(
        FaultKind.START, f"{error}: {message}", error=error, module=module, traceback=(frame,)
    )
    assert_hint(hint_for(fault), expected)


def test_every_missing_module_is_listed_with_its_lines_and_a_fix():
    missing = tuple(
        {"module": name, "file": "a.py", "line": line, "used_in": "b.py", "used_line": 9}
        for line, name in enumerate(("numpy", "scipy", "tools", "Queue", "turtle", "utils"), 1)
    )
    hint = hint_for(
        TeamFault(FaultKind.LOAD, "x", error="ModuleNotFoundError", module="numpy", missing=missing)
    )
    assert "numpy (a.py, line 1; used in b.py, line 9), scipy (a.py, line 2;" in hint
    assert parse_hint(hint).code is HintCode.MISSING_NUMPY
    for expected in (
        *("image build --numpy", "native tournaments", "For tools: If the module is your own"),
        *(
            "queue instead of the Queue",
            "For turtle: Agents run without a screen",
            "Did you mean util?",
        ),
    ):
        assert expected in hint


def test_the_hint_for_a_missing_module_says_what_is_available():
    fault = TeamFault(FaultKind.LOAD, "x", error="ModuleNotFoundError", module="torch")
    assert_hint(hint_for(fault), "missing-module torch")
    assert "standard library" in hint_for(fault)
    assert "native tournaments" in hint_for(fault)


def test_the_hint_for_missing_numpy_says_how_to_get_it():
    fault = TeamFault(FaultKind.LOAD, "x", error="ModuleNotFoundError", module="numpy")
    assert_hint(hint_for(fault), "missing-numpy image build --numpy")


@pytest.mark.parametrize(("module", "expected"), [("contest.util", "API"), ("plans", "circular")])
def test_the_hint_for_a_missing_name_depends_on_the_module(module, expected):
    text = f"ImportError: cannot import name 'x' from '{module}'"
    fault = TeamFault(FaultKind.LOAD, text, error="ImportError", module=module)
    assert_hint(hint_for(fault), f"missing-name {expected}")


def test_a_misspelt_module_is_not_sent_to_native_tournaments():
    fault = TeamFault(FaultKind.LOAD, "x", error="ModuleNotFoundError", module="nunpy")
    assert "native" not in hint_for(fault)


@pytest.mark.parametrize("kind", set(FaultKind) - {FaultKind.CRASH})
def test_every_fault_kind_except_a_crash_has_a_default_hint(kind):
    assert parse_hint(hint_for(TeamFault(kind, "something new"))).code


def test_an_unrecognised_crash_has_no_hint():
    assert hint_for(TeamFault(FaultKind.CRASH, "ValueError: odd", error="ValueError")) == ""


def syntax_error(message, line):
    frame = {"file": "myTeam.py", "line": 1, "function": "", "code": line, "own": True}
    text = f"SyntaxError: {message}"
    return TeamFault(FaultKind.LOAD, text, error="SyntaxError", traceback=(frame,))


@pytest.mark.parametrize(
    ("message", "line"),
    [
        ("'(' was never closed", 'print("`a` <> 0777"'),
        ("expected ':'", 'if text == "10L"'),
        ("unterminated string literal (detected at line 1)", "x = 'raise E, 1"),
        ("invalid syntax", "x = = 10"),
        ("invalid syntax. Perhaps you forgot a comma?", "f(a b)"),
        ("invalid syntax", "x = = 10  # was `y` <> 10L"),
        ("invalid syntax", "x = = 'raise E, `y`'"),
        ("invalid syntax", "def f(a=(b, c)) int:"),
        ("leading zeros in decimal integer literals are not permitted", "month = 09"),
        ("multiple exception types must be parenthesized", "except KeyError, OSError as e:"),
    ],
)
def test_a_python_3_typo_is_not_blamed_on_python_2(message, line):
    hint = hint_for(syntax_error(message, line))
    assert parse_hint(hint).code not in (None, HintCode.PYTHON_2_SYNTAX)
    assert "Python 2" not in hint


@pytest.mark.parametrize(
    "line",
    ["x = `y`", "if a <> b:", "x = ur'a'", "raise E, 'x'", "n = 10L", "n = 0xFFL",
     "def f(a, (b, c)):", "g = lambda (a, b): a", "raise 'odd', 1"],
)  # fmt: skip
def test_python_2_code_is_recognised_from_a_generic_syntax_error(line):
    assert_hint(hint_for(syntax_error("invalid syntax", line)), "python-2-syntax")


@pytest.mark.parametrize(
    ("error", "message"),
    [
        ("NameError", "name 'raw_input' is not defined"),
        ("AttributeError", "'dict' object has no attribute 'iteritems'"),
        ("AttributeError", "module 'sys' has no attribute 'maxint'"),
        ("TypeError", "'dict_values' object is not subscriptable"),
        ("TypeError", "object of type 'filter' has no len()"),
        ("TypeError", "sort() takes no positional arguments"),
        ("TypeError", "exceptions must derive from BaseException"),
    ],
)
def test_python_2_idioms_at_run_time_get_the_python_3_form(error, message):
    hint = hint_for(TeamFault(FaultKind.CRASH, f"{error}: {message}", error=error))
    assert_hint(hint, "changed-in-python-3")
    assert "Python 2" not in hint


@pytest.mark.parametrize("name", ["file", "long", "cmp", "speed", "letters", "maxint"])
def test_a_missing_custom_attribute_is_not_blamed_on_python_2(name):
    message = f"AttributeError: 'Agent' object has no attribute '{name}'"
    assert hint_for(TeamFault(FaultKind.CRASH, message, error="AttributeError")) == ""


def test_the_hint_for_a_load_timeout_mentions_infinite_loops():
    fault = TeamFault(FaultKind.LOAD, "Loading was not done after 15 s.")
    assert_hint(hint_for(fault), "slow-load infinite loop")


def test_the_hint_for_a_move_timeout_mentions_threads():
    fault = TeamFault(FaultKind.MOVE_TIME, "The move was not done after 3 s.")
    assert_hint(hint_for(fault), "move-timeout Threads")


def test_a_timeout_in_create_team_is_not_blamed_on_its_result():
    assert_hint(hint_for(timeout_fault("create", 15.0, 15.0)), "slow-start createTeam")
