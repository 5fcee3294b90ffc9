import random
from itertools import combinations
from math import exp
from statistics import fmean

import pytest

from tournament.standings.rating import fit


def test_a_known_table_has_its_known_strengths_and_who_never_won_is_finite():
    results = [(6, 2, 2), (7, 1, 2), (10, 0, 0), (5, 2, 3), (9, 1, 0), (10, 0, 0)]
    means, errors = zip(
        *fit(dict(zip(combinations(range(4), 2), results, strict=True))).values(), strict=True
    )
    assert means == pytest.approx([1.96, 0.95, 0.62, -3.53], abs=0.01)
    assert errors == pytest.approx([0.54, 0.50, 0.51, 1.22], abs=0.01)


def test_intervals_hold_the_truth_as_often_as_they_say():
    lot, held = random.Random(1), []
    for _ in range(30):
        true, sums = [lot.gauss(0, 1) for _ in range(20)], {}
        for one, other in combinations(range(20), 2):
            odds = exp((true[one] - true[other]) / 2)
            ends = lot.choices(range(3), (odds, 1, 1 / odds), k=3)
            sums[one, other] = [*map(ends.count, range(3))]
        found = fit(sums).items()
        held += [abs(mean - true[key] + fmean(true)) < 1.96 * error for key, (mean, error) in found]
    assert 0.93 <= fmean(held) <= 0.97


def test_nothing_but_draws_tells_nobody_apart():
    found = fit({(1, 2): (0, 30, 0), (3, 4): (0, 3, 0)})
    assert found[1].beats(found[2]) == found[1].beats(found[3]) == pytest.approx(0.5)
    assert fit({}) == {}
