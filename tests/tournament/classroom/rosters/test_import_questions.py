"""Tests that the instructor must confirm guesses that grant rights, drop people or merge teams."""

from __future__ import annotations

from dataclasses import dataclass

import pytest

from tests.tournament.classroom.rosters.import_helpers import SAMPLES
from tournament.classroom.rosters.row_parser import LineAction, read_lines
from tournament.classroom.rosters.team_grouping import team_names, unnamed_teams
from tournament.classroom.tables.column_detection import duplicate_meaning, guess_meanings
from tournament.classroom.tables.import_questions import Question, Questions
from tournament.classroom.tables.table_reader import read_file


@dataclass
class ParsedRoster:
    """The result of parsing a roster.

    Each person appears as the first letter of their first identifier.
    """

    students: str
    staff: str
    names: list[str]
    teams: list[str]
    asked: list[Question]

    @property
    def unanswered(self):
        return [question.name for question in self.asked if not question.answer]


def letters(lines):
    return "".join(line.keys[0][1][0] for line in lines)


def read(text, answers=None):
    """Parse a roster given as bytes or as shorthand text, and return a `ParsedRoster`.

    In the shorthand, `|` is a line break and `a@` is short for `a@x.edu`.
    """
    if isinstance(text, str):
        text = text.replace("|", "\n").replace("@", "@x.edu").encode()
    table, questions = read_file(text, "cp1252"), Questions(answers)
    meanings = guess_meanings(table)
    assert duplicate_meaning(table.header, meanings) is None
    lines = [
        one for one in read_lines(table, meanings, "", questions) if one.action == LineAction.IMPORT
    ]
    teams = {}
    for line, name in team_names(lines, meanings, questions).items():
        teams.setdefault(name, []).append(line)
    assert len({one.name for one in questions.asked}) == len(questions.asked)
    return ParsedRoster(
        letters(line for line in lines if not line.is_staff),
        letters(line for line in lines if line.is_staff),
        [line.name for line in lines],
        [letters(team) for team in [*teams.values(), *unnamed_teams(lines)]],
        questions.asked,
    )


def test_platform_exports_raise_no_doubtful_questions():
    for file in sorted(SAMPLES.glob("[0-9]*")):
        if "duplicates" not in file.name:
            assert not [one for one in read(file.read_bytes()).asked if one.is_doubtful], file.name


def test_roles_within_a_team_are_not_staff():
    for role in ["Manager", "Project manager", "Teamleiter", "Profiler", "Lehramt", "Data admin"]:
        found = read(f"Email,Team,Role|a@,Owls,{role}|b@,Owls,Developer")
        assert (found.teams, found.staff, found.unanswered) == (["ab"], "", []), role


def test_staff_are_recognised_by_whole_words():
    for role in ["TA", "Teaching Assistant", "Non-editing teacher", "Trainer/in", "Reader"]:
        assert read(f"Email,Role|a@,Student|b@,{role}").staff == "b", role
    for status in ["Professional", "Administrative hold", "Approved by instructor"]:
        assert read(f"Email,Status|a@,{status}").staff == "", status


@pytest.mark.parametrize("heading", ["Status", "Role", "Enrollment Status"])
def test_people_who_are_not_enrolled_are_left_out_unless_included(heading):
    for value in ["Waitlisted", "Wait List", "Waitlist Student", "Withdrew", "Not enrolled"]:
        text = f"Email,{heading}|a@,Enrolled|b@,{value}"
        found = read(text)
        assert (found.students, [one.text for one in found.asked]) == ("a", ["Enrolled", value])
        enrolled, other = (one.name for one in found.asked)
        assert read(text, {enrolled: "exclude", other: "student"}).students == "b"


@pytest.mark.parametrize(
    "text",
    [
        "Name,Email,Notes|Al,a@,|Bo,b@,dropped",
        "Name,Email,Drop date|Al,a@,|Bo,b@,2027-01-12",
        "Name,Email|Al,a@|Waitlist,|Bo,b@",
        "Email,Status,Status|a@,Active,Active|b@,Active,Dropped",
        "Name,Email,Enrolled|Al,a@,yes|Bo,b@,no",
        "Email,Status,Status Note|a@,Active,|b@,Active,Withdrawn",
    ],
)
def test_a_status_is_found_in_other_columns(text):
    assert read(text).students == "a"


def test_an_unknown_status_among_others_must_be_answered():
    assert len(read("Email,Status|a@,Enrolled|b@,W|c@,W").unanswered) == 1
    assert not read("Email,Status|a@,RE|b@,RE").unanswered


