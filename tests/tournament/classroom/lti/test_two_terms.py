"""Two terms in a row, in a seeded random order. `two_terms` has the events and the expectations."""

import random

import pytest

from tests.tournament.classroom.lti.steps import in_both
from tests.tournament.classroom.lti.two_terms import TwoTerms


@in_both
@pytest.mark.parametrize("seed", range(2))
def test_launches_and_the_record_of_grades_stay_right(seed, book, platform):
    terms = TwoTerms(book, platform, random.Random(f"{platform.name} {seed}"))
    terms.check()
    for name, event in terms.events():
        print(name)  # shown if the test fails
        event()
        terms.check()
    assert [bool(term.records) for term in terms.terms] == [True, True]
