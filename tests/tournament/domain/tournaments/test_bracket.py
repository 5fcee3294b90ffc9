"""Tests of a knockout's rules, for every size and without a database."""

import random
from collections import Counter

import pytest

from tournament.domain.tournaments.bracket import (
    MAX_KNOCKOUT_TEAMS,
    NOBODY,
    DecidedBy,
    Played,
    build,
)
from tournament.domain.tournaments.formats import Schedule

SIZES = range(2, MAX_KNOCKOUT_TEAMS + 1)


def play(teams, winner_of, **options):
    """Return the complete bracket and its results. `winner_of` takes a job's two seeds."""
    results = {}
    while not (bracket := build(teams, results, **options)).is_complete:
        needed = [one.needs for one in bracket.pairings if one.needs]
        assert needed
        for key in needed:
            results[key] = Played(len(results) + 1, True, winner_of(key.first, key.second), {})
    return bracket, results


def test_the_seeds_finish_in_order_if_the_better_seed_always_wins():
    for teams in SIZES:
        bracket, results = play(teams, min, third_place=True)
        # Seeds 5 to 8 share fifth place, seeds 9 to 16 ninth, and so on.
        shared = {seed: 2 ** ((seed - 1).bit_length() - 1) + 1 for seed in range(5, teams + 1)}
        assert bracket.ranks() == {seed: shared.get(seed, seed) for seed in range(1, teams + 1)}
        assert bracket.final.teams == (1, 2)
        assert len(results) == Schedule("knockout", third_place=True).jobs(teams)
        byes = {one.winner for one in bracket.pairings if one.decided_by == DecidedBy.BYE}
        assert byes == set(range(1, 2 ** (teams - 1).bit_length() - teams + 1))


@pytest.mark.parametrize("third_place", [False, True])
def test_a_team_loses_at_most_once_before_the_match_for_third_place(third_place):
    for teams in SIZES:
        rng = random.Random(teams)
        removed = rng.sample(range(1, teams + 1), rng.choice([0, 0, 1, teams // 2]))
        bracket, results = play(
            teams,
            lambda *seeds, rng=rng: rng.choice([*seeds, None]),
            third_place=third_place,
            removed=removed,
        )
        main = [one for one in bracket.pairings if not one.is_third_place]
        losses = Counter(one.loser for one in main if one.loser)
        active = set(range(1, teams + 1)) - set(removed)
        assert losses == dict.fromkeys(active - {bracket.final.winner}, 1)
        assert all({*one.teams} != {1, 2} for one in main[:-1])
        assert {seed for key in results for seed in key[1:]} <= active
        ranks = bracket.ranks()
        assert ranks.keys() == active
        assert [seed for seed in ranks if ranks[seed] == 1] == [bracket.final.winner]
        assert all(
            sum(other < rank for other in ranks.values()) == rank - 1 for rank in ranks.values()
        )


def test_two_jobs_without_a_winner_leave_the_decision_to_the_seeds():
    bracket, results = play(2, lambda *seeds: None)
    assert (bracket.final.winner, bracket.final.decided_by, len(results)) == (1, "seed", 2)


def test_a_tie_break_decides_a_drawn_pairing():
    bracket, _ = play(2, lambda first, second: 2 if first == 2 else None)
    assert (bracket.final.winner, bracket.final.decided_by) == (2, "tie_break")


def test_without_a_match_for_third_place_two_teams_share_it():
    assert play(4, min)[0].ranks() == {1: 1, 2: 2, 3: 3, 4: 3}


def test_if_both_teams_are_removed_the_next_opponent_has_a_walkover():
    bracket, _ = play(4, max, removed=[1, 4], third_place=True)
    assert [one.winner for one in bracket.pairings] == [NOBODY, 3, 2, 3]
    assert bracket.ranks() == {3: 1, 2: 2}
