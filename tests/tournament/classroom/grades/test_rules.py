"""Tests of the rules that decide a grade, without a database."""

from decimal import Decimal

import pytest

from tournament.classroom.grades.explanations import Explanation
from tournament.classroom.grades.rules import (
    Decision,
    Mark,
    Overrides,
    Rule,
    best_runs,
    decide,
    late_penalty,
)

ANN, BEN, OWLS, LARKS = 1, 2, 11, 12
MOST = Decimal(100)


def mark(value, most=100, **fields):
    defaults = {"result": Decimal(value), "team": OWLS, "sanctions": {}}
    return Mark(Decimal(value), Decimal(most), **defaults | fields)


def rule(kind, value=0, **fields):
    return Rule(kind, Decimal(value), **fields)


def decision(old, now, own=None, most=MOST, **overrides):
    released, calculated, people = ({ANN: one} if one else {} for one in (old, now, own))
    return decide(released, calculated, Overrides(people, **overrides), most)[ANN]


def values(decisions):
    return {person: one.new and one.new.value for person, one in decisions.items()}


@pytest.mark.parametrize(
    ("days", "cap", "percent", "marks"),
    [(1, None, 15, "1.13"), (3, None, 45, "3.38"), (2, 31, 30, "2.25"), (3, 31, 31, "2.33")],
)
def test_each_late_day_costs_a_share_of_the_maximum_up_to_the_cap(days, cap, percent, marks):
    assert late_penalty(Decimal("7.5"), days, Decimal(15), cap) == (percent, Decimal(marks))


@pytest.mark.parametrize(
    ("count", "average", "runs"),
    [(1, "10", "c"), (2, "10", "cd"), (3, "6.67", "bcd"), (4, "5", "abcd"), (5, "5", "abcd")],
)
def test_the_best_runs_are_averaged_and_a_missed_run_counts_last(count, average, runs):
    played = {"b": Decimal(0), "c": Decimal(10), "d": Decimal(10)}
    assert best_runs("abcd", played, count) == (Decimal(average), set(runs))


@pytest.mark.parametrize(
    ("result", "override", "value"),
    [
        (60, rule("set", 20), 20),
        (60, rule("set", 20, maximum=Decimal(40)), 50),
        (60, rule("adjust", -15), 45),
        (60, rule("adjust", -61), 0),
        (60, rule("adjust", 41), 100),
        (60, rule("adjust", 41, is_extra_credit=True), 101),
        (105, rule("adjust", 1), 105),
        (105, rule("adjust", -1), 104),
        (None, rule("adjust", 5), 5),
        (60, rule("excuse", 5), 0),
    ],
)
def test_an_override_changes_the_grade_but_not_the_result(result, override, value):
    new = decision(None, result and mark(result), override).new
    assert (new.value, new.most, new.result, new.overrides) == (value, 100, result, (override,))
    assert (new.is_excused, new.sanctions) == (override.kind == "excuse", {})


def test_a_students_override_applies_after_the_teams():
    assert decision(None, mark(9), rule("adjust", 5), teams={OWLS: rule("set", 50)}).new.value == 55
    assert not decision(None, mark(9), rule("set", 5), teams={OWLS: rule("excuse")}).new.is_excused


@pytest.mark.parametrize(
    ("is_series", "bens_team", "expected"),
    [(False, OWLS, {BEN: 50}), (False, LARKS, {ANN: 50, BEN: 9}), (True, OWLS, {ANN: 50, BEN: 9})],
)
def test_a_teams_override_follows_its_participants_except_in_a_series(
    is_series, bens_team, expected
):
    overrides = Overrides({}, {OWLS: rule("set", 50)}, {ANN: OWLS}, is_series)
    assert values(decide({}, {BEN: mark(9, team=bens_team)}, overrides, MOST)) == expected


def test_students_with_the_same_marks_share_a_decision_unless_one_has_an_override():
    low, high = mark(10), mark(20)
    calculated = dict.fromkeys(range(1, 6), low) | {6: high}
    overrides = Overrides({3: rule("set", 3)}, {OWLS: rule("set", 4)}, {4: OWLS}, is_series=True)
    found = decide({5: high}, calculated, overrides, MOST)
    assert values(found) == {1: 10, 2: 10, 3: 3, 4: 4, 5: 20, 6: 20}
    assert found[1] is found[2]


@pytest.mark.parametrize(
    ("old", "now", "value", "is_kept"),
    [
        (mark(60), mark("59.99"), 60, True),
        (mark(60), mark(60), 60, False),
        (mark(60), mark(61), 61, False),
        (mark(0), None, 0, True),
        (mark(60, is_provisional=True), mark(59), 59, False),
        (mark(30, most=50), mark(30), 60, True),
        (mark(30, most=50), mark(60), 60, False),
        (mark(3, most=0), mark(2), 3, True),
        (mark(90, result=Decimal(60)), mark(50), 60, True),
        (mark(90, result=None), mark(0), 0, False),
        (mark(0, result=Decimal(60), is_excused=True), mark(50), 60, True),
    ],
)
def test_only_a_higher_final_result_is_kept(old, now, value, is_kept):
    found = decision(old, now)
    assert (found.new.value, found.new.most, found.new.is_excused) == (value, 100, False)
    assert (found.old, found.recalculated, found.is_kept) == (old, now, is_kept)
    assert (found.new is found.recalculated) != is_kept


