"""Tests for marking schemes and their parts, without a database."""

from dataclasses import replace
from decimal import Decimal
from fractions import Fraction

import pytest

from tournament.classroom.marks.scheme import (
    LAST,
    Against,
    Condition,
    Measure,
    Part,
    Row,
    Scheme,
    best_baseline,
    in_proportion,
    table,
)


def rows(*pairs):
    return tuple(Row(Decimal(at), Decimal(marks)) for at, marks in pairs)


def needing(baseline, part):
    return replace(part, condition=Condition(baseline, Decimal(50)))


RANK = Part(Measure.RANK, rows((1, 10), (5, 4)))
WINS = Part(Measure.MATCHES, rows((50, 2), (75, 3)), baselines=(7,))
LADDER = Part(Measure.BASELINES, rows((1, 2), (2, 4), (3, 6)), baselines=(8, 9, 7))


@pytest.mark.parametrize(
    ("percent", "threshold", "when_rounded", "when_exact"),
    [
        ("50", "50", True, True),
        ("49.5", "50", False, False),
        ("49.999", "50.00", False, False),
        ("66.5", "67", False, False),
        ("200/3", "66.67", True, False),
        ("200/3", "66.7", True, False),
        ("200/3", "66.70", True, False),
        ("200/3", "66.68", False, False),
        ("5.24", "5.24", True, True),
        ("12.45", "12.5", True, False),
        ("12.449", "12.5", False, False),
    ],
)
def test_a_share_is_rounded_to_the_decimals_of_its_threshold_unless_the_scheme_is_exact(
    percent, threshold, when_rounded, when_exact
):
    given = Fraction(percent), Decimal(threshold)
    assert Scheme().reaches(*given) == when_rounded
    assert Scheme(is_exact=True).reaches(*given) == when_exact


def test_the_maximum_is_the_sum_of_the_parts_without_extra_credit_unless_it_is_set():
    parts = RANK, WINS, replace(LADDER, is_extra_credit=True), Part(Measure.POINTS)
    assert (Scheme(parts).most, Scheme(parts, Decimal(20)).most) == (13, 20)
    assert isinstance(Scheme().most, Decimal)


def test_a_scheme_finds_its_first_part_with_a_measure():
    scheme = Scheme((RANK, WINS, needing(1, WINS)))
    assert (scheme.part(Measure.MATCHES), scheme.part(Measure.POINTS)) == (WINS, None)


def test_a_scheme_names_each_baseline_of_its_parts_and_conditions_once():
    assert Scheme((needing(3, WINS), RANK, LADDER)).named_baselines == [7, 3, 8, 9]


def test_the_baselines_to_beat_are_in_the_order_of_their_marks():
    assert best_baseline({7: Decimal(6), 8: Decimal(2), 9: Decimal(4)}) == LADDER
    assert LADDER.baseline_marks == {8: 2, 9: 4, 7: 6}


def test_a_baseline_without_a_row_is_never_dropped_silently():
    with pytest.raises(ValueError, match="zip"):
        _ = replace(LADDER, rows=LADDER.rows[:2]).baseline_marks


@pytest.mark.parametrize(
    ("part", "expected"),
    [
        (RANK, RANK),
        (needing(8, WINS), needing(18, replace(WINS, baselines=(17,)))),
        (LADDER, replace(LADDER, rows=rows((1, 2), (2, 6)), baselines=(18, 17))),
        (replace(WINS, baselines=(9,)), None),
        (needing(9, RANK), None),
    ],
)
def test_a_part_follows_its_baselines_to_new_ids_unless_it_needs_a_missing_one(part, expected):
    assert part.with_baselines({7: 17, 8: 18}) == expected


@pytest.mark.parametrize(
    ("measure", "pairs", "has_lines"),
    [
        (Measure.PARTICIPATION, [(LAST, 6)], False),
        (Measure.RANK, [(1, 6), (LAST, 0)], True),
        (Measure.POINTS, [(0, 0), (100, 6)], True),
    ],
)
def test_marks_in_proportion_rise_from_the_worst_result_to_the_best(measure, pairs, has_lines):
    part = in_proportion(measure, Decimal(6))
    assert (part, part.is_proportional) == (Part(measure, rows(*pairs), has_lines), has_lines)


def test_steps_and_other_lines_are_not_proportional():
    steps = replace(in_proportion(Measure.RANK, Decimal(6)), has_lines=False)
    assert not steps.is_proportional
    assert not replace(RANK, has_lines=True).is_proportional


@pytest.mark.parametrize(
    ("measure", "given", "expected"),
    [
        (Measure.RANK, [1, 2, 3], [1, 2, 3]),
        (Measure.RANK, [3, 2, 1], [1, 2, 3]),
        (Measure.RANK, [3, 1, 2], [3, 1, 2]),
        (Measure.BASELINES, [3, 2, 1], [3, 2, 1]),
    ],
)
def test_only_a_table_with_falling_thresholds_is_turned_round(measure, given, expected):
    assert [row.at for row in table(measure, rows(*((at, 1) for at in given)))] == expected


def test_the_order_of_the_parts_does_not_matter_but_their_number_does():
    scheme = Scheme((RANK, WINS))
    assert scheme.has_parts_of(Scheme((WINS, RANK), maximum=Decimal(20)))
    assert not scheme.has_parts_of(Scheme((RANK, WINS, WINS)))


def test_scaling_changes_the_marks_of_every_row_and_of_extra_credit():
    bonus = replace(WINS, is_extra_credit=True, is_converted=True)
    scaled = Scheme((bonus, RANK), maximum=Decimal(30)).scaled_to(Decimal(25))
    assert scaled.parts == (
        replace(bonus, rows=rows((50, 5), (75, "7.5"))),
        replace(RANK, rows=rows((1, 25), (5, 10))),
    )
    assert (scaled.maximum, scaled.parts[0].is_converted) == (30, False)


def test_scaled_parts_add_up_exactly():
    bonus = replace(RANK, is_extra_credit=True)
    scaled = Scheme((bonus, WINS, WINS, LADDER, WINS, WINS)).scaled_to(Decimal(10))
    assert " ".join(str(part.most) for part in scaled.parts) == "5.56 1.67 1.67 3.32 1.67 1.67"


@pytest.mark.parametrize(
    ("part", "playing", "needs", "lacks"),
    [
        (RANK, set(), [], []),
        (needing(8, RANK), {7}, [(8,)], [(8,)]),
        (WINS, {7}, [(7,)], []),
        (needing(9, WINS), {8}, [(7,), (9,)], [(7,), (9,)]),
        (replace(WINS, baselines=()), {8}, [()], []),
        (replace(WINS, baselines=()), set(), [()], [()]),
        (replace(WINS, baselines=(), against=Against.ALL), set(), [], []),
        (LADDER, {9}, [(8, 9, 7)], [(8,), (7,)]),
        (replace(LADDER, measure=Measure.BASELINES_BEATEN), {9}, [(8, 9, 7)], []),
    ],
)
def test_the_baselines_without_which_marks_are_out_of_reach(part, playing, needs, lacks):
    assert (part.needs, part.lacks(playing)) == (needs, lacks)
    assert Scheme((RANK, part)).lacks(playing) == set(lacks)
