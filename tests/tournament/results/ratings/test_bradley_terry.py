"""Tests for the Bradley-Terry rating model, its intervals and its tiers."""

import random
from itertools import combinations
from math import isfinite

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tournament.results.ratings import simulation
from tournament.results.ratings.bradley_terry import PRIOR, Fit, Strength, match_expectation
from tournament.results.ratings.rank_ranges import bands, matches_to_decide, ranges
from tournament.results.ratings.scale import fit_to_scale


def test_known_results_give_known_strengths_even_for_a_winless_team():
    results = [(6, 2, 2), (7, 1, 2), (10, 0, 0), (5, 2, 3), (9, 1, 0), (10, 0, 0)]
    fit = Fit(dict(zip(combinations(range(4), 2), results, strict=True)))
    means, errors = zip(*fit.strengths.values(), strict=True)
    assert means == pytest.approx([1.96, 0.95, 0.62, -3.53], abs=0.01)
    assert errors == pytest.approx([0.54, 0.50, 0.51, 1.22], abs=0.01)
    assert fit.drawing == pytest.approx(0.427, abs=0.001)


@pytest.mark.parametrize("pairs", [simulation.round_robin, simulation.groups])
def test_intervals_have_their_nominal_coverage(pairs):
    coverage = simulation.coverage(40, 15, 2, pairs)
    assert 0.93 <= coverage["strengths"] <= 0.97
    assert 0.93 <= coverage["differences"] <= 0.97
    assert coverage["places"] >= 0.93


OUTCOME_COUNTS = st.tuples(*[st.sampled_from([0, 0, 1, 3, 200])] * 3).filter(any)


@settings(max_examples=40)
@given(st.dictionaries(st.sampled_from([*combinations(range(7), 2)]), OUTCOME_COUNTS))
def test_the_fit_reproduces_each_teams_score_for_any_results(sums):
    fit = Fit(sums)
    surprise = {key: -mean / PRIOR**2 for key, (mean, _) in fit.strengths.items()}
    for (one, other), (wins, draws, losses) in sums.items():
        apart = fit.strengths[one].mean - fit.strengths[other].mean
        more = wins + draws / 2 - (wins + draws + losses) * match_expectation(apart, fit.drawing)[0]
        surprise[one], surprise[other] = surprise[one] + more, surprise[other] - more
    assert all(abs(left) < 0.05 for left in surprise.values())
    scaled = fit_to_scale(sums, range(4), [6], {})
    assert all(isfinite(mean) and 0 < error < 6 for mean, error in scaled.strengths.values())


def test_only_draws_give_equal_strengths():
    found = Fit({(1, 2): (0, 30, 0), (3, 4): (0, 3, 0)}).strengths
    assert (
        found[1].probability_stronger_than(found[2])
        == found[1].probability_stronger_than(found[3])
        == pytest.approx(0.5)
    )


def test_teams_that_never_met_are_not_significantly_different():
    found = fit_to_scale(
        {(1, 2): (600, 200, 200), (3, 4): (400, 200, 400)}, range(5), (), {}
    ).strengths
    assert not found[1].is_significantly_stronger_than(found[3])


def test_baselines_keep_their_fixed_strengths():
    sums, _, field = simulation.simulate_term(random.Random(2), 6, 1, baselines={-1: 0.0})
    found = fit_to_scale(sums, field, [-1], {-1: Strength(1.25, 0.2)})
    assert found.strengths[-1].mean == pytest.approx(1.25)
    assert found.link > 0


def test_close_teams_share_ranks_and_a_provisional_rating_widens_no_tier():
    close = {1: Strength(9, 0.1), 2: Strength(1.1, 0.2), 3: Strength(1, 0.2), 4: Strength(-3, 0.1)}
    assert ranges(close) == {1: (1, 1), 2: (2, 3), 3: (2, 3), 4: (4, 4)}
    assert bands(close | {5: Strength(1.2, 3)}) == {1: 1, 5: 2, 2: 2, 3: 2, 4: 3}


@pytest.mark.parametrize(
    ("apart", "matches"), [(1.0, 0), (0.5, 18), (0.3, 180), (0.1, None), (0, None)]
)
def test_closer_teams_need_more_matches_to_separate(apart, matches):
    assert matches_to_decide(Strength(apart, 0.2), Strength(0, 0.2), 1.0) == matches
