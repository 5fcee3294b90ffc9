"""Tests for the steps between two grades, without a database."""

from decimal import Decimal
from random import Random

import pytest

from tournament.classroom.grades.basis import Basis, RunFacts
from tournament.classroom.grades.comparison.steps import UNKNOWN, Step, steps_between
from tournament.classroom.grades.rules import ADJUST, EXCUSE, SET, Mark, Rule, with_overrides
from tournament.web.release.reasons import MAX_STEPS, shortened

MINUS = "\N{MINUS SIGN}"
OUT = "disqualified"
USUAL = {"entry": 1, "state": "active", "version": 1, "rank": 1, "results": "r", "marks": "m"}


def run(earned, penalty=0, most=100, **facts):
    return RunFacts(Decimal(earned), Decimal(penalty), Decimal(most), **USUAL | facts)


def grade(*runs, best=3, most=100, override=None, is_series=True):
    """The runs are on the first days of March. None is a run that is not graded."""
    dated = {
        day: facts._replace(day=f"2027-03-{day:02}" * is_series)
        for day, facts in enumerate(runs, 1)
        if facts is not None
    }
    basis, most = Basis(dated, best), Decimal(most)
    mark = Mark(basis.result(most), most, basis.result(most), entry=1, basis=basis.dumps())
    rules = [Rule(override[0], Decimal(override[1]), Decimal(100))] if override else []
    return with_overrides(mark, tuple(rules))


def shown(old, new):
    return [(step.text, step.shown) for step in steps_between(old, new)]


def test_a_fall_after_a_good_week_lists_the_regraded_run_too():
    assert shown(grade(run(93)), grade(run(73, marks="new"), run(95, marks="new"))) == [
        ("1 Mar 93 → 73 (regraded with other marks)", f"{MINUS}20"),
        ("2 Mar new, 95", "+11"),
    ]


def test_a_late_penalty_is_blamed_for_its_own_share_only():
    old, new = grade(run(93), is_series=False), grade(run(75, 5, version=2), is_series=False)
    text = f"Result 93 → 70 (v2 replaced v1: {MINUS}18; late penalty: {MINUS}5)"
    assert shown(old, new) == [(text, f"{MINUS}23")]


@pytest.mark.parametrize(
    ("before", "after", "why"),
    [
        (run(50), run(50, 10), "50 → 40 (late penalty)"),
        (run(50), run(40, results="other"), "(results changed)"),
        (run(50), run(40, rank=2), "(2nd instead of 1st)"),
        (run(50), run(40), "(other results changed)"),
        (run(50, pairings=3), run(40, pairings=2, results="other"), "(1 pairing annulled)"),
        (run(5, pairings=2), run(4, pairings=4, results="other"), "(2 pairings added or restored)"),
        (run(50, pairings=3), run(40, pairings=3, results="other"), "(results changed)"),
        (run(50), run(40, pairings=3, results="other"), "(results changed)"),
        (run(50, pairings=3), run(40, results="other"), "(results changed)"),
        (run(50), run(50, most=200, marks="new"), "50 → 25 (same marks, new maximum)"),
        (run(50), run(60, most=200, marks="new"), "(regraded with other marks)"),
        (run(50), run(50, 10, marks="new"), "(late penalty)"),
        (run(50, removed=""), run(40, removed=OUT, results="other"), "(1 other team disqualified)"),
        (run(50, removed=f"{OUT} {OUT}"), run(40, removed=""), "(2 other teams reinstated)"),
        (run(50, removed=OUT), run(40, removed=f"{OUT} withdrawn"), "(1 other team withdrawn)"),
        (run(50, removed=OUT), run(40, removed=OUT, results="other"), "(results changed)"),
        (run(50), run(40, removed=OUT, results="other"), "(results changed)"),
        (run(50, removed=OUT), run(40, results="other"), "(results changed)"),
        (
            run(50, removed=""),
            run(40, removed=OUT, version=2),
            "(v2 replaced v1, and 1 other team disqualified)",
        ),
        (
            run(50),
            run(40, marks="new", rank=2),
            "(regraded with other marks, and 2nd instead of 1st)",
        ),
        (run(50), run(40, entry=2), "(graded with another team)"),
        (run(50), run(0, state="disqualified"), "(team disqualified)"),
        (run(0, state="disqualified"), run(50), "(team reinstated)"),
        (run(50), RunFacts(), "50 → missed (withdrawn, or no longer a participant)"),
        (RunFacts(), run(50), "missed → 50 (now took part)"),
    ],
)
def test_a_changed_run_says_why(before, after, why):
    ((text, _),) = shown(grade(before), grade(after))
    assert text.endswith(why)


@pytest.mark.parametrize(
    ("new", "text", "effect"),
    [
        (RunFacts(), "2 Mar new, missed", "no effect"),
        (run(70, 10), f"2 Mar new, 60 (late penalty: {MINUS}10)", "+10"),
        (run(20, most=50, marks="new"), "2 Mar new, 40", "no effect"),
        (run(10, version=3, replaced=1), "2 Mar new, 10 (v3 replaced v1)", "no effect"),
        (run(0, state="disqualified"), "2 Mar new, 0 (team disqualified)", "no effect"),
    ],
)
def test_a_new_run_is_listed_even_if_it_does_not_count(new, text, effect):
    assert shown(grade(run(50), best=1), grade(run(50), new, best=1)) == [(text, effect)]