@pytest.mark.parametrize(
    "text",
    [
        "Team,Member 1 name,Member 1 email,Member 2 name,Member 2 email|Owls,Al A,a@,Bo B,b@",
        "Email Address,Team,Name 1,Email 1,Name 2,Email 2|a@,Owls,Al A,a@,Bo B,b@",
        "Team,Name,Email,Name,Email|Owls,Al A,a@,Bo B,b@",
        "Name,Email,Partner's name,Partner's email address|Al A,a@,Bo B,b@|Bo B,b@,Al A,a@",
        "Name (Member 1),Name (Member 2),Email (Member 1),Email (Member 2)|Al A,Bo B,a@,b@",
        'Team,Names,Emails|Owls,"Al A, Bo B","a@, b@"',
        'Team,Name,Email|Owls,"Al A|Bo B","a@|b@"',
        'Team,Members|Owls,"Al A <a@>; Bo B <b@>"',
        "Owls: Al A <a@>, Bo B <b@>",
        "Team,Name,Login|Owls,Al A & Bo B,al1 & bo2",
    ],
)
def test_everyone_in_a_row_is_imported(text):
    found = read(text)
    assert (found.teams, found.names, found.unanswered) == (["ab"], ["Al A", "Bo B"], [])
    assert found.asked


@pytest.mark.parametrize(
    "text", ["Team,Email 1,Email 2|Owls,a@,b@", "Student 1,Student 2|a@,b@", "Team,Email|X1,a@ b@"]
)
def test_addresses_without_names_are_teammates_unless_declined(text):
    assert read(text).teams == ["ab"]
    assert read(text, {"members": "first"}).students == "a"


@pytest.mark.parametrize("heading", ["Advisor Email", "Email (supervisor)", "Personal email"])
def test_an_advisor_or_personal_email_is_not_used_as_the_students(heading):
    text = f"Name,{heading},Campus Email|Al,p@,a@"
    found = read(text)
    assert (found.students, len(found.asked), found.unanswered) == ("a", 1, [])
    assert read(text, {"addresses-1": "own"}).students == "p"


def test_members_without_an_address_are_not_dropped_silently():
    table = read_file(b'Team,Members,Contact email\nOwls,"Al A, Bo B",a@x.edu')
    assert read_lines(table, guess_meanings(table))[0].has_several_names


def test_an_advisors_email_is_never_used_as_a_fallback():
    assert read("Name,Login,Advisor|Al,al1,p@").students == "a"


@pytest.mark.parametrize(
    ("text", "one", "two"),
    [
        ('Name,Email|"King, Al","a@; b@"', "one", "several"),
        ("Name,Email,Email 2|Al,a@,b@", "ignore", "teammate"),
    ],
)
def test_one_name_with_two_addresses_must_be_answered(text, one, two):
    (name,) = read(text).unanswered
    assert (read(text, {name: one}).students, read(text, {name: two}).students) == ("a", "ab")


@pytest.mark.parametrize("heading", ["Section", "Lab section", "Tutorial group", "Group"])
def test_teams_with_the_same_number_in_different_sections_stay_apart(heading):
    text = f"{heading},Team,Email|Mon,1,a@|Mon,1,b@|Mon,1,c@|Fri,1,d@|Fri,1,e@|Fri,1,f@"
    assert read(text).teams == ["abc", "def"]


def test_a_team_may_span_sections():
    assert read("Section,Team,Email|Mon,Owls,a@|Fri,Owls,b@").teams == ["ab"]
    text = "Section,Team,Email|Mon,1,a@|Fri,1,b@"
    assert read(text).unanswered == ["sections"]
    assert read(text, {"sections": "together"}).teams == ["ab"]


def test_long_section_names_still_separate_teams():
    one, two = ("Introduction to Artificial Intelligence " + day for day in ("Mon", "Fri"))
    text = f"Section,Team,Email|{one},1,a@|{one},1,b@|{two},1,c@|{two},1,d@"
    assert read(text).teams == ["ab", "cd"]


def test_placeholders_make_no_team():
    for word in ["none", "No team", "TBD", "?", "n/a", "Not assigned", "keine Gruppe", "0", "solo"]:
        found = read(f"Team,Email|Owls,a@|{word},b@|{word},c@")
        assert (found.students, found.teams, found.unanswered) == ("abc", ["a"], []), word
    text = "Team,Email|Solo,a@|Solo,b@"
    assert read(text, {read(text).asked[0].name: "team"}).teams == ["ab"]


@pytest.mark.parametrize(
    "text",
    [
        "Team,Email|Owls,a@|,b@|Hares,c@|,d@",
        "Team,Email|Owls,a@|,b@|Hares,c@|,d@|,|,e@",
        "Team,Email|Owls,a@|,b@|Hares,c@|,d@|-,e@|,f@",
        "Team,Email|Owls,a@||,b@|Hares,c@|,d@",
        "Team,Email||Owls,a@||,b@||Hares,c@||,d@",
        "Team,Email|Owls,|,a@|,b@|,|Hares,|,c@|,d@",
        "Section,Team,Email|Mon,1,a@|,,b@|Fri,1,c@|,,d@",
        "Name,Email|Team 1,|Al,a@|Bo,b@|Team 2,|Cy,c@|Di,d@",
        "Team Owls|a@|b@||Team Hares|c@|d@",
    ],
)
def test_a_team_name_that_is_written_once_covers_the_following_rows(text):
    assert read(text).teams == ["ab", "cd"]
    assert "ab" not in read(text, {"fill-down": "no", "heading-rows": "no"}).teams


def test_an_empty_cell_in_an_ordinary_list_means_no_team():
    found = read("Email,Team|a@,Owls|b@,Owls|c@,|d@,Hares|e@,")
    assert (found.teams, found.asked) == (["ab", "d"], [])
