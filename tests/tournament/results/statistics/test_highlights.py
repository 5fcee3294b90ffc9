"""Tests for the choice of highlights, and for upsets and circles."""

import random
from itertools import permutations

import pytest

from tests.tournament.results.statistics.simulated import match_of, pairing_of, round_robin
from tournament.results.statistics.highlights import choose_highlights
from tournament.results.statistics.upsets import find_surprises, winner_first

RANKS = {team: team for team in range(1, 9)}
BUSY = {"red": {"food_delivered": 20, "food_conceded": 18}}


def chosen(*pairings):
    return [(one.kind, one.match) for one in choose_highlights(pairings, RANKS)]


def won_by(first, second, match):
    return pairing_of(first, second, [match, match_of(3), match_of(3)])


def test_each_kind_gets_its_best_match():
    late, early = (match_of(8, story=(20, 1, move), **BUSY) for move in (980, 400))
    upset, close = match_of(9, **BUSY), match_of(2, story=(3, 4, 900), **BUSY)
    pairings = [won_by(1, 2, early), won_by(1, 3, late), won_by(8, 1, upset), won_by(2, 3, close)]
    assert chosen(*pairings) == [("comeback", late.pk), ("upset", upset.pk), ("close", close.pk)]


@pytest.mark.parametrize(
    "dull",
    [
        {"score": 1, "story": (0, 0, 999), "red": {"food_delivered": 1}},
        {"score": 1, "story": (2, 3, 100), **BUSY},
        {"score": 1, "story": (1, 3, 900), "red": {"food_delivered": 3, "food_conceded": 2}},
        {"score": 30, "story": (8, 1, 150), **BUSY},
        {"score": 0, "story": (0, 5, 0), **BUSY},
        {"score": 8, "story": (20, 1, 980), "faults": {"blue": "final"}, **BUSY},
        {"score": 8, "story": (20, 1, 980), "ruling": "blue", **BUSY},
    ],
)
def test_a_dull_match_a_forfeit_or_a_ruling_is_no_highlight(dull):
    assert chosen(won_by(1, 2, match_of(**dull))) == []


def test_one_pairing_is_shown_once_and_only_while_it_has_replays():
    pairing = won_by(8, 1, match_of(2, story=(20, 4, 980), **BUSY))
    assert [kind for kind, _ in chosen(pairing)] == ["comeback"]
    pairing.matches = [one._replace(has_replay=False) for one in pairing.matches]
    assert chosen(pairing) == []


def test_an_upset_needs_the_pairing_and_a_rank_that_is_not_due_to_errors():
    win = match_of(9, **BUSY)
    assert chosen(pairing_of(8, 1, [win, match_of(-3), match_of(-3)])) == []
    crashes = [match_of(-1, faults={"red": "crash"}) for _ in range(3)]
    assert chosen(won_by(8, 1, win), pairing_of(8, 2, crashes)) == []
    assert chosen(won_by(2, 1, win)) == []


def test_an_upset_in_which_nothing_happens_after_the_start_is_dull():
    assert chosen(won_by(8, 1, match_of(3, last_score=200, **BUSY))) == []


@pytest.mark.parametrize("seed", range(5))
def test_upsets_and_circles_equal_a_plain_count(seed):
    rng = random.Random(seed)
    pairings = round_robin(rng, 9, ["a", "b"], lambda *_: rng.choice([1, 0, -1]))
    wins = {pair for one in pairings if (pair := winner_first(one)) and 9 not in pair}
    circles = [
        three
        for three in permutations(RANKS, 3)
        if set(zip(three, (*three[1:], three[0]), strict=True)) <= wins
    ]
    found = find_surprises(pairings, RANKS)
    assert (found.decided, found.circles) == (len(wins), len(circles) // 3)
    assert found.upsets == sum(winner > loser for winner, loser in wins)
    assert found.top_upsets[0].gap == max(winner - loser for winner, loser in wins)
    assert found.top_circles
    assert all(tuple(three) in circles for three in found.top_circles)
