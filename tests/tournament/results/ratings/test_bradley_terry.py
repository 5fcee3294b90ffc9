import random
from itertools import combinations
from math import isfinite

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tournament.results.ratings import simulation
from tournament.results.ratings.bradley_terry import PRIOR, Fit, Strength, chances
from tournament.results.ratings.rank_ranges import bands, matches_to_decide, ranges
from tournament.results.ratings.scale import on_scale


def test_a_known_table_has_its_known_strengths_and_who_never_won_is_finite():
    results = [(6, 2, 2), (7, 1, 2), (10, 0, 0), (5, 2, 3), (9, 1, 0), (10, 0, 0)]
    fit = Fit(dict(zip(combinations(range(4), 2), results, strict=True)))
    means, errors = zip(*fit.strengths.values(), strict=True)
    assert means == pytest.approx([1.96, 0.95, 0.62, -3.53], abs=0.01)
    assert errors == pytest.approx([0.54, 0.50, 0.51, 1.22], abs=0.01)
    assert fit.drawing == pytest.approx(0.427, abs=0.001)


@pytest.mark.parametrize("pairs", [simulation.round_robin, simulation.groups])
def test_intervals_hold_the_truth_as_often_as_they_say(pairs):
    held = simulation.coverage(40, 15, 2, pairs)
    assert 0.93 <= held["strengths"] <= 0.97
    assert 0.93 <= held["differences"] <= 0.97
    assert held["places"] >= 0.93


ENDS = st.tuples(*[st.sampled_from([0, 0, 1, 3, 200])] * 3).filter(any)


@settings(max_examples=40)
@given(st.dictionaries(st.sampled_from([*combinations(range(7), 2)]), ENDS))
def test_whatever_was_played_everybody_scores_what_the_fit_expects(sums):
    fit = Fit(sums)
    surprise = {key: -mean / PRIOR**2 for key, (mean, _) in fit.strengths.items()}
    for (one, other), (wins, draws, losses) in sums.items():
        apart = fit.strengths[one].mean - fit.strengths[other].mean
        more = wins + draws / 2 - (wins + draws + losses) * chances(apart, fit.drawing)[0]
        surprise[one], surprise[other] = surprise[one] + more, surprise[other] - more
    assert all(abs(left) < 0.05 for left in surprise.values())
    scaled = on_scale(sums, range(4), [6], {})
    assert all(isfinite(mean) and 0 < error < 6 for mean, error in scaled.strengths.values())


def test_nothing_but_draws_tells_nobody_apart():
    found = Fit({(1, 2): (0, 30, 0), (3, 4): (0, 3, 0)}).strengths
    assert found[1].beats(found[2]) == found[1].beats(found[3]) == pytest.approx(0.5)


def test_of_teams_that_never_met_nobody_is_surely_better_however_much_they_played():
    found = on_scale({(1, 2): (600, 200, 200), (3, 4): (400, 200, 400)}, range(5), (), {}).strengths
    assert not found[1].surely_beats(found[3])


def test_baselines_keep_their_strengths_whoever_else_plays():
    sums, _, field = simulation.term(random.Random(2), 6, 1, baselines={-1: 0.0})
    found = on_scale(sums, field, [-1], {-1: Strength(1.25, 0.2)})
    assert found.strengths[-1].mean == pytest.approx(1.25)
    assert found.link > 0


def test_close_teams_share_places_and_a_band_which_a_guess_does_not_stretch():
    close = {1: Strength(9, 0.1), 2: Strength(1.1, 0.2), 3: Strength(1, 0.2), 4: Strength(-3, 0.1)}
    assert ranges(close) == {1: (1, 1), 2: (2, 3), 3: (2, 3), 4: (4, 4)}
    assert bands(close | {5: Strength(1.2, 3)}) == {1: 1, 5: 2, 2: 2, 3: 2, 4: 3}


@pytest.mark.parametrize(
    ("apart", "matches"), [(1.0, 0), (0.5, 18), (0.3, 180), (0.1, None), (0, None)]
)
def test_the_closer_two_are_the_more_matches_decide_it(apart, matches):
    assert matches_to_decide(Strength(apart, 0.2), Strength(0, 0.2), 1.0) == matches
