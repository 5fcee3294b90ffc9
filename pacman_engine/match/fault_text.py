"""Descriptions of an agent's fault, for check reports, trial matches and debug logs."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import FaultKind

_MAX_MESSAGE_LENGTH = 200  # characters
_FAULT_DESCRIPTIONS = {
    FaultKind.LOAD: "Your code could not be loaded",
    FaultKind.CREATE_TEAM: "Your code failed in createTeam",
    FaultKind.START: "An agent failed in registerInitialState",
    FaultKind.CRASH: "An agent crashed",
    FaultKind.ILLEGAL: "An agent chose an illegal action",
    FaultKind.MOVE_TIME: "An agent timed out",
    FaultKind.WARNINGS: "An agent made too many slow moves",
    FaultKind.TOTAL_TIME: "An agent used up its total time for the match",
    FaultKind.MEMORY: "An agent ran out of memory",
    FaultKind.EXIT: "An agent exited unexpectedly",
    FaultKind.REPLY: "An agent sent an unreadable reply",
    FaultKind.FINAL: "An agent failed in final() after the last move",
}


def describe_fault(fault: Mapping[str, Any]) -> str:
    """Describe an agent's error in one line."""
    what = _FAULT_DESCRIPTIONS[FaultKind(fault["kind"])]
    if fault["own_move"]:
        what += f" at move {fault['move']}"
    own = [frame for frame in fault["traceback"] if frame["own"]]
    if own:
        what += f" ({own[-1]['file']}, line {own[-1]['line']})"
    message = " ".join(fault["message"].split())
    return f"{what}. {message[:_MAX_MESSAGE_LENGTH]}" if message else f"{what}."


def traceback_entries(frames: Sequence[Mapping[str, Any]]) -> Iterator[tuple[str, str]]:
    """Yield the location and source code of each traceback frame."""
    has_own = any(frame["own"] for frame in frames)
    for frame in frames:
        function = f" in {frame['function']}" if frame["function"] else ""
        location = f"{frame['file']}, line {frame['line']}{function}"
        if not frame["own"]:
            detail = "called from the line above" if has_own else location
            location = f"(engine or library code, {detail})"
        yield location, frame["code"]


def variable_lines(frames: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return `name = value` for each variable in the last line of the team's own code."""
    frame = next((frame for frame in reversed(frames) if frame.get("own")), None) or {}
    return [f"{one['name']} = {one['value']}" for one in frame.get("variables") or ()]


def own_move_number(fault: Mapping[str, Any], calls: Container[str]) -> int | None:
    """Return the number of the move in which an agent failed, counting only its own moves from 1.

    Return None if the fault occurred before the team's first move or after the end of the match.
    `calls` contains the kinds of calls that the team has received, and includes "act" once the team
    has been asked for a move.
    """
    in_a_move = "act" in calls and fault["kind"] != FaultKind.FINAL
    return fault["move"] // AGENTS + 1 if in_a_move else None
