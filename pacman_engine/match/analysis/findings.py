"""The patterns of bad play that can lose a match, and `Finding`, an occurrence of a pattern."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import NamedTuple


class Pattern(StrEnum):
    """A kind of bad play. Playbacks store these codes, so never rename one.

    Programs must use the code, and never parse a finding's sentence.
    """

    STUCK = "stuck"
    STAND_OFF = "stand-off"
    EATEN_WITH_FOOD = "eaten-with-food"
    EATEN_IN_DEAD_ENDS = "eaten-in-dead-ends"
    EATEN_OFTEN = "eaten-often"
    UNDELIVERED = "undelivered"
    SMALL_LOADS = "small-loads"
    NO_ATTACK = "no-attack"
    NO_DEFENDER = "no-defender"
    FOLLOWING = "following"
    WEAK_DEFENCE = "weak-defence"
    CAPSULES = "capsules"

    @property
    def label(self) -> str:
        return _LABELS[self]


DEATHS = (Pattern.EATEN_WITH_FOOD, Pattern.EATEN_IN_DEAD_ENDS, Pattern.EATEN_OFTEN)
_LABELS = {
    Pattern.STUCK: "Getting stuck",
    Pattern.STAND_OFF: "A stand-off at the border",
    Pattern.EATEN_WITH_FOOD: "Being eaten with a lot of food",
    Pattern.EATEN_IN_DEAD_ENDS: "Being eaten in dead ends",
    Pattern.EATEN_OFTEN: "Being eaten again and again",
    Pattern.UNDELIVERED: "Still carrying food at the end",
    Pattern.SMALL_LOADS: "Carrying little food per trip",
    Pattern.NO_ATTACK: "Eating little or no food",
    Pattern.NO_DEFENDER: "Leaving your half undefended",
    Pattern.FOLLOWING: "Following invaders without catching them",
    Pattern.WEAK_DEFENCE: "Letting invaders escape",
    Pattern.CAPSULES: "The opponent's capsules",
}


class Finding(NamedTuple):
    """A pattern in one side's play.

    `sentence` states only facts of the replay. `cost` is an estimate in points, which serves only
    to compare findings and is never shown. `move` is the frame that shows the pattern best.
    `tip` says what to try. It is empty if the replay shows no clear cause of the pattern.
    """

    pattern: Pattern
    sentence: str
    move: int
    cost: float
    tip: str = ""


def main_pattern(costs: Mapping[Pattern, float]) -> Pattern:
    """Return the costliest pattern. `WEAK_DEFENCE` ranks last, as it only restates the score."""
    return max(costs, key=lambda pattern: (pattern is not Pattern.WEAK_DEFENCE, costs[pattern]))
