"""Tests for the marks and explanations of single parts, without a database."""

import re
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from fractions import Fraction
from random import Random

import pytest

from tests.tournament.classroom.marks.real_schemes import example
from tournament.classroom.course_files.reading import read_course_file
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.calculation import calculate
from tournament.classroom.marks.document import read_parts
from tournament.classroom.marks.scheme import Scheme
from tournament.classroom.marks.team_results import Stage, TeamResults
from tournament.results.standings.points import Tally

BASELINE, NAMES = 0, {0: "Baseline"}
WIN_RATE = {"measure": "matches", "baseline": BASELINE, "win": 1, "draw": 0}


def matches(won, lost, drawn=0):
    annulled = -(played := won + lost + drawn) % 3
    jobs = (played + annulled) // 3
    return Tally(jobs, matches_won=won, matches_lost=lost, matches_annulled=annulled)


def team(against=None, rank=1, teams=21, tally=None):
    return TeamResults(rank, teams, (Stage(tally or Tally(), against or {}),), baselines=[BASELINE])


def marks_for(part, results):
    (found,) = calculate(Scheme(read_parts([part], int)), results, NAMES)
    return found


@pytest.mark.parametrize(("wins", "value"), [(28, "31.67"), (27, "0.00")])
def test_clear_wins_in_49_matches(wins, value):
    records = [matches(28, 21)] * 11 + [matches(27, 22)] * 4 + [matches(21, 28)] * 5
    against = dict(enumerate([matches(wins, 49 - wins), *records]))
    scheme = read_course_file(example("clear-wins")).marks.scheme
    (found,) = calculate(scheme, team(against), NAMES)
    assert str(found.value) == value
    assert f"{wins} wins in 49 matches" in found.details


@pytest.mark.parametrize(
    ("won", "played", "threshold", "value", "shown"),
    [(13, 20, 65, 3, "65%"), (4, 7, 57.14, 3, "57.14%"), (2, 3, 66.67, 0, "66.667%")],
)
def test_a_share_is_compared_exactly_and_shown_on_its_side_of_the_threshold(
    won, played, threshold, value, shown
):
    results = team({BASELINE: matches(won, played - won)})
    found = marks_for(WIN_RATE | {"steps": [[threshold, 3]]}, results)
    assert (found.value, f"({shown})" in found.details) == (value, True)


@pytest.mark.parametrize(
    ("rank", "teams", "value"),
    [(1, 1, 10), (3, 3, 7), (4, 4, 5.5), (7, 9, 2), (9, 9, 0), (5, 5, 4)],
)
def test_the_last_rank_depends_on_the_number_of_teams(rank, teams, value):
    part = {"measure": "rank", "lines": [["last", 0], [5, 4], [1, 10]]}
    assert marks_for(part, team(rank=rank, teams=teams)).value == value


@pytest.mark.parametrize(
    "part",
    [
        WIN_RATE | {"steps": [[0, 5]]},
        {"measure": "tournament-points", "lines": [[0, 5], [100, 9]]},
        {"measure": "participation", "marks": 5, "condition": {"baseline": 0, "win_rate": 1}},
    ],
)
def test_a_team_without_matches_gets_nothing_and_is_told_why(part):
    found = marks_for(part, team())
    assert (found.value, found.lacks_matches, "no match" in found.details) == (0, True, True)


@pytest.mark.parametrize(
    "counting", [{"measure": "matches"}, {"measure": "opponents", "win_rate": 51}]
)
def test_void_pairings_give_no_points(counting):
    part = counting | {"against": "teams", "lines": [[0, 0], [100, 6]]}
    against = {1: Tally(jobs=1, void=1), 2: matches(0, 0, drawn=3), BASELINE: matches(3, 0)}
    assert marks_for(part, team(against)).value == 1


def test_every_explanation_has_the_numbers_that_give_its_marks():
    rng = Random(76)
    between = re.compile(
        r"([\d.]+) of ([\d.]+) points .* between ([\d.]+)% \(([\d.]+) marks?\) and ([\d.]+)%"
        r" \(([\d.]+) marks?\): ([\d.]+)\.$"
    )
    checked = 0
    for _ in range(300):
        columns = (sorted(rng.sample(range(100, top), 4)) for top in (10_000, 2_000))
        lines = [[at / 100, marks / 100] for at, marks in zip(*columns, strict=True)]
        part = {"measure": "matches", "against": "all", "win": 2, "draw": 0.5, "lines": lines}
        found = marks_for(part, team({1: matches(*(rng.randint(1, 20) for _ in range(3)))}))
        if read := between.search(found.details):
            points, possible, low, least, high, most, shown = map(Fraction, read.groups())
            by_hand = least + (100 * points / possible - low) / (high - low) * (most - least)
            assert abs(by_hand - shown) <= Fraction(1, 200)
            assert shown == found.value
            checked += 1
    assert checked > 150


def test_stored_marks_keep_the_rounding_of_their_release():
    for most in (3, 6, 15):
        scheme = Grading(for_place=most, for_points=most).scheme
        for number in range(49):
            results = team(
                rank=number + 1, teams=49, tally=Tally(jobs=16, won=number // 3, drawn=number % 3)
            )
            shares = 1 - Decimal(number) / 48, Decimal(number) / 48
            released = [(most * one).quantize(Decimal("0.01"), ROUND_HALF_UP) for one in shares]
            assert [one.value for one in calculate(scheme, results, {})] == released


def test_new_marks_round_an_exact_half_up():
    stored = Grading(for_points=3).scheme
    new = Scheme(tuple(replace(part, is_stored=False) for part in stored.parts))
    results = team(tally=Tally(jobs=8, won=1, drawn=2))
    assert [str(calculate(one, results, {})[0].value) for one in (stored, new)] == ["0.62", "0.63"]
