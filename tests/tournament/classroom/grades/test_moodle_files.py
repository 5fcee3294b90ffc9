"""Tests for exporting grades into the files of a real Moodle."""

from decimal import Decimal

import pytest
from django.utils import timezone

from tests.tournament.classroom.grades.publishing import override
from tests.tournament.classroom.grades.test_export import Page
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tests.tournament.classroom.rosters.test_platform_exports import LANGUAGES, MOODLE, PEOPLE
from tests.tournament.classroom.submission_import.import_helpers import Review, code, zipped
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.platform_export.export import Export
from tournament.classroom.grades.platform_export.feedback import Feedback
from tournament.classroom.grades.platform_export.fill import fill
from tournament.classroom.grades.platform_export.platforms import read_sheet
from tournament.classroom.tables import moodle
from tournament.classroom.tables.table_reader import Unreadable
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import Enrolment

TEN = Decimal(10)
SEVEN = [
    *("Agent", "Team agent", "Anonymous agent", "Anonymous team agent", "Qualifier"),
    *("Final (week 12)", "Contest"),
]
NINE = [*SEVEN, "Pacman frame", "Pacman window"]
# The number of students, the items, and the distance from an item to its feedback column.
GRADEBOOKS = {
    **{f"grades_{one}.csv": (12, SEVEN, None) for one in ("comma", "tab", "semicolon", "colon")},
    "grades.xlsx": (12, SEVEN, None),
    "grades.ods": (12, [*NINE, "Week 9"], None),
    "grades_all_options.csv": (13, SEVEN, 3),
    **{f"grades_{one}.csv": (12, NINE, 1) for one in LANGUAGES},
    "grades_de_graded_semicolon.csv": (12, [*NINE, "Week 9"], 1),
    "grades_graded_with_feedback.csv": (13, [*NINE, "Week 9", "Contest"], 1),
}
# The maximum, the number of existing grades, and words from the only warning.
WORKSHEETS = {
    **{f"single_{one}": (100, 0, "") for one in ("identity", *LANGUAGES)},
    "single": (100, 0, ""),
    "group": (20, 0, ""),
    "flow": (20, 0, "workflow"),
    "single_graded": (100, 11, ""),
    "group_de_graded": (20, 11, moodle.ALLOW_UPDATING),
}
ENROLLED = [
    Enrolment(pk=pk, user=User(username=one["login"]), email=one["email"], number=one["number"])
    for pk, one in enumerate(PEOPLE, 1)
]
GRADES = [
    Grade(person=one, value=Decimal(one.pk), most=Decimal(20), reason="Why") for one in ENROLLED
]


def read(name):
    return read_sheet((MOODLE / name).read_bytes())


def filled(sheet, column=0):
    return fill(sheet, sheet.items[column], Decimal(20), GRADES, ENROLLED)


def assert_everyone_is_graded(rows, count):
    assert [(row.value, row.person.email in row.cells) for row in rows] == [
        (row.person.pk, True) for row in rows
    ]
    assert len(rows) == count


@pytest.mark.parametrize("name", GRADEBOOKS)
def test_a_gradebook_gives_its_students_items_and_feedback_columns(name):
    sheet, (students, items, distance) = read(name), GRADEBOOKS[name]
    assert [
        sheet.title(at)[-len(item) :] for at, item in zip(sheet.items, items, strict=True)
    ] == items
    assert all(sheet.feedback(at) == (distance and at + distance) for at in sheet.items)
    rows = filled(sheet)
    assert_everyone_is_graded(rows, students)
    assert [row.name for row in rows if "Suspended" in row.note] == ["Sam Paused"][: students - 12]


@pytest.mark.parametrize("name", WORKSHEETS)
def test_a_worksheet_gives_its_students_maximum_and_warnings(name):
    sheet, (maximum, graded, words) = read(f"worksheet_{name}.csv"), WORKSHEETS[name]
    (column,), rows = sheet.items, filled(sheet)
    assert (sheet.most(column), len(sheet.existing(column))) == (maximum, graded)
    assert sheet.feedback(column) == len(sheet.header) - 1
    assert_everyone_is_graded(rows, 12)
    export = Export(sheet, column, "Cup", TEN, Decimal(maximum), False, Feedback.ADD, "", rows, [])
    warnings = [one for one in export.warnings if "plain text" not in one]
    assert [words in one for one in warnings] == [True] * bool(words)


