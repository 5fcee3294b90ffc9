"""Tests that imports and exports do not identify a student by what anyone can type."""

import pytest

from tournament.classroom.grades.gradebook.exports import table_rows
from tournament.classroom.grades.manual.students import StudentFinder
from tournament.classroom.grades.platform_export.matching import find_person
from tournament.classroom.submission_downloads.contents import Person
from tournament.classroom.submission_import.people_matching import SubmitterMatcher
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.person_index import PersonIndex
from tournament.domain.accounts.addresses import record_proof
from tournament.domain.courses.models import FIRST, Enrolment

pytestmark = pytest.mark.django_db
BEN = "ben@uni.example"
ROWS = [{Meaning.EMAIL: BEN}, {Meaning.LOGIN: "bmarsh"}, {Meaning.NAME: "Ben Marsh"}]


@pytest.fixture
def claimant(make_user):
    names = {"first_name": "Ben", "last_name": "Marsh"}
    return make_user("bmarsh", email=BEN, email_is_proved=False, **names).enrolments.get()


def marks_go_to(row, answers=None):
    questions = Questions(answers)
    finder = StudentFinder(FIRST, questions)
    ((_, student, _),) = finder.find(row)
    finder.ask_about_typed_details()
    return student, questions.asked


@pytest.mark.parametrize("row", ROWS)
def test_a_gradebook_row_is_not_filled_in(claimant, row):
    assert find_person(PersonIndex([claimant]), row)[0] is None


@pytest.mark.parametrize("row", ROWS)
def test_marks_wait_for_the_instructors_answer(claimant, row):
    (question,) = marks_go_to(row)[1]
    assert not question.answer
    assert marks_go_to(row, {question.name: "skip"})[0] is None
    assert marks_go_to(row, {question.name: "use"})[0] == claimant


@pytest.mark.parametrize("row", ROWS)
def test_a_row_that_was_left_out_is_told_from_a_strangers(claimant, row):
    (question,) = marks_go_to(row)[1]
    finder = StudentFinder(FIRST, Questions({question.name: "skip"}))
    texts = [finder.find(one)[0][0] for one in (row, {Meaning.EMAIL: "zed@uni.example"})]
    assert [*map(finder.is_only_typed, texts)] == [True, False]


@pytest.mark.parametrize(
    "submitter", [Person(email=BEN), Person(login="bmarsh"), Person(name="Ben Marsh", email=BEN)]
)
def test_a_submitter_is_only_suggested(claimant, submitter):
    match = SubmitterMatcher([claimant])._match(submitter, has_user_ids=True)
    assert (match.person, match.candidates) == (None, (claimant,))


def test_staff_see_that_an_address_was_only_typed(claimant):
    assert claimant.shown_address != BEN
    record_proof(claimant.user, BEN)
    assert claimant.shown_address == BEN


def test_a_proved_address_identifies_the_student(claimant):
    record_proof(claimant.user, BEN)
    assert find_person(PersonIndex([claimant]), ROWS[0])[0] == claimant
    assert marks_go_to(ROWS[0]) == (claimant, [])
    assert SubmitterMatcher([claimant])._match(Person(email=BEN), True).person == claimant


def test_a_file_of_grades_omits_a_typed_address_that_is_a_listed_students(course, make_user):
    make_user("impostor", email="ben@uni.example", email_is_proved=False)
    make_user("honest", email="own@uni.example", email_is_proved=False)
    Enrolment.objects.filter(user=make_user("listed")).update(email="ben@uni.example")
    assert {row["full_name"]: row["email"] for row in table_rows(course)} == {
        "impostor": "",
        "honest": "own@uni.example",
        "listed": "ben@uni.example",
    }
