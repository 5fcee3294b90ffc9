"""Ordering of the waiting trial matches, so that a slow team does not delay other teams."""

from __future__ import annotations

from dataclasses import dataclass
from enum import IntEnum

HEAD_START = 120.0
"""The CPU seconds for which a trial's first match has priority. A slower one would hold up all."""
QUICK_SECONDS = 180.0
"""The most CPU seconds that a whole trial may need to count as quick."""
_USUAL_SECONDS, _USUAL_WEIGHT = 2.0, 0.1
"""The assumed cost of a match, and the number of matches that this assumption is worth."""


class Tier(IntEnum):
    FIRST_RESULT = 0
    QUICK = 1
    SLOW = 2
    REPLACED = 3


@dataclass(frozen=True)
class Usage:
    """The CPU `seconds` that a trial has used for `played` matches, including partly played ones.

    `left` is the maximum number of further matches, and `queued_at` is a timestamp.
    """

    seconds: float
    played: float
    left: float
    has_result: bool
    is_replaced: bool
    queued_at: float

    def turn(self, *, is_next: bool) -> tuple[Tier, float]:
        """Return the sort key of a waiting match. `is_next` is true for the trial's earliest one.

        Of the quick trials, the one expected to finish first runs first, because taking turns would
        delay them all. Slow trials share the remaining CPU time equally.
        """
        each = (self.seconds + _USUAL_WEIGHT * _USUAL_SECONDS) / (self.played + _USUAL_WEIGHT)
        if self.is_replaced:
            return Tier.REPLACED, self.seconds
        if is_next and not self.has_result and self.seconds < HEAD_START:
            return Tier.FIRST_RESULT, each * max(0.0, 1 - self.played)
        if (total := self.seconds + each * self.left) <= QUICK_SECONDS:
            return Tier.QUICK, self.queued_at + total
        return Tier.SLOW, self.seconds
