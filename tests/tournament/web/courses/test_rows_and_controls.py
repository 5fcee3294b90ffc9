"""The decisions behind a person's page and the list of baselines."""

import pytest

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.selectors import TeamRow
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.web.courses.duplicate_search import Candidate
from tournament.web.courses.person_controls import PersonControls
from tournament.web.courses.settings_page import baseline_rows


def student(**fields):
    return Enrolment(user=User(is_placeholder=True), role=CourseRole.STUDENT, **fields)


def test_a_retired_baseline_says_so_and_cannot_move():
    rows = baseline_rows([TeamRow(Team(retired=retired), [], Agent()) for retired in (False, True)])
    assert [(row.notes, row.can_move) for row in rows] == [
        ("source code private", True),
        ("source code private, retired", False),
    ]


def test_a_candidate_without_an_account_is_described_by_email_address():
    details = Candidate(student(email="jo@example.edu"), None).details
    assert details == "not registered · jo@example.edu · no team"


@pytest.mark.parametrize(
    ("has_left", "is_merged", "expected"),
    [
        (False, False, {"can_link_account", "can_invite", "can_remove", "can_merge"}),
        (True, False, {"can_return", "can_merge"}),
        (True, True, set()),
    ],
)
def test_an_instructors_controls_depend_on_whether_the_student_has_left(
    has_left, is_merged, expected
):
    controls = PersonControls(
        student(has_left=has_left),
        is_merged,
        is_self=False,
        may_change_teams=True,
        may_manage=True,
        is_owner=False,
    )
    names = ("can_link_account", "can_invite", "can_remove", "can_merge", "can_return")
    assert {name for name in names if getattr(controls, name)} == expected
    assert controls.invite_label == "Send invitation"
