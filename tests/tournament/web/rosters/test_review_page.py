"""The decisions behind the preview of a roster import."""

from types import SimpleNamespace

import pytest

from tournament.classroom.rosters.import_plan import Plan, Step
from tournament.classroom.rosters.row_parser import Line, LineAction
from tournament.web.rosters.review_page import RosterReview, line_warning


def review_of(*, lines=(), staff=(), questions=(), lti_ids=()):
    plan = Plan(lines, [], [], {}, list(staff), list(questions), [])
    return RosterReview(SimpleNamespace(lti_ids=lti_ids, assistants=["2"]), plan, team_size=3)


@pytest.mark.parametrize(
    ("given", "start"),
    [
        ({}, "No people were found."),
        ({"lti_ids": ["1"]}, "The learning platform withholds"),
        ({"lti_ids": ["1"], "questions": [SimpleNamespace(is_value=True)]}, "Everyone is left out"),
    ],
)
def test_an_empty_import_gives_its_reason(given, start):
    assert review_of(**given).obstacle.startswith(start)


def test_staff_stay_ticked_and_are_named_by_an_identifier_if_necessary():
    lines = [Line(1, first_name="Jo", login="jo"), Line(2, login="al")]
    review = review_of(staff=[Step(line, None, "", {}) for line in lines])
    choices = [(one.name, one.identifier_note, one.is_ticked) for one in review.staff]
    assert choices == [("Jo", ", jo", False), ("al", "", True)]


def test_long_lists_of_problems_are_cut_short():
    lines = [Line(at, action=LineAction.SKIP, lacks_identifier=at < 101) for at in range(203)]
    review = review_of(lines=lines)
    assert (review.unidentified.omitted, review.skipped.omitted) == (1, 2)
    assert line_warning("odd", [3]) == "Line 3: odd."
    assert line_warning("odd", [*range(10)]) == "Lines 0, 1, 2, 3, 4, 5, 6, 7 and 2 more: odd."
