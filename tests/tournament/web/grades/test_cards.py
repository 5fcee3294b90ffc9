"""The decisions behind the cards of the grade pages."""

from decimal import Decimal
from types import SimpleNamespace

import pytest

from tournament.classroom.grades.gradebook.totals import Part, Total
from tournament.classroom.grades.models import Grade, Grading, Override
from tournament.domain.agents.models import Team
from tournament.web.grades.override_cards import OverrideCard
from tournament.web.grades.student_grades_card import StudentGrades


@pytest.mark.parametrize(("is_pending", "label"), [(False, "Total"), (True, "Total so far")])
def test_a_complete_total_says_whether_more_is_to_come(is_pending, label):
    part = Part(Grading(), Decimal(50), Grade(), Decimal(40))
    card = StudentGrades([], Total([part], [part] * is_pending, [], Decimal(50)))
    assert (card.shows_total, card.is_incomplete, card.total_label) == (True, False, label)


@pytest.mark.parametrize(
    ("is_excuse", "maximum", "shown"), [(False, 10, 10), (False, 20, None), (True, 10, None)]
)
def test_an_override_names_the_maximum_from_which_it_is_scaled(is_excuse, maximum, shown):
    override = Override(kind=Override.Kind.EXCUSE if is_excuse else "", maximum=maximum)
    assert OverrideCard(SimpleNamespace(most=20), Team(), override).earlier_maximum == shown
