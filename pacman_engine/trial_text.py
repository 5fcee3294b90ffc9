"""Messages about the results and warnings of trial matches, for the command line and the site."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.faults import FaultKind, Side
from pacman_engine.replay import LETTERS, Replay
from pacman_engine.state import AGENTS

IDLE_WARNING_MOVES = 150
"""An agent gets a warning if it chooses Stop this many times in a row, which is half of its moves
in a match.
"""
STOPPED, GIVEN_UP = "stopped", "given up"
"""The ways in which a trial match can end, in addition to the values of `replay.End`."""
_MAX_MESSAGE_LENGTH = 200  # characters
_STOPS = re.compile(re.escape(LETTERS["Stop"]) + "+")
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


def opponent_label(match: Mapping[str, Any]) -> str:
    """Return the opponent's display name. The matches of earlier releases have no `label`."""
    return match.get("label") or ("itself" if match["opponent"] == "self" else "Baseline")


def match_title(match: Mapping[str, Any]) -> str:
    return f"Against {opponent_label(match)} on {match['board']}"


def describe_outcome(match: Mapping[str, Any]) -> str:
    """Describe how a trial match ended for the team, such as "won by 3 after 1200 moves"."""
    moves = f"after {format_count(match['moves'], 'move')}"
    if match["end"] == GIVEN_UP:
        return "not finished because it took too long on this computer"
    if match["fault"]:
        return f"forfeited at move {match['fault']['move']}"
    if match["end"] == STOPPED:
        return f"stopped {moves} to save time, with a score of {match['score']}"
    if not match["score"]:
        return f"drew {moves}"
    if match["opponent"] == "self":
        return f"{'red' if match['score'] > 0 else 'blue'} won by {abs(match['score'])} {moves}"
    return f"{'won' if match['score'] > 0 else 'lost'} by {abs(match['score'])} {moves}"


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


def own_move_number(fault: Mapping[str, Any], calls: Container[str]) -> int | None:
    """Return the number of the move in which an agent failed, counting only its own moves from 1.

    Return None if the fault occurred before the team's first move or after the end of the match.
    `calls` contains the kinds of calls that the team has received, and includes "act" once the team
    has been asked for a move.
    """
    in_a_move = "act" in calls and fault["kind"] != FaultKind.FINAL
    return fault["move"] // AGENTS + 1 if in_a_move else None


def some_layouts_failed_warning(boards: Sequence[str], fault: Mapping[str, Any]) -> str:
    """Return the warning for a team that passed the check but failed on `boards`.

    `fault` is from the first of these layouts.
    """
    return (
        f"Your team would forfeit on {_join_names(boards)}, although it passed on another layout. "
        f"{describe_fault(fault)}"
    )


def all_layouts_failed_warning(layouts: Sequence[str]) -> str:
    """Return the warning for a team that failed on `layouts` and passed without inner walls."""
    return (
        f"Your team failed on every real layout that was tried: {_join_names(layouts)}. It passed "
        "only on an open field without inner walls, which no tournament uses. Unless your code "
        "was written for one particular layout, it will forfeit every match."
    )


def _join_names(names: Sequence[str]) -> str:
    return " and ".join(filter(None, (", ".join(names[:-1]), names[-1])))


def rerun_arguments(match: Mapping[str, Any], team: str) -> list[str]:
    """Return the arguments of the `play` command that re-runs and displays a trial match."""
    red, blue = team, team if match["opponent"] == "self" else match["opponent"]
    if match["side"] == Side.BLUE:
        red, blue = blue, red
    board = f"{match['board']}.lay" if "layout" in match else match["board"]
    where = ["--layout", board, "--seed", match["seed"]]
    return ["play", "--red", red, "--blue", blue, *where, "--watch"]


def idle_warnings(replay: Replay, side: Side) -> Iterator[str]:
    """Yield a warning if an agent of `side` stood still for `IDLE_WARNING_MOVES` moves."""
    still = {}
    for agent in range(AGENTS):
        if Side.of(agent) is side:
            own = replay["moves"][(agent - replay["starter"]) % AGENTS :: AGENTS]
            still[agent] = max(map(len, _STOPS.findall(own)), default=0)
    long = {agent: moves for agent, moves in still.items() if moves >= IDLE_WARNING_MOVES}
    if long:
        who = "Both agents" if len(long) > 1 else f"Agent {min(long)}"
        yield f"{who} stood still for {min(long.values())} moves in a row."


def format_count(number: int, noun: str, plural: str = "") -> str:
    """Return a number with its noun, such as "2 moves". Pass `plural` if it is irregular."""
    return f"1 {noun}" if number == 1 else f"{number} {plural or noun + 's'}"


def ordinal(number: int) -> str:
    ending = "th" if number % 100 in (11, 12, 13) else {1: "st", 2: "nd", 3: "rd"}.get(number % 10)
    return f"{number}{ending or 'th'}"
