"""Tests for the score, the interval and the chart that a comparison reports."""

import re

from hypothesis import given
from hypothesis import strategies as st

from pacman_engine.trials.comparison import Comparison, Plan, Result
from pacman_engine.trials.sprt import MIN_PAIRS

SCORE = st.integers(-1, 1)


def compared(scores, *, identical=False):
    """Return the document of a comparison with these (old, new) match scores."""
    pairs = [
        tuple(Result(score, False, "" if identical else str(number)) for score in pair)
        for number, pair in enumerate(scores)
    ]
    return Comparison(Plan(1, 1, "s"), ("v6", "v7"), pairs).document()


def test_there_is_no_estimate_after_a_few_matches():
    for count in (0, 1, MIN_PAIRS - 1):
        found = compared([(-1, 1)] * count)
        assert (found["estimate"], found["interval"], found["plot"]) == ("", None, None)
        assert "%" not in found["summary"]
    assert compared([(-1, 1)] * MIN_PAIRS)["estimate"].startswith("100%")


def test_repeated_matches_do_not_count_towards_an_estimate():
    assert compared([(-1, 1)] * 2 * MIN_PAIRS, identical=True)["interval"] is None


@given(st.lists(st.tuples(SCORE, SCORE), min_size=MIN_PAIRS, max_size=3 * MIN_PAIRS))
def test_the_text_and_the_chart_show_the_same_possible_interval(scores):
    found = compared(scores)
    low, high = found["interval"]
    assert 0 <= low <= found["score"] <= high <= 1
    assert low < high
    shown = [int(number) for number in re.findall(r"\d+", found["estimate"])]
    assert shown == [round(100 * share) for share in (found["score"], low, high)]
    assert found["estimate"] in found["summary"]
    assert all(0 <= float(at) <= 100 for at in re.split("[ ,]", found["plot"]["band"]))


def test_wins_draws_and_losses_add_up_to_the_matches_of_each_version():
    found = compared([(-1, 1), (0, 1), (-1, 0)])
    new, old = ([int(n) for n in re.findall(r"\b\d+", line)] for line in found["lines"])
    assert (found["matches"], new, old) == (6, [3, 2, 1, 0], [3, 0, 1, 2])
