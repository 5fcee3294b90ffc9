"""What a whole match came to and what it warns of, in words: the same at home and on a site."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.faults import FaultKind, Side
from pacman_engine.replay import LETTERS, Replay
from pacman_engine.state import AGENTS

STILL = 150
"""An agent that stops so often in a row is worth a warning: half of a match."""
STOPPED, GIVEN_UP = "stopped", "given up"
"""How a match of a trial can end, besides the ends of `replay.End`."""
_SHOWN = 200  # characters of a message
_STOPS = re.compile(re.escape(LETTERS["Stop"]) + "+")
_DOES = {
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


def title(match: Mapping[str, Any]) -> str:
    """Where and against whom: "Against the baseline on citadel"."""
    opponent = "itself" if match["opponent"] == "self" else f"the {match['opponent']}"
    return f"Against {opponent} on {match['board']}"


def outcome(match: Mapping[str, Any]) -> str:
    """How a match ended, in the view of the team."""
    moves = f"after {counted(match['moves'], 'move')}"
    if match["end"] == GIVEN_UP:
        return "not finished because the computer was too busy"
    if match["fault"]:
        return f"forfeited {moves}"
    if match["end"] == STOPPED:
        return (
            f"stopped {moves} because the team had used {match['seconds']:.0f} s of thinking time"
        )
    if not match["score"]:
        return f"drew {moves}"
    if match["opponent"] == "self":
        return f"{'red' if match['score'] > 0 else 'blue'} won by {abs(match['score'])} {moves}"
    return f"{'won' if match['score'] > 0 else 'lost'} by {abs(match['score'])} {moves}"


def told(fault: Mapping[str, Any]) -> str:
    """A fault in one sentence: what, at which move of its own, in which line, and why."""
    what = _DOES[FaultKind(fault["kind"])]
    if fault["own_move"]:
        what += f" on its {ordinal(fault['own_move'])} move"
    own = [frame for frame in fault["traceback"] if frame["own"]]
    if own:
        what += f" ({own[-1]['file']}, line {own[-1]['line']})"
    message = " ".join(fault["message"].split())
    return f"{what}. {message[:_SHOWN]}" if message else f"{what}."


def traceback_entries(frames: Sequence[Mapping[str, Any]]) -> Iterator[tuple[str, str]]:
    """Yield the location and the code of each frame. Frames outside the team's files say so."""
    has_own = any(frame["own"] for frame in frames)
    for frame in frames:
        function = f" in {frame['function']}" if frame["function"] else ""
        location = f"{frame['file']}, line {frame['line']}{function}"
        if not frame["own"]:
            detail = "called from the line above" if has_own else location
            location = f"(engine or library code, {detail})"
        yield location, frame["code"]


def own_move(fault: Mapping[str, Any], calls: Container[str]) -> int | None:
    """The number of the agent's own move in which a fault arose; None if in none.

    ``calls`` are the kinds of calls that the team had until then.
    """
    in_a_move = "act" in calls and fault["kind"] != FaultKind.FINAL
    return fault["move"] // AGENTS + 1 if in_a_move else None


def loses_on(boards: Sequence[str], fault: Mapping[str, Any]) -> str:
    """What a team is told that plays, but not on these boards; ``fault`` is that on the first."""
    return (
        f"Your team would forfeit on {_listed(boards)}, although it passed on another layout. "
        f"{told(fault)}"
    )


def fails_everywhere(layouts: Sequence[str]) -> str:
    """Return the warning for a team that failed on these layouts and passed on the open field."""
    return (
        f"Your team failed on every real layout that was tried: {_listed(layouts)}. It passed "
        "only on an open field without inner walls, which no tournament uses. Unless your code "
        "was written for one particular layout, it will forfeit every match."
    )


def _listed(names: Sequence[str]) -> str:
    return " and ".join(filter(None, (", ".join(names[:-1]), names[-1])))


def again(match: Mapping[str, Any], team: str) -> list[str]:
    """The arguments of the command that plays a match again, to be watched."""
    red, blue = team, team if match["opponent"] == "self" else match["opponent"]
    if match["side"] == Side.BLUE:
        red, blue = blue, red
    board = f"{match['board']}.lay" if "layout" in match else match["board"]
    where = ["--layout", board, "--seed", match["seed"]]
    return ["play", "--red", red, "--blue", blue, *where, "--watch"]


def standing(replay: Replay, side: Side) -> Iterator[str]:
    """A sentence if agents of a side stood still for a large part of the match."""
    still = {}
    for agent in range(AGENTS):
        if Side.of(agent) is side:
            own = replay["moves"][(agent - replay["starter"]) % AGENTS :: AGENTS]
            still[agent] = max(map(len, _STOPS.findall(own)), default=0)
    long = {agent: moves for agent, moves in still.items() if moves >= STILL}
    if long:
        who = "Both agents" if len(long) > 1 else f"Agent {min(long)}"
        yield f"{who} stood still for {min(long.values())} moves in a row."


def counted(number: int, noun: str, plural: str = "") -> str:
    """Return a number with its noun: "1 move", "2 moves". Pass ``plural`` if it is irregular."""
    return f"1 {noun}" if number == 1 else f"{number} {plural or noun + 's'}"


def ordinal(number: int) -> str:
    """1st, 2nd, 3rd, 4th, 11th ..."""
    ending = "th" if number % 100 in (11, 12, 13) else {1: "st", 2: "nd", 3: "rd"}.get(number % 10)
    return f"{number}{ending or 'th'}"
