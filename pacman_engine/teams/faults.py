"""Faults, the errors by which a team forfeits a match, and their effect on the score.

A fault ends the match and the other team wins. From the forfeiting team's point of view, the final
score is its current score or minus the rules' `forfeit_points`, whichever is lower. Crashing is
therefore never better than losing. The original engines ignored the current score, even if the team
was far behind.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum


class FaultKind(StrEnum):
    LOAD = "load"
    CREATE_TEAM = "create_team"
    START = "start"
    CRASH = "crash"
    ILLEGAL = "illegal"
    MOVE_TIME = "move_time"
    WARNINGS = "warnings"
    TOTAL_TIME = "total_time"
    MEMORY = "memory"
    EXIT = "exit"
    REPLY = "reply"
    FINAL = "final"


BEFORE_THE_GAME = frozenset({FaultKind.LOAD, FaultKind.CREATE_TEAM, FaultKind.START})
"""Fault kinds that can only occur before the first move."""

AT_ANY_TIME = frozenset({FaultKind.MEMORY, FaultKind.EXIT, FaultKind.REPLY})
"""Fault kinds that can occur both before the first move and during a move."""


class Side(StrEnum):
    """The two sides of a match. Agents 0 and 2 are red, and agents 1 and 3 are blue."""

    RED = "red"
    BLUE = "blue"

    @classmethod
    def of(cls, agent: int) -> Side:
        return cls.RED if agent % 2 == 0 else cls.BLUE

    @property
    def other(self) -> Side:
        return Side.BLUE if self is Side.RED else Side.RED


@dataclass(frozen=True, slots=True)
class Fault:
    """A team's forfeit, as recorded in a replay. `move` counts the moves before the fault."""

    team: Side
    agent: int
    move: int
    kind: FaultKind

    def document(self) -> dict[str, str | int]:
        return {
            "team": str(self.team),
            "agent": self.agent,
            "move": self.move,
            "kind": str(self.kind),
        }


def score_after_faults(board_score: int, faults: Sequence[Fault], forfeit_points: int = 1) -> int:
    """Return the final score from red's point of view, adjusted for forfeits.

    If both teams forfeit, the match is void and the score is 0.
    """
    forfeiting = {fault.team for fault in faults}
    if forfeiting == {Side.RED}:
        return min(board_score, -forfeit_points)
    if forfeiting == {Side.BLUE}:
        return max(board_score, forfeit_points)
    return 0 if forfeiting else board_score