def test_a_grade_from_an_override_goes_with_the_override():
    assert decision(mark(90, result=None), None).new is None


@pytest.mark.parametrize("override", [rule("set", 70), rule("excuse")])
@pytest.mark.parametrize(("old", "now"), [(mark(60), mark(50)), (mark(0), None)])
def test_a_result_stays_protected_beneath_an_override(override, old, now):
    found = decision(old, now, override)
    assert (found.new.value, found.new.result, found.is_kept) == (override.value, old.result, False)


def test_a_student_who_moves_keeps_the_earlier_teams_override_if_that_gives_more():
    found = decision(mark(60), mark(60, team=LARKS), teams={OWLS: rule("adjust", 5)})
    assert (found.new.value, found.new.team, found.recalculated.value) == (65, OWLS, 60)


@pytest.mark.parametrize(
    ("before", "after", "value"),
    [
        ({}, {"late-1": 0.5}, 40),
        ({"late-1": 10}, {"late-1": 10.01}, 40),
        ({"late-1": 10}, {"late-1": 10}, 60),
        ({"late-1": 10}, {"late-1": 5}, 60),
        ({"late-1": 10}, {"late-1": 10, "late-2": 10}, 40),
        ({"late-1": 10}, {"disqualified-1": 100}, 40),
        ({"late-1": 10}, None, 60),
    ],
)
def test_a_new_or_higher_sanction_lowers_a_final_grade(before, after, value):
    assert decision(mark(60, sanctions=before), mark(40, sanctions=after)).new.value == value


@pytest.mark.parametrize("sanction", ["late-1", "disqualified-1"])
@pytest.mark.parametrize(
    ("stored", "known"),
    [
        ("Late penalty: 10 marks deducted.", "late-1"),
        ("The team was disqualified.", "disqualified-1"),
        ("Rank: 60 of 100 marks.", None),
    ],
)
def test_the_sanctions_of_an_early_release_are_read_from_its_explanation(stored, known, sanction):
    old = mark(60, sanctions=None, explanation=Explanation(stored))
    assert decision(old, mark(40, sanctions={sanction: 10})).is_kept == (sanction == known)


@pytest.mark.parametrize(
    ("old", "new", "changes", "is_lowered"),
    [
        (None, None, False, False),
        (None, mark(0), True, False),
        (mark(0), None, True, True),
        (mark(60), mark(60, team=LARKS), False, False),
        (mark(60), mark("59.99"), True, True),
        (mark(60), mark(30, most=50), True, False),
        (mark(30, most=50), mark(30), True, True),
        (mark(60), mark(0, is_excused=True), True, False),
        (mark(0, is_excused=True), mark(0), True, False),
        (mark(0, is_excused=True), mark(0, most=50, is_excused=True), False, False),
    ],
)
def test_a_grade_is_out_of_date_exactly_when_it_reads_differently(old, new, changes, is_lowered):
    found = Decision(old, new, new)
    assert (found.changes_value, found.is_lowered) == (changes, is_lowered)
    assert (str(old) != str(new)) == changes


@pytest.mark.parametrize("is_provisional", [True, False])
@pytest.mark.parametrize("now", [{}, {ANN: mark(20)}, {ANN: mark(190, most=200, team=LARKS)}])
def test_a_student_who_has_left_keeps_the_released_grade(now, is_provisional):
    old = mark(80, is_provisional=is_provisional)
    released, calculated = {ANN: old, BEN: old}, now | {BEN: mark(90)}
    found = decide(released, calculated, Overrides(), MOST, left={ANN})
    assert found[ANN] == (old, old, old)
    assert found[BEN].new.value == 90


def test_only_an_override_changes_the_grade_of_a_student_who_has_left():
    before, after = Explanation.line("Result"), Explanation.line("Result and override")
    old = mark(85, result=Decimal(80), explanation=after, result_explanation=before)
    overrides = Overrides(teams={OWLS: rule("adjust", 10), LARKS: rule("set", 1)})
    found = decide({ANN: old}, {ANN: mark(20, team=LARKS)}, overrides, MOST, left={ANN})[ANN]
    assert (found.new.value, found.new.explanation, found.is_kept) == (90, before, False)
    assert found.new.result_explanation is None
    own = Overrides({ANN: rule("set", 7)})
    assert values(decide({ANN: old}, {}, own, MOST, left={ANN})) == {ANN: 7}


def test_a_student_who_left_before_any_release_has_the_calculated_grade():
    assert values(decide({}, {ANN: mark(20)}, Overrides(), MOST, left={ANN})) == {ANN: 20}
