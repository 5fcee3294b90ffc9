"""Messages about the results and warnings of trial matches, for the command line and the site."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from pacman_engine.match.replay import LETTERS, Replay
from pacman_engine.match.text import format_count
from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import Side

IDLE_WARNING_MOVES = 150
"""An agent gets a warning if it chooses Stop this many times in a row, which is half of its moves
in a match of the default length. In a shorter match, half of its moves are enough.
"""
_MIN_IDLE_WARNING_MOVES = 50
STOPPED, GIVEN_UP = "stopped", "given up"
"""The ways in which a trial match can end, in addition to the values of `replay.End`."""
_STOPS = re.compile(re.escape(LETTERS["Stop"]) + "+")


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


def rerun_arguments(match: Mapping[str, Any], team: str) -> list[str]:
    """Return the arguments of the `play` command that re-runs and displays a trial match."""
    red, blue = team, team if match["opponent"] == "self" else match["opponent"]
    if match["side"] == Side.BLUE:
        red, blue = blue, red
    board = f"{match['board']}.lay" if "layout" in match else match["board"]
    where = ["--layout", board, "--seed", match["seed"]]
    return ["play", "--red", red, "--blue", blue, *where, "--watch"]


def idle_warnings(replay: Replay, side: Side) -> Iterator[str]:
    """Yield a warning if an agent of `side` stood still for much of the match."""
    still = {}
    for agent in range(AGENTS):
        if Side.of(agent) is side:
            own = replay["moves"][(agent - replay["starter"]) % AGENTS :: AGENTS]
            still[agent] = max(map(len, _STOPS.findall(own)), default=0)
    half = replay["length"] // (2 * AGENTS)
    limit = min(IDLE_WARNING_MOVES, max(_MIN_IDLE_WARNING_MOVES, half))
    long = {agent: moves for agent, moves in still.items() if moves >= limit}
    if long:
        who = "Both agents" if len(long) > 1 else f"Agent {min(long)}"
        yield f"{who} stood still for {min(long.values())} moves in a row."
