"""Tests for importing the files of a real Moodle, and Canvas's SIS files, as rosters."""

import csv

import pytest

from tests.tournament.classroom.rosters.import_helpers import (
    SAMPLES,
    confirm,
    import_roster,
    review,
    roster_entry,
    teams,
)
from tournament.classroom.rosters.row_parser import LineAction, read_lines
from tournament.classroom.rosters.team_grouping import team_names
from tournament.classroom.tables.column_detection import column_warnings, guess_meanings
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.table_reader import read_file
from tournament.domain.courses.models import CourseRole

MOODLE = SAMPLES.parent / "moodle"
PEOPLE = list(csv.DictReader((MOODLE / "people.tsv").read_text().splitlines(), delimiter="\t"))
LANGUAGES = ("de", "fr", "ja", "nl", "ru", "zh_cn")
# Each pattern of file names, with the fields that the files have besides the email address.
FILES = {
    "participants_default.*": "given family team",
    "participants_identity.*": "given family login number team",
    "participants_labs.csv": "given family team",
    **{f"participants_{one}.csv": "given family number team" for one in LANGUAGES},
    "grades*": "given family number",
    "worksheet_group*": "team",
    "worksheet_single_identity.csv": "login number",
    **{f"worksheet_single_{one}.csv": "number" for one in LANGUAGES},
    **{f"worksheet_{one}.csv": "" for one in ("single", "single_graded", "flow", "scale")},
}


@pytest.fixture
def staff(ada, client_of):
    return client_of(ada)


@pytest.mark.parametrize(
    ("name", "fields"),
    [(path.name, fields) for pattern, fields in FILES.items() for path in MOODLE.glob(pattern)],
)
def test_a_moodle_file_gives_its_people_and_teams(name, fields):
    table, questions = read_file((MOODLE / name).read_bytes()), Questions()
    meanings = guess_meanings(table)
    lines = [
        one for one in read_lines(table, meanings, "", questions) if one.action == LineAction.IMPORT
    ]
    names = team_names(lines, meanings, questions)
    found = {
        one.email: {
            "given": one.first_name,
            "family": one.last_name if one.first_name else "",
            "login": one.login,
            "number": one.number,
            "team": names.get(one, ""),
        }
        for one in lines
    }
    has_everyone = name.startswith("participants")
    assert found == {
        one["email"]: {
            field: one[field] if field in fields else ""
            for field in ("given", "family", "login", "number", "team")
        }
        for one in PEOPLE
        if has_everyone or one["role_in_moodle"] == "student"
    }
    assert all(one.name for one in lines)
    # Only the participants table needs a question, about a comma, and a warning, about roles.
    assert sum(one.is_doubtful for one in questions.asked) == has_everyone
    assert len(column_warnings(table, meanings)) == has_everyone


@pytest.mark.parametrize(("answer", "team"), [("one", "Bits, Bytes"), ("several", "Bits")])
def test_the_answer_about_a_comma_names_the_team_and_is_remembered(staff, answer, team):
    roster = 'Name,Email,Groups\nAl,a@x.edu,"Bits, Bytes"\nBo,b@x.edu,"Bits, Bytes"'
    page = review(staff, roster)
    (question,) = page.context["plan"].questions
    page = staff.post(
        page.request["PATH_INFO"], page.context["form"].data.dict() | {question.name: answer}
    )
    confirm(staff, page)
    assert [*teams()] == [team]
    assert review(staff, roster).context["plan"].questions[0].answer == answer


@pytest.mark.parametrize(
    ("data", "better"),
    [
        (b"course_id,user_id,role,section_id,status\nAI,260001,student,A,active", "users.csv"),
        (b"section_id,user_id,role_id,status\nA,260001,3,active", "users.csv"),
        ((MOODLE / "worksheet_anon.csv").read_bytes(), "not anonymous"),
        ((MOODLE / "worksheet_anongroup.csv").read_bytes(), "not anonymous"),
        ((MOODLE / "worksheet_single_no_identity.csv").read_bytes(), "gradebook export"),
    ],
    ids=range(5),
)
def test_a_file_that_describes_nobody_is_refused_with_the_right_export(staff, data, better):
    page = review(staff, data)
    assert (page.status_code, better in page.text, "plan" in page.context) == (422, True, False)


def test_a_login_that_is_an_address_is_used_unless_there_is_another(staff):
    import_roster(
        staff, "login_id,full_name,email\nal@uni.example,Al,\nb2@uni.example,Bo,bo@uni.example"
    )
    assert (roster_entry("al").login, roster_entry("bo").login) == (
        "al@uni.example",
        "b2@uni.example",
    )
    import_roster(
        staff, "Student,ID,SIS Login ID,Section\nBo,1,b2@uni.example,A\nCy,2,cy@uni.example,A"
    )
    assert (roster_entry("bo").login, roster_entry("cy").last_name) == ("b2@uni.example", "Cy")


@pytest.mark.parametrize("answer", [None, "", "instructor", "assistant"])
def test_an_unknown_role_or_answer_grants_no_rights(staff, answer):
    page = review(staff, "Name,Email,Role\nAl,al@uni.example,Wizard\nBo,bo@uni.example,")
    asked = [] if answer is None else page.context["plan"].questions
    confirm(staff, page, assistants=["2", "3"], **{one.name: answer for one in asked})
    assert {roster_entry(name).role for name in ("al", "bo")} == {CourseRole.STUDENT}
