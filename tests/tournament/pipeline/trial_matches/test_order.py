"""Tests for the tier of a trial's match, at each boundary."""

from __future__ import annotations

import pytest

from tournament.pipeline.trial_matches.order import HEAD_START, QUICK_SECONDS, Tier, Usage


@pytest.mark.parametrize(
    ("usage", "is_next", "turn"),
    [
        (Usage(0, 0, 28, False, False, 1000), True, (Tier.FIRST_RESULT, 2)),
        (Usage(0, 0, 28, False, False, 1000), False, (Tier.QUICK, 1056)),
        (Usage(29.8, 0.4, 27.6, False, False, 1000), True, (Tier.FIRST_RESULT, 36)),
        (Usage(9, 3, 25, False, False, 1000), True, (Tier.FIRST_RESULT, 0)),
        (Usage(HEAD_START, 0.5, 27.5, False, False, 1000), True, (Tier.SLOW, HEAD_START)),
        (Usage(20, 10, 18, True, False, 1000), True, (Tier.QUICK, 1056)),
        (Usage(QUICK_SECONDS, 28, 0, True, False, 1000), True, (Tier.QUICK, 1000 + QUICK_SECONDS)),
        (Usage(100, 14, 14, True, False, 1000), True, (Tier.SLOW, 100)),
        (Usage(7, 0, 28, False, True, 1000), True, (Tier.REPLACED, 7)),
    ],
)
def test_the_turn_of_a_match(usage, is_next, turn):
    assert usage.turn(is_next=is_next) == pytest.approx(turn)
