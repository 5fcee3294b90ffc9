"""Simulations for testing the ratings, with teams whose true strengths are known.

They cover a term of tournaments and a comparison of two submissions. The tests run small
simulations, and a benchmark runs full-size ones.
"""

from __future__ import annotations

import random
from itertools import combinations
from math import exp, hypot

from pacman_engine.trials.sprt import verdict_of
from tournament.results.ratings.bradley_terry import Z, inverse_variance_weights
from tournament.results.ratings.rank_ranges import ranges
from tournament.results.ratings.scale import fit_to_scale

BASELINES = {-1: -1.0, -2: 0.5}


def sample_outcomes(rng, difference, matches):
    """Return random [wins, draws, losses] for `matches` matches at the given strength difference.

    A third of the matches between equally strong teams are draws.
    """
    odds = exp(difference / 2)
    drawn = rng.choices(range(3), (odds, 1, 1 / odds), k=matches)
    return [drawn.count(end) for end in range(3)]


def round_robin(rng, field):
    return combinations(field, 2)


def groups(rng, field):
    """Return the pairings within groups of five. Teams from different groups never meet."""
    return (two for at in range(0, len(field), 5) for two in combinations(field[at : at + 5], 2))


def simulate_term(rng, teams, runs, pairs=round_robin, baselines=BASELINES):
    """Simulate a term, and return (results by pair, true strengths, the final entrants).

    Each day, a third of the teams submit a new version. Most new versions are better, and one in
    ten is broken.
    """
    true = {key: rng.gauss(0, 1) for key in range(teams)}
    skill, field, sums = [*true.values()], [*true], {}
    true |= baselines
    for run in range(runs):
        for team in rng.sample(range(teams), teams // 3 if run else 0):
            skill[team] += rng.gauss(0.1, 0.3)
            field[team] = len(true)
            true[field[team]] = skill[team] - (3 if rng.random() < 0.1 else 0)
        for one, other in (*pairs(rng, field), *((a, b) for a in field for b in baselines)):
            before = sums.get((one, other), (0, 0, 0))
            more = sample_outcomes(rng, true[one] - true[other], 3)
            sums[one, other] = [a + b for a, b in zip(before, more, strict=True)]
    return sums, true, field


def coverage(terms, teams, runs, pairs=round_robin, baselines=BASELINES):
    """Return how often the leaderboard's intervals contain the true values at the end of a
    simulated term.

    The result maps "strengths", "differences" and "places" (ranks) to a fraction between 0 and 1.
    """
    rng, covered = random.Random(1), {"strengths": [], "differences": [], "places": []}
    for _ in range(terms):
        sums, true, field = simulate_term(rng, teams, runs, pairs, baselines)
        scaled = fit_to_scale(sums, field, baselines, {})
        found = scaled.strengths
        fixed = inverse_variance_weights({key: found[key] for key in baselines or field})
        shift = sum(weight * (true[key] - found[key].mean) for key, weight in fixed.items())
        off = {key: found[key].mean + shift - true[key] for key in field}
        order = sorted(field, key=true.get, reverse=True)
        places = ranges({key: found[key] for key in field})
        for key, other in zip(field, rng.sample(field, teams), strict=True):
            error = found[key].error
            covered["strengths"].append(abs(off[key]) < Z * hypot(error, scaled.link))
            covered["places"].append(places[key][0] <= order.index(key) + 1 <= places[key][1])
            if key != other:
                apart = abs(off[key] - off[other])
                covered["differences"].append(apart < Z * hypot(error, found[other].error))
    return {what: sum(hits) / len(hits) for what, hits in covered.items()}


def simulate_comparison(rng, old, new):
    """Simulate a comparison of two versions, and return (verdict, number of matches played).

    `old` and `new` are each version's probabilities of a win, a draw and a loss.
    """
    counts = [0] * 5
    for pairs in range(1, 401):
        before, after = (rng.choices((2, 1, 0), chances)[0] for chances in (old, new))
        counts[2 + after - before] += 1
        if verdict := verdict_of(counts):
            return verdict, 2 * pairs
    return None, 800
