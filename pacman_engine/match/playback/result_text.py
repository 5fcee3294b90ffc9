"""Texts that describe how a match ended.

Each text is a pair `(side, rest)`. The displayed sentence is the name of that side's team followed
by `rest`, or only `rest` if `side` is empty. A renderer can therefore shorten a long team name
without cutting off the rest.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.match.replay import End, Winner, faults_of
from pacman_engine.rules import Rules
from pacman_engine.teams.faults import Fault, FaultKind

TeamText = tuple[str, str]

_FAULT_DESCRIPTIONS: dict[FaultKind, str] = {
    FaultKind.LOAD: "could not be loaded",
    FaultKind.CREATE_TEAM: "failed to create its agents",
    FaultKind.START: "failed during start-up",
    FaultKind.CRASH: "crashed",
    FaultKind.ILLEGAL: "chose an illegal action",
    FaultKind.MOVE_TIME: "timed out",
    FaultKind.WARNINGS: "made too many slow moves",
    FaultKind.TOTAL_TIME: "ran out of total time",
    FaultKind.MEMORY: "ran out of memory",
    FaultKind.EXIT: "exited unexpectedly",
    FaultKind.REPLY: "sent an unreadable reply",
    FaultKind.FINAL: "failed after the last move",
}


def describe_ending(replay: Mapping[str, Any], rules: Rules) -> dict[str, Any]:
    """Return the `score`, `winner` (empty if none), `headline` and `reason` for the end of a match.

    Raises `ReplayError` if a fault in the replay is malformed.
    """
    winner = "" if replay["score"] == 0 else str(Winner.by_score(replay["score"]))
    return {
        "score": replay["score"],
        "winner": winner,
        "headline": _headline(replay, winner, rules),
        "reason": _reason(replay, rules),
    }


def _headline(replay: Mapping[str, Any], winner: str, rules: Rules) -> TeamText:
    if replay["end"] == End.VOID:
        return "", "No result"
    if not winner:
        return "", "Draw"
    by = str(abs(replay["score"]))
    if replay["end"] == End.FAULT:
        by = "forfeit" if rules.forfeit_points == 1 else f"{by} (forfeit)"
    return winner, f" wins by {by}"


def _reason(replay: Mapping[str, Any], rules: Rules) -> TeamText:
    moves, faults = len(replay["moves"]), faults_of(replay)
    if replay["end"] == End.VOID:
        return "", "Neither team could start"
    if faults:
        return describe_forfeit(faults[0])
    if replay["end"] == End.RETURNED:
        collected = "brought home" if rules.carries_food else "eaten"
        return "", f"Enough food {collected} after {moves} moves"
    return "", f"Move limit of {moves} reached"


def describe_forfeit(fault: Fault) -> TeamText:
    """Describe a forfeit as `(side, text)`, such as `("red", " crashed at move 12")`."""
    has_move = fault.move > 0 and fault.kind is not FaultKind.FINAL
    when = f" at move {fault.move}" if has_move else ""
    return str(fault.team), f" {_FAULT_DESCRIPTIONS[fault.kind]}{when}"
