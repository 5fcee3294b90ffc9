"""Tests for turning a learning platform's gradebook export into a file that it can import."""

import csv
import io
from contextlib import suppress
from decimal import Decimal

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.text_decoding import NotUnicode
from tests.tournament.classroom.rosters.import_helpers import SAMPLES
from tournament.classroom.grades.models import Grade
from tournament.classroom.grades.platform_export.fill import fill
from tournament.classroom.grades.platform_export.platforms import read_sheet
from tournament.classroom.tables.table_reader import Unreadable
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Enrolment
from tournament.web.grades.export_forms import FillForm

IMPORTABLE_FILES = SAMPLES.parent / "grade_files"
HUNDRED = Decimal("100.00")
PEOPLE = [
    Enrolment(pk=n, user=User(username=f"u{n}"), email=f"student{n:02}@example.edu",
              login=f"st01{n:02}", number=f"26000{n:02}")
    for n in range(1, 30)
]  # fmt: skip
FIRST_GRADES = [
    ("88.50", "Place 2 of 5. 3 baselines beaten."),
    ("71.00", 'Place 4 of 5; lost by one error, "late.py", line 35.'),
    ("0.00", "No version uploaded."),
    ("100.00", "Place 1 of 5."),
    ("64.25", "Place 3 of 5."),
]
GRADES = [
    Grade(person=person, value=Decimal(value), most=HUNDRED, reason=reason)
    for person, (value, reason) in zip(PEOPLE, FIRST_GRADES + [("50", "Why")] * 20, strict=False)
]
CANVAS = "Student,ID,SIS User ID,SIS Login ID,Section,Cup (1)\n    Points Possible,,,,,90\n"


def fill_export(data, column=None):
    """Fill the sample `GRADES` into a gradebook export, and return the new file's bytes and the
    matched rows.
    """
    sheet = read_sheet(data, "cp1252")
    column = column or int(FillForm.of(sheet, "Agent cup").data["column"] or sheet.items[0])
    rows = fill(sheet, column, HUNDRED, GRADES, PEOPLE)
    filled = [(row.cells, row.value, row.reason) for row in rows if row.value is not None]
    return sheet.write(column, "Agent cup", HUNDRED, filled), rows


@pytest.mark.parametrize("path", sorted(IMPORTABLE_FILES.iterdir()), ids=lambda path: path.name)
def test_the_output_matches_each_platforms_import_format_byte_for_byte(path):
    expected, encoding = path.read_bytes(), "utf-16-le" if path.suffix == ".txt" else "utf-8"
    text = expected.decode(encoding)
    for filled in ("88.50", "71.00", "64.25", "Place 3 of 5."):
        text = text.replace(filled, "")
    assert fill_export(text.encode(encoding))[0] == expected


@pytest.mark.parametrize(
    ("name", "people", "end_of_header"),
    [
        (
            "03",
            2,
            ["Email address", "Assignment: Agent cup (Real)", "Assignment: Agent cup feedback"],
        ),
        ("05", 3, ["Last modified (grade)", "Feedback comments"]),
        ("07", 3, ["Section", "Agent cup (4711)"]),
        ("11", 3, ["Availability", "Agent cup [Total Pts: 100 Score] |880002"]),
        ("12", 2, ["Student Name", "Agent cup [100]", "* Agent cup"]),
        ("17", 2, ["Agent cup Points Grade <Numeric MaxPoints:100>", "End-of-Line Indicator"]),
    ],
)
def test_other_grade_columns_are_removed_from_a_full_export(name, people, end_of_header):
    sheet = read_sheet(fill_export(next(SAMPLES.glob(f"{name}-*")).read_bytes())[0])
    assert sheet.header[-len(end_of_header) :] == end_of_header
    assert [len(cells) for _, cells in sheet.people] == [len(sheet.header)] * people
    assert sheet.people[-1][1][sheet.items[0]] == "50.00"
    assert sheet.most(sheet.items[0]) == (None if name == "03" else 100)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (f"{CANVAS}A,1,2600001,st0101,S,EX", "excused"),
        (f"{CANVAS}A,1,2600001,st0102,S,", "could be u1 or u2"),
        (f"{CANVAS}A,1,2.6E+06,st0101,S,", "2.6E+06"),
        (f"{CANVAS}A,1,,st0101,S,\nB,2,2600001,,S,", "more than one row"),
        (
            "Username,Cup Points Grade <Numeric MaxPoints:90>,End-of-Line Indicator\n#st0104,,#",
            "100.00 is above the column's maximum of 90",
        ),
        (f"{CANVAS}A,1,,st0129,S,7", "no grade"),
        (f"{CANVAS}u1,2600001,,,S,", "Nobody"),
        (f"{CANVAS}One, A,1,,st0101,S,5", "this row has 7"),
        (f"{CANVAS}One, A,1,2600001,st0101,S,", "this row has 7"),
        ("ID number,Email address,Cup (Real)\n2600001,,-", "“Email address” is empty"),
        ("Username,Cup Points Grade,End-of-Line Indicator\n#st0101,,", "does not end with #"),
        (
            "ID,E-Mail-Adresse,Bewertung,Bewertung kann geändert werden,"
            "Zuletzt geändert (Bewertung)\nTeilnehmer/in7701,student01@example.edu,,Nein,-",
            "locked",
        ),
    ],
)
def test_a_row_that_would_be_misread_or_rejected_is_reported_and_skipped(text, words):
    for row in fill_export(text.encode())[1] or [None]:
        assert (row.value, words in row.note) == (None, True), row.note


def test_a_file_saved_by_a_spreadsheet_is_restored_to_the_platform_format():
    expected = (IMPORTABLE_FILES / "canvas.csv").read_bytes()
    text = io.StringIO()
    csv.writer(text, delimiter=";").writerows(csv.reader(io.StringIO(expected.decode())))
    assert fill_export(text.getvalue().replace(".", ",").encode("cp1252"))[0] == expected


def test_sakai_output_keeps_the_decimal_comma_and_escapes_formulas():
    content, (row,) = fill_export(b'"Student ID";"Student Name";"Cup [100]"\n"st0101";"=1+1";"3,5"')
    assert b'"st0101";"\'=1+1";"88,50"' in content
    assert row.overwrites == "3,5"


def test_a_new_column_is_made_unless_its_title_would_be_misread():
    export = b"Student,ID,SIS Login ID,Section,Current Score\nA,1,st0101,S,0"
    assert (
        b"Agent cup\r\n    Points Possible,,,,100\r\nA,1,st0101,S,88.50" in fill_export(export)[0]
    )
    assert "would misread" in FillForm.of(read_sheet(export), "Final Grade").errors["column"][0]


@pytest.mark.parametrize(
    ("data", "words"),
    [
        (b"", "any students"),
        (b"a,b\n1,2", "not look like a gradebook"),
        (b"Student,ID,Cup (1)\nA,1,", "Section"),
        (b"Username,Last Access,Availability\na,,Yes", "no grade column.* Blackboard"),
    ],
)
def test_an_unrecognised_file_is_rejected_with_the_reason(data, words):
    with pytest.raises(Unreadable, match=words):
        read_sheet(data)


@settings(max_examples=60)
@given(st.sampled_from(sorted(IMPORTABLE_FILES.iterdir())), st.integers(0, 200), st.integers(1, 90))
def test_a_damaged_file_is_filled_or_rejected(path, at, length):
    data = path.read_bytes()
    with suppress(Unreadable, NotUnicode):
        assert fill_export(data[:at] + data[at + length :])[0]
