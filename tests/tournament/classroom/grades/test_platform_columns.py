"""Tests for recognising a gradebook export's grade columns, their maximums and its students."""

from decimal import Decimal

import pytest

from tournament.classroom.grades.models import Grade
from tournament.classroom.grades.platform_export.export import Export
from tournament.classroom.grades.platform_export.feedback import Feedback
from tournament.classroom.grades.platform_export.fill import fill
from tournament.classroom.grades.platform_export.matching import suggest_column
from tournament.classroom.grades.platform_export.platforms import (
    Blackboard,
    MoodleGradebook,
    MoodleWorksheet,
    read_sheet,
)
from tournament.classroom.grades.platform_export.sheet import NEW
from tournament.classroom.tables.table_reader import Unreadable
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Enrolment
from tournament.web.grades.export_forms import FillForm

TEN = Decimal(10)
ANA = Enrolment(pk=1, user=User(username="ana"), email="a@uni.example", login="007", number="00123")
CANVAS = "Student,ID,SIS User ID,SIS Login ID,Section,"
ENGLISH = "Identifier,Full name,Email address,Status,Grade,{},Grade can be changed,"
ENGLISH += "Last modified (grade)\nParticipant 5,Ana,a@uni.example,Submitted,,{},Yes,-"
DUTCH = (
    "Identificatie,Volledige naam,E-mailadres,Status,Cijfer,Maximumcijfer,Cijfer kan gewijzigd"
    " worden,Laatst gewijzigd (inzending),Laatst gewijzigd (cijfer),Feedback opmerkingen\n"
    "Deelnemer5,Ana,a@uni.example,Ingestuurd,,{},{},-,-,"
)
# The heading of the modification time does not repeat the heading of the grade.
FINNISH = (
    "Tunniste,Koko nimi,Sähköposti,Numero,Tila,Arvosana,Enintään,Vaihe,Voi muuttaa,"
    "Muokattu (palautus),Muokattu (arviointi),Palaute\n"
    "Osallistuja 5,Ana,a@uni.example,123,Palautettu,,{},Arvioitu,{},-,-,"
)


def read(text):
    return read_sheet(text.encode())


def offered(sheet):
    return [sheet.title(at) for at in sheet.items]


def row_of(sheet, people=(ANA,)):
    grades = [Grade(person=ANA, value=Decimal(9), most=TEN, reason="Why")]
    (row,) = fill(sheet, sheet.items[0], TEN, grades, people)
    return row


@pytest.mark.parametrize(
    "title", ["Summer cup", "Total Recall", "Gesamtsieg", "Quiz: Downloaded agents", "Team"]
)
def test_a_word_in_its_title_does_not_hide_a_moodle_item(title):
    sheet = read(
        f"Email address,{title} (Real),{title} (Percentage),Course total (Real),"
        "Last downloaded from this course\na@uni.example,-,-,-,1797854400"
    )
    assert (offered(sheet), sheet.copied_columns) == ([title], [0])


def test_a_moodle_gradebook_in_an_unknown_language_is_read_by_its_contents():
    sheet = read(
        "Keresztneve,Csaladneve,Intezmeny,Postafiok,Kupa (Valós),Kupa (Százalék),Kupa (Betű),"
        "Kupa (Visszajelzés),Letöltve\n"
        "Ana,Alt,,a@uni.example,8.00,80.00 %,B,Szép munka,1797854400"
    )
    assert (type(sheet), sheet.items, sheet.feedback(4)) == (MoodleGradebook, [4], 7)
    assert row_of(sheet).value == 9


def test_blackboard_in_an_unknown_language_is_read_by_position():
    sheet = read(
        "Aa\tBb\tCc\tDd\tEe\tFf\tSumma [Pisteet: enintään 50 Tulos] |1\t"
        "[Osa: 2] Cup [Pisteet: 12,5 Tulos] |2\nAlt\tAna\t007\t\t\tKyllä\t\t"
    )
    assert (type(sheet), sheet.items, sheet.most(7)) == (Blackboard, [7], Decimal("12.5"))
    assert row_of(sheet).value == 9


@pytest.mark.parametrize(
    ("text", "grade", "yes", "no"), [(DUTCH, 4, "Ja", "Nee"), (FINNISH, 5, "Kyllä", "Ei")]
)
def test_a_worksheet_is_read_in_any_language(text, grade, yes, no):
    sheet = read(text.format('"10,00"', yes))
    assert (type(sheet), sheet.items, sheet.most(grade)) == (MoodleWorksheet, [grade], 10)
    assert sheet.feedback(grade) == len(sheet.header) - 1
    assert row_of(sheet).value == 9
    assert row_of(read(text.format("10.00", no))).value is None


@pytest.mark.parametrize(
    "text",
    [
        ENGLISH.format("Scale", '"Fail\nPass"'),
        ENGLISH.format("Scale", '"Fail, Pass"'),
        ENGLISH.format("Maximum grade", "-3.00"),
        DUTCH.format('"Onvoldoende\nVoldoende\nGoed"', "Ja"),
        FINNISH.format('"Hylätty\nHyväksytty"', "Kyllä"),
    ],
)
def test_a_worksheet_that_is_graded_with_a_scale_is_rejected(text):
    with pytest.raises(Unreadable, match="scale"):
        read(text)


@pytest.mark.parametrize(
    ("text", "title"),
    [
        ("Email address,Cup (Real)\na@uni.example,Competent", "Cup"),
        (f"{CANVAS}Cup Final Score (7)\nA,1,,007,S,", "Cup Final Score"),
    ],
)
def test_a_column_that_the_platform_would_not_import_is_rejected(text, title):
    form = FillForm.of(read(text), title)
    assert form.data["column"] == str(form.export.items[0])
    assert "column" in form.errors


