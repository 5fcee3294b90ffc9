"""Tests for the arithmetic of relative weights."""

import random
from decimal import Decimal

from tests.tournament.classroom.marks.facts import facts
from tournament.classroom.grades.gradebook.totals import Weighting, fraction, share_of, total_of
from tournament.classroom.grades.gradebook.weights import default_weight
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.marks.text import rounded


def columns(*weights):
    return [
        Grading(pk=pk, name=f"C{pk}", weight=weight and Decimal(weight))
        for pk, weight in enumerate(weights, 1)
    ]


def total(weights, values, most=20):
    gradings = columns(*weights)
    grades = {
        pk: Grade(value=Decimal(0 if one == "EX" else one), most=most, is_excused=one == "EX")
        for pk, one in enumerate(values, 1)
    }
    return total_of(grades, gradings, gradings[: len(values)], gradings[len(values) :])


def test_a_share_is_the_weight_divided_by_the_sum():
    gradings = columns(1, 2, None)
    shares = [share_of(one, gradings) for one in gradings]
    assert shares == [Decimal("33.33"), Decimal("66.67"), None]


def test_full_marks_in_equal_parts_give_exactly_100():
    for count in range(1, 14):
        found = total([1] * count, [20] * count)
        assert (found.value, found.most) == (100, 100)


def test_equal_parts_count_equally():
    orders = ([20, 0, 0], [0, 20, 0], [0, 0, 20])
    assert {total([1, 1, 1], values).value for values in orders} == {Decimal("33.33")}


def test_percentages_round_each_part_and_proportional_weights_agree():
    values = ["0.01", "0.01"]  # each adds 0.025
    assert total([50, 50], values).value == total([1, 1], values).value == Decimal("0.06")


def test_the_parts_add_up_to_the_exact_total():
    draw = random.Random(1)
    for _ in range(200):
        weights, values = [draw.randint(1, 9) for _ in range(6)], draw.choices(range(21), k=6)
        weights.append(61 - sum(weights))
        found = total(weights, values)
        exact = [Decimal(5 * w * v) / 61 for w, v in zip(weights, values, strict=False)]
        assert found.value == rounded(sum(exact))
        for part, points in zip(found.parts, exact, strict=True):
            assert abs(part.points - points) < Decimal("0.01")


def test_an_excuse_rescales_the_other_weights():
    found = total([50, 30, 20], ["EX", 10, 20])
    assert (found.value, found.most) == (70, 100)
    assert "(C2, 60%): 10 of 20 adds 30" in found.explanation()
    assert "Excused (C1)" in found.explanation()
    assert total([50, 30, 20], ["EX", 10]).most == 60


def test_a_student_who_is_excused_from_everything_has_no_total():
    assert not total([1, 1], ["EX", "EX"]).is_complete


def test_an_excused_column_is_never_pending():
    gradings = columns(1, 1, 2)
    grades = {1: Grade(value=Decimal(10), most=20), 2: Grade(value=0, most=20, is_excused=True)}
    found = total_of(grades, gradings, gradings[:1], gradings[1:])
    assert [(part.grading.name, part.share) for part in found.pending] == [("C3", Decimal("66.67"))]
    assert found.excused == [gradings[1]]


def test_a_new_column_gets_no_weight_once_another_has_left_the_total(course):
    course.gradings.create(name="Counts", weight=1)
    assert default_weight(course) == 1
    course.gradings.create(name="Left out", weight=None)
    assert default_weight(course) is None


def test_a_total_names_the_grades_that_are_provisional_missing_or_pending():
    gradings = columns(1, 2, 3, 4, None)
    grades = {pk: Grade(value=Decimal(5), most=20, is_provisional=pk == 2) for pk in (1, 2, 5)}
    found = total_of(grades, gradings, [*gradings[:3], gradings[4]], gradings[3:])
    assert (found.provisional, found.missing) == ([gradings[1]], [gradings[2]])
    assert (found.is_complete, total([1, 1], [0]).is_complete) == (False, True)
    assert [facts(line, "provisional") for line in found.explanation().splitlines()] == [
        "7.5 60",
        "1 10% 5 20 2.5",
        "2 20% 5 20 5 provisional",
        "3 30% 0",
        "4 40%",
    ]
    assert Weighting(gradings[:3], Decimal(10)).value(grades) == found.value


def test_a_column_without_marks_adds_nothing():
    assert str(total([1], [5], most=0).value) == "0.00"
    assert [fraction(Grade(value=Decimal(5), most=most)) for most in (0, 20)] == [0, 0.25]


def test_a_student_without_grades_has_no_points():
    for gradings in (columns(1, 1), columns(1, 1, 1)):
        assert str(Weighting(gradings, Decimal(len(gradings))).value({})) == "0.00"