def test_rules_of_the_column_are_steps_of_their_own():
    old = grade(run(90), run(60), run(30), override=(ADJUST, 5))
    assert shown(old, grade(None, run(60), run(30), best=1, most=200)) == [
        ("Maximum 100 → 200", "+65"),
        ("1 Mar is no longer graded", f"{MINUS}30"),
        ("Best 1 run instead of 3", "+30"),
        ("Override removed", f"{MINUS}10"),
    ]


@pytest.mark.parametrize(
    ("before", "after", "earned", "text"),
    [
        (None, (SET, 70), 50, "Override added"),
        ((SET, 60), (SET, 70), 50, "Override changed"),
        ((SET, 60), (SET, 60), 40, "Effect of an override"),
        (None, (EXCUSE, 0), 50, "Excused"),
        ((EXCUSE, 0), None, 50, "No longer excused"),
    ],
)
def test_overrides_come_last(before, after, earned, text):
    old, new = grade(run(50), override=before), grade(run(earned), override=after)
    assert steps_between(old, new)[-1].text == text
    assert steps_between(new, new) == []


def test_a_grade_of_an_earlier_release_is_explained_as_far_as_its_numbers_go():
    old = grade(run(90), run(70, 10, entry=7))._replace(basis="", runs=[2, 1])
    new = grade(run(80), run(70, entry=7), run(60))
    assert shown(old, new) == [(UNKNOWN, f"{MINUS}5")]
    old = old._replace(run_marks={"1": "90", "2": "60"}, sanctions={"late-7": 10.0})
    assert shown(old, new) == [
        (f"1 Mar 90 → 80 ({UNKNOWN.lower()})", f"{MINUS}5"),
        ("2 Mar 60 → 70 (late penalty)", "+5"),
        ("3 Mar new, 60", f"{MINUS}5"),
    ]
    texts = [text for text, _ in shown(old, grade(None, run(70, 10, entry=7), best=1))]
    assert texts == ["Number of runs that count changed", "An earlier run is no longer graded"]
    single = grade(run(90), is_series=False)._replace(basis="")
    assert shown(single, grade(run(90, 10), is_series=False)) == [
        ("Result 90 → 80 (late penalty)", f"{MINUS}10")
    ]


def test_a_changed_run_that_does_not_count_has_no_effect():
    old, new = grade(run(90), run(50), best=1), grade(run(90), run(60), best=1)
    assert [step.shown for step in steps_between(old, new)] == ["no effect"]


def test_a_small_rise_has_a_plus_sign_and_an_excuse_has_no_number():
    assert shown(grade(run(50)), grade(run("50.5")))[0][1] == "+0.5"
    assert shown(grade(run(50)), grade(run(50), override=(EXCUSE, 0))) == [("Excused", "")]


def test_a_new_maximum_can_leave_a_rounding_step():
    runs = run(1), run(0), run(0)
    assert shown(grade(*runs), grade(*runs, most=200))[1:] == [("Rounding", "+0.01")]
    old = grade(run(50))._replace(basis="")
    assert shown(old, grade(run("50.01"))) == [(UNKNOWN, "+0.01")]


@pytest.mark.parametrize(
    ("is_series", "text"),
    [(True, "1 Mar new, 50"), (False, "Result missed → 50 (now took part)")],
)
def test_a_grade_from_an_override_alone_gains_and_loses_a_result(is_series, text):
    without = Mark(Decimal(70), Decimal(100), overrides=(Rule(SET, Decimal(70), Decimal(100)),))
    played = grade(run(50), override=(SET, 70), is_series=is_series)
    assert shown(without, played) == [(text, "+50"), ("Effect of an override", f"{MINUS}50")]
    assert shown(played, without)[0] == ("No longer has a result", f"{MINUS}50")


def test_an_earlier_release_knows_which_runs_were_missed():
    old = grade(RunFacts(), is_series=False)._replace(basis="", entry=None)
    assert shown(old, grade(run(50), is_series=False)) == [
        ("Result missed → 50 (now took part)", "+50")
    ]
    old = grade(run(90), RunFacts())._replace(basis="", runs=[1, 2], run_marks={"1": "90"})
    assert shown(old, grade(run(90), run(50))) == [("2 Mar missed → 50 (now took part)", "+25")]
    assert shown(old, grade(run(90))) == [("An earlier run is no longer graded", "+45")]


@pytest.mark.parametrize("seed", range(5))
def test_the_steps_account_for_the_whole_difference(seed):
    rng = Random(seed)

    def random_grade():
        runs = [
            rng.choice([None, RunFacts(), run(50), run(rng.randint(9, 70), rng.randint(0, 9), 70)])
            for _ in range(rng.randint(1, 25))
        ]
        override = rng.choice([None, None, (SET, 55), (ADJUST, 15), (ADJUST, -45)])
        return grade(*runs, best=rng.randint(1, 4), most=rng.choice([7, 100]), override=override)

    for _ in range(100):
        old, new = random_grade(), random_grade()
        steps = steps_between(old, new)
        assert UNKNOWN not in [step.text for step in steps]
        assert len(shortened(steps)) == min(len(steps), MAX_STEPS)
        for found in (steps, shortened(steps)):
            assert sum(step.effect for step in found) == new.value - old.value


def test_a_shortened_list_adds_up_although_its_steps_are_alike():
    steps = [Step("An earlier run is no longer graded", Decimal(-1))] * (MAX_STEPS + 2)
    found = shortened(steps)
    assert (len(found), sum(step.effect for step in found)) == (MAX_STEPS, -len(steps))
