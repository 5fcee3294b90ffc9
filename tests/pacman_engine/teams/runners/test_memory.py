"""Tests that running out of memory in the sandbox is always reported as a memory fault."""

from __future__ import annotations

import errno
import zlib
from textwrap import indent

import pytest

from pacman_engine.runtime import current_image
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.diagnosis.hints import hint_for
from pacman_engine.teams.diagnosis.tracebacks import describe
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.runners.wasm import WasmTeam
from pymw_bridge.interpreter.errors import OutOfMemory, Trapped
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from pymw_bridge.interpreter.traps import TrapInfo, classify_trap
from tests.pacman_engine.teams.conftest import archive_of, initial, observation, setup
from tests.timeouts import LONG_TIMEOUT

# The team first fills all but a few megabytes, so that each test case runs out of memory quickly.
TEAM = """
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    def registerInitialState(self, state):
        {start}
    def chooseAction(self, state):
        use(self, state)
        return "Stop"
kept, filled = [], []
try:
    while True:
        filled.append(bytearray(10**6))
except MemoryError:
    del filled[-6:]
def use(agent, state):
{body}
{load}
"""
AT_ONCE = {
    "lists": "while True: kept.append([1] * 1000)",
    "small lists": "while True: kept.append([])",
    "numbers": "while True: kept.append(10**9 + len(kept))",
    "texts": "while True: kept.append('x' * 100 + str(len(kept)))",
    "bytes of all lengths": "while True: kept.append(b'x' * (len(kept) % 900))",
    "a text that doubles": "text = 'x'\nwhile True: text += text",
    "a text that grows": "text = ''\nwhile True: text += 'x' * 100_000",
    "a text that grows by megabytes": "text = ''\nwhile True: text += 'x' * 2_000_000",
    "an array": "import array\nall = array.array('d')\nwhile True: all.extend([0.0] * 1000)",
    "a dictionary": "numbers = {}\nwhile True: numbers[len(numbers)] = str(len(numbers))",
}
OVER_MOVES = {
    "a text of the agent's": "agent.log = getattr(agent, 'log', '') + 'x' * 300_000",
    "a text that is put back": """
text = getattr(agent, 'log', '')
text += 'x' * 300_000
agent.log = text
""",
    "game states": "kept.extend(state.deepCopy() for n in range(500))",
    "errors that it swallows": """
try:
    while True: kept[:] = [[b'x' * 100, *kept]]
except MemoryError:
    pass
""",
    "all that the next request needs": """
for size in (10**5, 10**4, 10**3, 600, 300, 100, 30, 1):
    try:
        while True: kept[:] = [[b'x' * size, *kept]]
    except MemoryError:
        pass
for n in range(100): kept[:] = kept[0][1:]
""",
}


def fault_of(body="pass", start="pass", load=""):
    """Return the fault of a team that defines `use()` as `body` and calls it on every move.

    `start` is extra code for `registerInitialState`, and `load` is extra module-level code.
    """
    return fault_in(TEAM.format(body=indent(body, "    "), start=start, load=load))


def fault_in(source):
    """Run the team in `source` for sixty moves in the sandbox, and return its fault or None."""
    archive = archive_of(source)

    def play():
        team = WasmTeam(current_image(), archive, setup())
        try:
            team.load(LONG_TIMEOUT)
            team.create(LONG_TIMEOUT)
            team.start(0, initial(), LONG_TIMEOUT)
            for number in range(60):
                seen = observation()
                seen.state.score = 10 ** (50 * number)  # give every request a different length
                team.act(0, seen, LONG_TIMEOUT)
        except TeamFault as fault:
            return fault
        finally:
            team.close()
        return None

    return in_guest_thread(play)


def assert_memory_fault(fault):
    assert fault is not None
    assert fault.kind is FaultKind.MEMORY, fault.message
    assert "out of memory" in readable_message(fault.message).lower()
    assert parse_hint(hint_for(fault)).code is HintCode.OUT_OF_MEMORY


@pytest.mark.parametrize("way", AT_ONCE)
def test_sudden_memory_exhaustion_is_reported_in_every_phase(way):
    assert_memory_fault(fault_of(AT_ONCE[way]))
    assert_memory_fault(fault_of(AT_ONCE[way], start="use(self, state)"))
    assert_memory_fault(fault_of(AT_ONCE[way], load="use(None, None)"))


@pytest.mark.parametrize("way", OVER_MOVES)
def test_gradual_memory_exhaustion_is_reported(way):
    assert_memory_fault(fault_of(OVER_MOVES[way]))


@pytest.mark.parametrize(
    ("error", "is_memory"),
    [
        (TypeError("unsupported operand type(s) for +=: '' and 'str'"), True),
        (TypeError("unsupported operand type(s) for +: '\ufffd\n' and 'str'"), True),
        (TypeError("unsupported operand type(s) for +: 'int' and 'str'"), False),
        (TypeError("unsupported operand type(s) for +=: 'collections.deque' and 'str'"), False),
        (SystemError("<class 'deque'> returned NULL without setting an exception"), True),
        (SystemError("<built-in function exec> returned NULL without setting an exception"), False),
        (OSError(errno.ENOMEM, "x"), True),
        (OSError(errno.ENOENT, "x"), False),
        (zlib.error("Error -4 while decompressing data"), True),
        (zlib.error("Error -3 while decompressing data"), False),
    ],
)
def test_errors_caused_by_lack_of_memory_are_reported_as_memory_errors(error, is_memory):
    assert (describe(error, "/home")["error"] == "MemoryError") is is_memory


def test_the_source_line_is_reported_even_without_free_memory():
    line = "while True: kept.append([1] * 1000)"
    fault = fault_in(f"filled = [bytearray(10**6) for n in range(195)]\nkept = []\n{line}")
    assert_memory_fault(fault)
    assert [frame["code"] for frame in fault.traceback] == [line]


def test_a_class_that_hides_its_name_does_not_hide_a_lack_of_memory():
    class Secretive(type):
        __name__ = property(lambda cls: 1 / 0)

    nameless = Secretive("Nameless", (), {})
    description = describe(TypeError("unsupported operand type(s) for +=: '' and 'str'"), "/home")
    del nameless
    assert description["error"] == "MemoryError"


def test_a_text_that_outgrows_the_memory_is_reported_with_its_line():
    fault = fault_of(AT_ONCE["a text that doubles"])
    assert_memory_fault(fault)
    assert fault.traceback[-1]["code"] == "while True: text += text"


@pytest.mark.parametrize(("is_old", "expected"), [(False, Trapped), (True, OutOfMemory)])
def test_freeing_an_invalid_object_counts_as_lack_of_memory_only_in_old_images(is_old, expected):
    text = "0: libpython3.14.so!_Py_Dealloc\nwasm trap: uninitialized element"
    assert type(classify_trap(TrapInfo(text, 1, 1, lacks_append_fix=is_old))) is expected
