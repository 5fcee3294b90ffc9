"""How the lead changed during a match, which decides whether the match is worth watching."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby
from typing import NamedTuple

from pacman_engine.state import State


class Story(NamedTuple):
    """The course of a match on the board, without the points for a forfeit.

    The side that led at the end had been `deficit` points behind, and led for good from the frame
    `decided`. Both are 0 if the match ended level. A tie alone is no change of the lead. The score
    last changed in the frame `last_score`. Sites store the fields in this order.
    """

    deficit: int
    lead_changes: int
    decided: int
    last_score: int


def story_of(states: Sequence[State]) -> Story:
    scores = [state.score for state in states]
    leaders = sum(1 for _ in groupby(score > 0 for score in scores if score))
    changes = max(0, leaders - 1)
    last_score = next((n + 1 for n in reversed(range(len(scores))) if scores[n] != scores[-1]), 0)
    if not scores[-1]:
        return Story(0, changes, 0, last_score)
    leads = scores if scores[-1] > 0 else [-score for score in scores]
    last_without_lead = next(n for n in reversed(range(len(leads))) if leads[n] <= 0)
    return Story(-min(leads), changes, last_without_lead + 1, last_score)