@pytest.mark.parametrize(
    ("text", "maximum"),
    [
        (ENGLISH.format("Maximum grade", "25.000"), 25),
        (ENGLISH.format("Maximum grade", '"25,000"'), 25),
        (ENGLISH.format("Maximum grade", "1000.00000"), 1000),
        (CANVAS + 'Cup (1)\nPoints Possible,,,,,"1,000.00"\nA,1,,007,S,', 1000),
        (CANVAS + "Cup (1)\n,,,,,Manual Posting\nPuntos posibles,,,,,25.000\nA,1,,007,S,", 25),
        (CANVAS + 'Cup (1)\nPoints Possible,,,,,"1,000"\nA,1,,007,S,', None),
        ("Username\tCup [Total Pts: 1,000 Score] |2\n007\t", 1000),
        ("Username\tCup [Total Pts: 25.000 Score] |2\n007\t", 25),
        ("Benutzername\tCup [Gesamtpunkte: 1.000 Punktzahl] |2\n007\t", None),
        ("Student ID;Student Name;Cup [12,500]\n007;A;", Decimal("12.5")),
        ("Username,Cup Points Grade <MaxPoints:25.000>,End-of-Line Indicator\n#007,,#", 25),
    ],
)
def test_the_maximum_uses_the_files_decimal_separator_or_is_unknown(text, maximum):
    sheet = read(text)
    assert sheet.most(sheet.items[0]) == maximum


@pytest.mark.parametrize(
    ("columns", "cells", "chosen"),
    [
        ("Homework (1)", "11", None),
        ("Homework (1)", "EX", None),
        ("Homework (1)", "", 5),
        ("Homework (1),Essay (2)", "11,", None),
        ("Week 10 (1),Essay (2)", ",", None),
        ("Week 1 report (1)", "11", None),
        ("Essay (1),Pacman week 1 (2)", ",", 6),
        ("Week 1 report (1),WEEK 1 (2)", ",11", 6),
        ("Week 1 (1),Week 1 (2)", ",", None),
        ("Current Score", "55", NEW),
    ],
)
def test_only_a_matching_or_empty_column_is_preselected(columns, cells, chosen):
    assert suggest_column(read(f"{CANVAS}{columns}\nA,1,,007,S,{cells}"), "Week 1") == chosen


def test_a_category_total_is_not_preselected():
    sheet = read("Email address,Homework total (Real)\na@uni.example,-")
    assert suggest_column(sheet, "Cup") is None


@pytest.mark.parametrize("cells", ["123,", "123.0,", "0000123,", '"123,00",', ",7"])
def test_a_number_that_a_spreadsheet_rewrote_still_finds_its_student(cells):
    row = row_of(read(f"{CANVAS}Cup (1)\nA,1,{cells},S,"))
    assert (row.person, row.value) == (ANA, 9)
    assert row.note


def test_a_rewritten_number_is_not_guessed_between_two_students():
    other = Enrolment(pk=2, user=User(username="bo"), number="0123")
    assert row_of(read(f"{CANVAS}Cup (1)\nA,1,123,,S,"), [ANA, other]).person is None
    assert row_of(read(f"{CANVAS}Cup (1)\nA,1,00123,,S,"), [ANA, other]).person == ANA


def test_a_damaged_number_is_ignored_if_the_platform_matches_by_email():
    assert row_of(read("ID number,Email address,Cup (Real)\n2.6E+06,a@uni.example,-")).value == 9


@pytest.mark.parametrize(
    "text",
    [
        "Estudiante,ID,SIS User ID,SIS Login ID,Sección,Copa (7),Puntaje actual\n"
        "Puntos posibles,,,,,30.00,(solo lectura)\nAna,11,,007,A,,",
        "Code,Identifiant de connexion,Coupe Note <Numérique Note maximale:30 Poids:5>,"
        "Sous-total,Indicateur de fin de ligne\n#00123,#007,,4,#",
        "Gebruiker,Beker Cijfer <Numeriek MaxPunten:30>,Einde regel\n#007,,#",
    ],
)
def test_translated_canvas_and_brightspace_exports_are_read_by_position(text):
    sheet = read(text)
    (column,) = sheet.items
    row = row_of(sheet)
    written = read(sheet.write(column, "Cup", TEN, [(row.cells, row.value, "")]).decode())
    assert (sheet.most(column), row.person) == (30, ANA)
    assert (written.platform, written.existing(column)) == (sheet.platform, ["9.00"])


def warnings_of(text, column=None):
    sheet = read(text)
    column = sheet.items[0] if column is None else column
    return Export(sheet, column, "Cup", TEN, TEN, False, Feedback.NONE, "", [], []).warnings


BLACKBOARD_CUP = "Last Name,First Name,Username,Cup [Total Pts: 10 {}] |2\nAlt,Ana,007,{}"
BRIGHTSPACE_CUP = "Username,Cup Points Grade <{} MaxPoints:10>,End-of-Line Indicator\n#007,,#"


@pytest.mark.parametrize(
    ("text", "warns"),
    [
        (BLACKBOARD_CUP.format("Complete/Incomplete", ""), True),
        (BLACKBOARD_CUP.format("Score", "Needs Grading"), False),
        (BRIGHTSPACE_CUP.format("PassFail"), True),
        (BRIGHTSPACE_CUP.format("Numeric"), False),
    ],
)
def test_only_a_column_that_may_not_take_points_gets_a_warning(text, warns):
    assert bool(warnings_of(text)) == warns


def test_a_new_column_with_the_name_of_an_existing_item_gets_a_warning():
    heading = "Assignment: Cup (Percentage)"
    warnings = warnings_of(f"Email address,{heading}\na@uni.example,50.00 %", NEW)
    assert any(heading in one for one in warnings)
