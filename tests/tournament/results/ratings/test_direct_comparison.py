"""Tests for comparing two submissions by their matches against each other."""

import pytest

from tournament.results.ratings.direct_comparison import percent_stronger


@pytest.mark.parametrize(
    ("outcomes", "percents"),
    [
        ([3, 0, 0], (93, 6)),
        ([2, 1, 0], (87, 12)),
        ([2, 0, 1], (68, 31)),
        ([0, 3, 0], (50, 50)),
        ([5, 0, 1], (93, 6)),
        ([7, 0, 2], (94, 5)),
        ([420, 0, 0], (99, 0)),
    ],
)
def test_the_confidence_follows_from_wins_and_losses(outcomes, percents):
    results = {(1, 2): outcomes, (2, 3): [9, 0, 0]}
    assert (percent_stronger(results, 1, 2), percent_stronger(results, 2, 1)) == percents


def test_submissions_that_never_met_give_no_confidence():
    assert percent_stronger({(1, 2): [3, 0, 0], (2, 3): [3, 0, 0]}, 1, 3) == 0
