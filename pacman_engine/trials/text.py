"""Messages about the results and warnings of trial matches, for the command line and the site."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from pacman_engine.match.analysis import analyse
from pacman_engine.match.replay import Replay, Winner
from pacman_engine.match.text import format_count
from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import Side

IDLE_WARNING_MOVES = 150
"""An agent gets a warning if it stalls for this many of its own moves, which is half of its moves
in a match of the default length. In a shorter match, half of its moves are enough.
"""
_MIN_IDLE_WARNING_MOVES = 50
STOPPED, GIVEN_UP = "stopped", "given up"
"""The ways in which a trial match can end, in addition to the values of `replay.End`."""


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
    """Yield a warning if an agent of `side` made no progress for much of the match.

    Waiting at a defender's post or near an opponent may be a tactic, unless the side lost.
    """
    analysis = analyse(replay)
    half = replay["length"] // (2 * AGENTS)
    limit = min(IDLE_WARNING_MOVES, max(_MIN_IDLE_WARNING_MOVES, half))
    stalls = sorted(analysis.stalls if analysis else [], key=lambda stall: stall.turns)
    has_lost = str(Winner.by_score(replay["score"])) == str(side.other)
    long = {
        one.agent: one
        for one in stalls
        if Side.of(one.agent) is side and one.turns >= limit
        if has_lost or not (one.is_at_post or one.is_near_enemy)
    }
    if long:
        who = "Both agents" if len(long) > 1 else f"Agent {min(long)}"
        behaviour, *others = {one.behaviour for one in long.values()}
        turns = min(one.turns for one in long.values())
        yield f"{who} {'made no progress' if others else behaviour} for {turns} moves in a row."
