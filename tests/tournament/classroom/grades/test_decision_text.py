"""The lines that overrides and a kept result add to an explanation."""

from decimal import Decimal

import pytest

from tests.tournament.classroom.grades.test_rules import LARKS, OWLS, decision, mark, rule
from tests.tournament.classroom.marks.facts import facts
from tournament.classroom.grades.comparison.decision_text import explained
from tournament.classroom.grades.explanations import Explanation

OLD, NOW = Explanation.line("Old."), Explanation.line("Now.")
WORDS = "Old Now kept excused Team team Individual added deducted limited"


def lines(explanation):
    return [facts(one.text, WORDS) for one in explanation.lines]


@pytest.mark.parametrize(
    ("own", "is_manual", "expected"),
    [
        (None, True, ["team 50 100"]),
        (rule("set", 7, comment="Ill"), True, ["7 100 “Ill”"]),
        (rule("adjust", -5), True, ["team 50 100", "Individual 5 deducted 45 100"]),
        (rule("adjust", 60), False, ["Now", "Team 50 100", "Individual 60 added limited 100 100"]),
        (rule("excuse"), False, ["excused"]),
    ],
)
def test_each_override_adds_a_line_unless_it_replaces_all_others(own, is_manual, expected):
    found = decision(None, mark(9, explanation=NOW), own, teams={OWLS: rule("set", 50, team_id=1)})
    new = explained(found, is_manual=is_manual).new
    assert (lines(new.explanation), new.result_explanation) == (expected, NOW)


def test_a_grade_without_overrides_keeps_its_explanation():
    found = decision(mark(5, explanation=OLD), mark(9, explanation=NOW))
    assert explained(found, is_manual=False) == found


@pytest.mark.parametrize(
    ("old", "result"),
    [
        (mark(60, explanation=OLD), ["Old"]),
        (mark(0, result=Decimal(60), explanation=NOW, result_explanation=OLD), ["Old"]),
        (mark(30, most=50, explanation=OLD), ["Old", "30 50 60 100"]),
    ],
)
def test_a_kept_result_has_its_earlier_explanation_and_todays_overrides(old, result):
    found = explained(decision(old, mark(9, explanation=NOW), rule("adjust", 1)), is_manual=False)
    assert lines(found.new.explanation) == [*result, "kept", "Individual 1 added 61 100"]
    assert lines(found.new.result_explanation) == result
    assert lines(found.recalculated.explanation) == ["Now", "Individual 1 added 10 100"]


def test_the_mark_of_an_earlier_team_has_no_result_to_explain():
    teams = {OWLS: rule("set", 50, team_id=OWLS), LARKS: rule("set", 40, team_id=LARKS)}
    found = decision(mark(50, result=None, explanation=OLD), None, teams=teams)
    assert lines(explained(found, is_manual=True).new.explanation) == ["team 50 100"]