def test_a_worksheet_with_a_scale_is_refused():
    with pytest.raises(Unreadable, match="scale"):
        read("worksheet_scale.csv")


@pytest.mark.parametrize(
    ("name", "column", "comment"),
    [
        ("worksheet_single_graded.csv", 0, "Good start.   Read this note:   firstsecondif a < b"),
        (
            "grades_graded_with_feedback.csv",
            0,
            "Good start.   Read this note:   firstsecondif a < b",
        ),
        ("grades_graded_with_feedback.csv", 6, "Good start.Read this note:firstsecond"),
        ("grades_graded_with_feedback.csv", 10, ""),
        ("grades_de_graded_semicolon.csv", 0, "Good start."),
    ],
)
def test_only_the_teachers_text_counts_as_a_comment(name, column, comment):
    found = {row.name: row.existing.comment for row in filled(read(name), column)}
    assert found.pop("Jean-Luc Moreau")[: len(comment) or None] == comment
    assert not any(found.values())


@pytest.fixture
def staff(ada, client_of):
    return client_of(ada)


def graded_download(staff, *submitters):
    """Import and play a download, and return a scheme that gives each team all 20 marks."""
    files = {f"{one}_assignsubmission_file/myTeam.py": code(one) for one in submitters}
    review = Review(staff, zipped(files))
    while review.plan.unanswered:
        review.answer(next(iter(review.plan.unanswered[0].choices)))
    review.confirm()
    Agent.objects.update(state="ready", consent_at=timezone.now())
    cup = started_tournament([*Team.objects.all()])
    play_to_completion()
    return Grading.objects.create(tournament=cup, name="Cup", parts=parts_of(participation=20))


def exported(staff, grading, name):
    """Return the grades in the downloaded worksheet, by participant number."""
    header, *rows = Page(staff, grading, (MOODLE / name).read_bytes()).download()
    return {int(row[0].split()[1]): float(row[header.index("Grade")]) for row in rows}


@pytest.mark.parametrize("word", ["Participant", "Teilnehmerin"])
def test_an_anonymous_worksheet_is_matched_by_participant_number(staff, word):
    grading = graded_download(staff, f"{word}_20", f"{word}_22", f"{word}_24")
    override(staff, grading, Team.objects.get(name__contains="22"), 5)
    assert exported(staff, grading, "worksheet_anon.csv") == {20: 100, 22: 25, 24: 100}


def test_a_participant_number_leads_to_the_student_and_never_to_a_group_with_that_id(staff):
    import_roster(staff, (MOODLE / "worksheet_group.csv").read_bytes())
    grading = graded_download(staff, "Anna Müller_13", "Team 2_2")
    override(staff, grading, User.objects.get(enrolments__email="amuller@uni.example"), 5)
    assert exported(staff, grading, "worksheet_single_no_identity.csv") == {13: 25}


@pytest.mark.parametrize("has_roster", [False, True])
def test_an_anonymous_group_worksheet_is_matched_by_group_name(staff, has_roster):
    if has_roster:
        import_roster(staff, (MOODLE / "worksheet_group.csv").read_bytes())
    grading = graded_download(staff, "Ghost Busters_3", "Pac, Man amp; Co._4", "Équipe 34_55")
    (pac_man,) = (one for one in Team.objects.exclude(agents=None) if one.known_as[:3] == "Pac")
    override(staff, grading, pac_man, 5)
    expected = {61: 100, 57: 100, 56: 25, 63: 25, 53: 100, 59: 100}
    found = exported(staff, grading, "worksheet_anongroup.csv")
    assert {number: grade for number, grade in found.items() if grade} == expected


def test_an_anonymous_row_is_left_out_if_its_team_has_different_grades(staff):
    import_roster(staff, (MOODLE / "worksheet_group.csv").read_bytes())
    grading = graded_download(staff, "Night Owls_1", "Team 2_2")
    override(staff, grading, User.objects.get(enrolments__email="amuller@uni.example"), 5)
    found = exported(staff, grading, "worksheet_anongroup.csv")
    assert (found.keys() & {55, 58}, found[64]) == (set(), 100)
