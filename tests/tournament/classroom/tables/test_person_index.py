"""Tests that no import or export guesses between people whose identifiers are alike."""

from unittest.mock import Mock

import pytest

from tournament.classroom.grades.platform_export.matching import find_person
from tournament.classroom.rosters.import_plan import plan_import
from tournament.classroom.rosters.row_parser import LineAction, read_lines
from tournament.classroom.submission_downloads.contents import FoundTeam, Person
from tournament.classroom.submission_import.people_matching import SubmitterMatcher
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.person_index import PersonIndex
from tournament.classroom.tables.table_reader import read_file
from tournament.domain.agents.models import MergedAccount
from tournament.domain.courses.models import Course


@pytest.fixture
def people(bob, eve):
    """Enrolments with the student numbers 77 and B12. A duplicate with 0077 was merged into B12."""
    for user, number in ((bob, "77"), (eve, "B12")):
        user.enrolments.update(number=number, on_roster=True)
    MergedAccount.objects.create(person=eve.enrolments.get(), number="0077")
    return [bob.enrolments.get(), eve.enrolments.get()]


def plan_for(number):
    meanings = [Meaning.NAME, Meaning.NUMBER]
    lines = read_lines(read_file(f"Name,Student ID\nAma Okafor,{number}\n".encode()), meanings)
    return plan_import(Course.objects.get(), lines, meanings, Questions())


def test_a_merged_number_is_not_taken_for_another_students_number_without_zeros(people):
    merges = list(MergedAccount.objects.all())
    assert plan_for("0077").steps[0].person == people[1]
    assert find_person(PersonIndex(people, merges), {Meaning.NUMBER: "0077"}) == (people[1], "")
    team = Mock(spec=FoundTeam, key="gradescope:1", people=[Person(student_id="0077")])
    (match,) = SubmitterMatcher(people, merges).match(team)
    assert (match.person, list(match.candidates)) == (None, people)


def test_a_roster_line_whose_number_two_students_have_is_skipped(people, bob):
    bob.enrolments.update(number="B12")
    plan = plan_for("b12")
    assert (plan.lines[0].action, plan.steps, plan.missing) == (LineAction.SKIP, [], [])
