"""Tests that the referee's messages keep their wording in results and are reworded for display.

Hosts that run different releases must agree on a job's result, including these messages. If one of
the recorded texts below changes, honest hosts will disagree.
"""

from __future__ import annotations

import pytest

from pacman_engine.cli.local.report import print_output
from pacman_engine.match.clock import Clock, TimeLimitExceeded
from pacman_engine.match.log import TeamLog, log_for_display, stored_log
from pacman_engine.teams.diagnosis.fault_messages import readable_message, readable_stderr
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import Output
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.rpc_client import fault_in, timeout_fault
from pymw_bridge.interpreter.guest.scheduler import BLOCKED_THREAD_MESSAGE, TERMINATED_MESSAGE
from pymw_bridge.interpreter.guest.threads import TIME_LIMIT_MESSAGE
from pymw_bridge.interpreter.traps import TrapInfo, classify_trap


def overtime(limits: TimeLimits, *moves: float) -> str:
    clock = Clock(limits)
    for seconds in moves[:-1]:
        clock.record_move(2, seconds)
    with pytest.raises(TimeLimitExceeded) as raised:
        clock.record_move(2, moves[-1])
    return raised.value.fault.message


def trap(error: str, refused: str = "") -> str:
    return str(classify_trap(TrapInfo(error, left=1, spent=1, refused=refused)))


# The message that the code produces, its recorded text, and a fact in its readable version.
MESSAGES = [
    (Clock(TimeLimits()).record_timeout(0).message, "The move was not done after 3 s.", "than 3 s"),
    (
        timeout_fault("load", 15, 15).message,
        "Loading the file was not done after 15.0 s.",
        "than 15 s",
    ),
    (timeout_fault("create", 10, 10).message, "createTeam was not done after 10.0 s.", "than 10 s"),
    (
        timeout_fault("start", 4.5, 5).message,
        "registerInitialState was not done after 4.5 s.",
        "4.5 s",
    ),
    (timeout_fault("final", 3, 3).message, "final was not done after 3.0 s.", "final()"),
    (overtime(TimeLimits(), 3.5), "The move took 3.50 s; 3 s are allowed.", "3.50 s"),
    (overtime(TimeLimits(), 2, 2, 2), "This was move number 3 that took more than 1 s.", "1 s"),
    (
        overtime(TimeLimits(total=1), 0.6, 0.6),
        "Agent 2 has used up its 1 s for all moves of the match.",
        "agent 2",
    ),
    (
        str(fault_in([], FaultKind.CRASH, 0)),
        "It sent a reply that the referee cannot read.",
        "reply",
    ),
    (trap("unknown import `wasi:cli/exit`"), "It ended its own process.", "process"),
    (trap("unknown import `x`"), "It reached for x, which the sandbox does not have.", ": x."),
    (trap("", "y"), "It asked for what the sandbox does not have: y.", ": y."),
    (trap("unreachable"), "Its interpreter broke down.", "crashed"),
    (
        f"{trap('call stack exhausted')} Is there a recursion without end?",
        "It had used all of its native stack. Is there a recursion without end?",
        "Stack overflow",
    ),
]


@pytest.mark.parametrize(("produced", "recorded", "fact"), MESSAGES)
def test_a_recorded_message_is_unchanged_and_has_a_readable_version(
    produced: str, recorded: str, fact: str
) -> None:
    assert produced == recorded
    readable = readable_message(recorded)
    assert readable != recorded
    assert fact in readable
    assert readable_message(readable) == readable


def test_an_agents_own_exception_is_shown_as_it_is() -> None:
    message = "ValueError: The move was not done after 3 s."
    assert readable_message(message) == message


def test_a_log_is_stored_as_recorded_and_opened_as_readable() -> None:
    log, fault = TeamLog(), Clock(TimeLimits()).record_timeout(0)
    log.fault(fault, 0, 0)
    stored = stored_log(log.document(), by_call=True)
    assert log_for_display(stored)["fault"]["message"].startswith("Timed out")
    assert stored["fault"]["message"] == fault.message


@pytest.mark.parametrize(
    "recorded", [BLOCKED_THREAD_MESSAGE, TERMINATED_MESSAGE, TIME_LIMIT_MESSAGE]
)
def test_a_message_about_threads_is_readable_as_a_fault_and_in_stderr(
    recorded: str, capsys: pytest.CaptureFixture[str]
) -> None:
    readable = readable_stderr(recorded)
    assert "in parallel" in readable
    assert len(readable) <= len(recorded)
    assert readable_message(f"RuntimeError: {recorded}") == f"RuntimeError: {readable}"

    log = TeamLog()
    call = {"stdout": "", "stderr": recorded, "truncated": False}
    log.printed(Output("", recorded, False, (call,)))
    for by_call in (False, True):
        stored = stored_log(log.document(), by_call=by_call)
        assert log_for_display(stored)["stderr"] == readable
        assert recorded in str(stored)
    print_output("red", log.document())
    assert readable in capsys.readouterr().out


@pytest.mark.parametrize(
    ("recorded", "fact"),
    [
        ("SystemExit: SIGALRM came, and no handler was set for it", "received SIGALRM"),
        ("MemoryError: there is no memory left for this.", "out of memory"),
        (trap("", "waiting on a clock of the system"), "system clock"),
    ],
)
def test_other_messages_of_the_sandbox_have_a_readable_version(recorded: str, fact: str) -> None:
    assert fact in readable_message(recorded)
