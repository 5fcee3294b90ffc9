"""Tests for the marks and explanations of single parts, without a database."""

import re
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from fractions import Fraction
from random import Random

import pytest

from tests.tournament.classroom.marks.facts import facts
from tests.tournament.classroom.marks.real_schemes import example
from tests.tournament.classroom.marks.schemes import parts_of
from tournament.classroom.course_files.reading import read_course_file
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.calculation import calculate
from tournament.classroom.marks.document import read_parts
from tournament.classroom.marks.scheme import Measure, Scheme, best_baseline
from tournament.classroom.marks.team_results import Stage, TeamResults, Verdict
from tournament.results.standings.points import Tally
from tournament.results.standings.scoring import Scoring

BASELINE, NAMES = 0, {0: "Baseline"}
WIN_RATE = {"measure": "matches", "baseline": BASELINE, "win": 1, "draw": 0}


def matches(won, lost, drawn=0):
    annulled = -(played := won + lost + drawn) % 3
    jobs = (played + annulled) // 3
    return Tally(jobs, matches_won=won, matches_lost=lost, matches_annulled=annulled)


def team(against=None, rank=1, teams=21, tally=None):
    return TeamResults(rank, teams, (Stage(tally or Tally(), against or {}),), baselines=[BASELINE])


def converted(**marks):
    return Grading(parts=[part | {"is_converted": True} for part in parts_of(**marks)]).scheme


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
    [
        (13, 20, 65, 3, "65%"),
        (131, 2500, 5.24, 3, "5.24%"),
        (4, 7, 57.14, 3, "57.14%"),
        (2, 3, 66.67, 3, "66.7%"),
        (2, 3, 66.7, 3, "66.7%"),
        (2, 3, 66.68, 0, "66.67%"),
        (2, 3, 67, 0, "66.7%"),
        (1, 3, 33.34, 0, "33.3%"),
        (1, 6, 16.67, 3, "16.7%"),
        (1249, 2499, 50, 0, "49.98%"),
    ],
)
def test_a_share_reaches_a_threshold_if_it_does_so_as_shown(won, played, threshold, value, shown):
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
    assert facts(found.details) == ("" if "lines" in part else "“Baseline”")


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
        scheme = converted(rank=most, points=most)
        for number in range(49):
            results = team(
                rank=number + 1, teams=49, tally=Tally(jobs=16, won=number // 3, drawn=number % 3)
            )
            shares = 1 - Decimal(number) / 48, Decimal(number) / 48
            released = [(most * one).quantize(Decimal("0.01"), ROUND_HALF_UP) for one in shares]
            assert [one.value for one in calculate(scheme, results, {})] == released


def test_new_marks_round_an_exact_half_up():
    stored = converted(points=3)
    new = Scheme(tuple(replace(part, is_converted=False) for part in stored.parts))
    results = team(tally=Tally(jobs=8, won=1, drawn=2))
    assert [str(calculate(one, results, {})[0].value) for one in (stored, new)] == ["0.62", "0.63"]


@pytest.mark.parametrize(
    ("won", "needed", "value", "details"),
    [
        (3, 50, 5, "3 6 “Baseline” 50% reaches 50% 1"),
        (3, 50.01, 0, "not 3 6 “Baseline” 50% short 50.01%"),
        (4, 66.67, 5, "4 6 “Baseline” 66.7% reaches 66.67% 1"),
        (4, 66.68, 0, "not 4 6 “Baseline” 66.67% short 66.68%"),
    ],
)
def test_a_win_rate_that_equals_the_condition_meets_it(won, needed, value, details):
    condition = {"baseline": BASELINE, "win_rate": needed}
    part = {"measure": "participation", "marks": 5, "condition": condition}
    found = marks_for(part, team({BASELINE: matches(won, 6 - won)}))
    assert (found.value, facts(found.details, "not reaches short")) == (value, details)
    assert (facts(found.summary), found.lacks_matches) == (f"{value} 5", False)


@pytest.mark.parametrize(
    ("record", "points"),
    [((6, 4), 3), ((599, 401), 1), ((401, 599), 1), ((4, 6), 0), ((0, 5, 5), 1)],
)
def test_an_opponent_is_beaten_or_wins_at_exactly_the_win_rate(record, points):
    part = {"measure": "opponents", "against": "all", "win_rate": 60, "lines": [[0, 0], [100, 3]]}
    assert marks_for(part, team({BASELINE: matches(*record)})).value == points


@pytest.mark.parametrize(
    ("part", "details"),
    [
        ({"against": "baselines"}, "3 0 0 3 matches early 3 1 9 9 100%"),
        ({"against": "teams"}, "1 2 6 12 matches early 3 void 3 1 5 36 13.9%"),
        ({"against": "all", "win": 1, "draw": 0}, "4 15 matches early 26.7%"),
        ({"baseline": BASELINE, "win": 2, "draw": 0}, "3 0 0 3 matches early 2 0 6 6 100%"),
        ({"baseline": BASELINE, "win": 1, "draw": 0.5}, "3 0 0 3 matches early 1 0.5 3 3 100%"),
        (
            {"measure": "opponents", "against": "all", "win_rate": 60},
            "1 1 2 5 early 1 void 3 60% matches 1 4 15 26.7%",
        ),
        ({"measure": "tournament-points"}, "4 15 early walkovers 26.7%"),
    ],
)
def test_a_share_counts_its_opponents_in_the_teams_best_stage(part, details):
    records = [matches(3, 0), matches(1, 0, 2), matches(0, 3), matches(0, 3), Tally(jobs=1, void=1)]
    early = Stage(Tally(5, won=1, drawn=1), dict(enumerate(records)), " early", " with walkovers")
    whole = Stage(Tally(99, won=9), dict.fromkeys(range(2), matches(9, 90)))
    results = replace(team(), stages=(whole, early))
    found = marks_for({"measure": "matches", "steps": [[1, 7]]} | part, results)
    assert facts(found.details, "matches early void walkovers possible") == f"{details} 1% 7 7.00"


@pytest.mark.parametrize(("ranked_by", "value"), [("pairings", 6), ("matches", 4), ("score", 6)])
def test_points_follow_the_standings_unless_those_go_by_score(ranked_by, value):
    results = team(tally=Tally(jobs=1, won=1, matches_won=2, matches_lost=1))
    part = {"measure": "tournament-points", "lines": [[0, 0], [100, 6]]}
    assert marks_for(part, replace(results, scoring=Scoring(ranked_by))).value == value


@pytest.mark.parametrize(
    ("shape", "rank", "details"),
    [
        ("steps", 1, "1 21 2 9 9.00"),
        ("steps", 3, "3 21 4 5 not 2 9 5.00"),
        ("lines", 3, "3 21 between 4 5 2 9 7.00"),
        ("lines", 4, "4 21 4 5 5.00"),
        ("lines", 5, "5 21 short 4 5 0.00"),
    ],
)
def test_a_rank_is_explained_by_the_rows_around_it(shape, rank, details):
    found = marks_for({"measure": "rank", shape: [[2, 9], [4, 5]]}, team(rank=rank))
    assert facts(found.details, "not between short") == details
    assert str(found.value) == details.split()[-1]


def test_a_table_may_have_only_the_last_rank():
    assert marks_for({"measure": "rank", "steps": [["last", 2]]}, team(teams=1)).value == 2


@pytest.mark.parametrize(
    ("verdicts", "confidence", "best", "each"),
    [
        ({1: 1, 2: 1, 3: 0, 4: 1}, None, "5 “B” A 11 B 12 C 13", "4 2 3 A 11 B 12 C 13"),
        ({1: 1, 3: 0}, 90, "2 “A” 90% A 11 C 13", "3 1 2 90% A 11 C 13"),
        ({1: 0}, None, "0 no A 11", "0 0 1 A 11"),
        ({}, None, "0 no", "0 0 0"),
    ],
)
def test_only_the_chosen_baselines_that_play_count(verdicts, confidence, best, each):
    ladder = best_baseline({3: Decimal(6), 1: Decimal(2), 2: Decimal(5)})
    parts = ladder, replace(ladder, measure=Measure.BASELINES_BEATEN)
    judged = {key: Verdict(bool(won), f"1{key}") for key, won in verdicts.items()}
    results, names = replace(team(), verdicts=judged), dict(enumerate("ABCD", 1))
    found = calculate(Scheme(parts, confidence=confidence), results, names)
    assert [facts(f"{one.value:.0f} {one.details}", "no A B C D") for one in found] == [best, each]
    assert not any("()" in one.details for one in found)


def test_stored_marks_keep_their_short_explanations():
    found = calculate(converted(rank=3, points=3), team(rank=2), {})
    assert [facts(one.details, "possible") for one in found] == ["2 21", "0 0 possible"]


@pytest.mark.parametrize(("is_exact", "values"), [(False, [8, 10, 5, 5]), (True, [4, 0, 0, 5])])
def test_two_thirds_reach_their_rounded_value_except_in_a_run_of_an_earlier_release(
    is_exact, values
):
    needs = {"baseline": BASELINE, "win_rate": 66.67}
    beaten = {"measure": "opponents", "win": 1, "draw": 1, "steps": [[100, 5]]} | needs
    parts = [
        WIN_RATE | {"steps": [[33.33, 4], [66.67, 8], [100, 10]]},
        WIN_RATE | {"lines": [[66.7, 10], [66.8, 100]]},
        {"measure": "participation", "marks": 5, "condition": needs},
        beaten,
    ]
    scheme = Scheme(read_parts(parts, int), is_exact=is_exact)
    found = calculate(scheme, team({BASELINE: matches(2, 1)}), NAMES)
    assert [one.value for one in found] == values
    assert ("beat 1," in found[-1].details) != is_exact
    lost = calculate(scheme, team({BASELINE: matches(1, 2)}), NAMES)[-1]
    assert lost.value == 5 * is_exact
