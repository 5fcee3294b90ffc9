"""Tests for parsing roster files. These tests need no database."""

from __future__ import annotations

import csv
import io
import re
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st
from xlsxwriter import Workbook

from tests.tournament.classroom.rosters.import_helpers import SAMPLES
from tournament.classroom.rosters.row_parser import LineAction, read_lines
from tournament.classroom.rosters.team_grouping import team_names
from tournament.classroom.tables.column_detection import column_warnings, guess_meanings
from tournament.classroom.tables.table_reader import Unreadable, read_file, read_rows


def rows(name):
    lines = (SAMPLES / name).read_text("utf-8").splitlines()
    return list(csv.DictReader(lines, delimiter="\t", quoting=csv.QUOTE_NONE))


def read(data, encoding="", **more):
    table = read_file(data.encode() if isinstance(data, str) else data, encoding)
    return [
        line
        for line in read_lines(table, guess_meanings(table), **more)
        if line.action != LineAction.SKIP
    ]


def cells(one):
    return [one.first_name, one.last_name, one.email, one.login, one.number, one.group]


def people(data, **more):
    return ["|".join(cells(one)).rstrip("|") for one in read(data, **more)]


def workbook(*sheets):
    file = io.BytesIO()
    with Workbook(file) as book:
        for sheet in sheets:
            page = book.add_worksheet()
            for at, row in sheet.items():
                page.write_row(at, row)
    return file.getvalue()


@pytest.mark.parametrize("name", [row["file"] for row in rows("files.tsv")])
def test_sample_platform_exports_are_parsed_as_expected(name):
    found = [
        [name, str(one.line), one.action, *cells(one), "staff" if one.is_staff else "student"]
        for one in read((SAMPLES / name).read_bytes(), "cp1252")
    ]
    expected = [row for row in rows("expected.tsv") if row["file"] == name and row["do"] != "skip"]
    assert expected
    assert found == [list(row.values())[:-1] for row in expected]


@pytest.mark.parametrize(
    ("text", "found"),
    [
        (
            'Prénom:Nom:Numéro d\'identification:"Devoir: a"\nLéa:Roy:0071234:8,5',
            ["Léa|Roy|||0071234"],
        ),
        ("Nombre,Apellido(s),Dirección de correo\nAna,Gil Paz,a@x.es", ["Ana|Gil Paz|a@x.es"]),
        (
            'LastName;FirstName;ID;SIS Login ID;Section\n"=""=A1""";Al;90001;al1;B',
            ["Al|=A1||al1||B"],
        ),
        (
            "course_id,user_id,role,status\nAI,260001,student,active\nAI,2,student,deleted",
            ["||||260001"],
        ),
        (
            'To: "Li, Yan" <Y@x.edu>; Rao, Uma <u@x.edu>, k@x.edu',
            ["Yan|Li|y@x.edu", "Uma|Rao|u@x.edu", "||k@x.edu"],
        ),
        ("a@x.edu b@x.edu\n\no'c@x.edu\n", ["||a@x.edu", "||b@x.edu", "||o'c@x.edu"]),
        ("AI\nUsername\tCup [Total Pts: 100] |88\nal1\t8", ["|||al1"]),
        ("Matrikelnummer\n2600001\n2600002", ["||||2600001", "||||2600002"]),
        ("Yan Li    y@x.edu\nUma Rao   u@x.edu", ["|Yan Li|y@x.edu", "|Uma Rao|u@x.edu"]),
        ("Yan Li y@x.edu\nUma de Rao u@x.edu", ["|Yan Li|y@x.edu", "|Uma de Rao|u@x.edu"]),
        ("Login,Name\nal1,Al\nLogin,Name\nbo2,Bo\nTotal,2", ["|Al||al1", "|Bo||bo2"]),
        ("Name,Login\nSum Ting,st1", ["|Sum Ting||st1"]),
        ('Name,Email\n"Al King, Jr.",mailto:a@x.edu', ["|Al King, Jr.|a@x.edu"]),
        ("Name,Email,Login\nAl,al king@x.edu,al1", ["|Al||al1"]),
        ("First Name,SID\nAl,2601", ["Al||||2601"]),
        ("ID,Name\n1041,Al\n1042,Bo", ["|Al|||1041", "|Bo|||1042"]),
        ("ID,Name,Email\n1,Al,a@x.edu", ["|Al|a@x.edu"]),
        ('Name,Email\n"King,Al Bo",a@x.edu', ["Al Bo|King|a@x.edu"]),
        ("Name,Email,Project group\nAl,a@x.edu,Owls", ["|Al|a@x.edu|||Owls"]),
        ("Name,Email,What is your team's name?\nAl,a@x.edu,Owls", ["|Al|a@x.edu|||Owls"]),
        ("Name,Email,Do you have a team?,Team size\nAl,a@x.edu,Yes,2", ["|Al|a@x.edu"]),
        ("Name,Email,Find a team (4711)\nAl,a@x.edu,2", ["|Al|a@x.edu"]),
        ("Name,Email\n#REF!,a@x.edu", ["||a@x.edu"]),
        ("sep=;\r\nNimi;Sähköposti\r\nنیک\u200cبخت;a@x.fi", ["|نیک\u200cبخت|a@x.fi"]),
    ],
)
def test_other_roster_formats_are_parsed(text, found):
    assert people(text) == found


@pytest.mark.parametrize(
    ("header", "name", "encodings"),
    [
        ("Prénom;Nom", "Zoë;Größe", "cp1252 mac_roman cp850 utf-16 utf-16-be utf-16-le utf-32"),
        ("Imię;Nazwisko", "Łucja;Żółć", "cp1250"),
        ("Имя;Фамилия", "Иван;Юдин", "cp1251"),
    ],
)
def test_a_file_is_read_in_its_encoding(header, name, encodings):
    for encoding in encodings.split():
        data = f"{header};Mail\r{name};a@x.edu".encode(encoding)
        chosen = "" if encoding.startswith("utf") else encoding
        assert people(data, encoding=chosen) == [f"{name.replace(';', '|')}|a@x.edu"], encoding


def test_the_workbook_sheet_that_lists_people_is_chosen():
    sheet = {
        "A5": ["startHISsheet"],
        "A6": ["Examplan.id", "Titel", "Nachname", "Vorname", "Matrikelnummer", "Status"],
        "A7": [881234, "KI", "Größe", "Zoë", 2600021, "AN"],
        "A8": ["endHISsheet"],
    }
    assert people(workbook({"A1": ["Read me"]}, sheet)) == ["Zoë|Größe|||2600021"]


def test_a_stray_cell_far_below_a_list_does_not_hide_the_list():
    sheet = {"B2": ["Name", "Email"], "B3": ["Al", "a@x.edu"], "F300000": ["x"]}
    assert [(one.line, one.email) for one in read(workbook(sheet))] == [(3, "a@x.edu")]


def test_a_merged_cell_counts_for_each_of_its_rows():
    file = io.BytesIO()
    with Workbook(file) as book:
        page = book.add_worksheet()
        page.write_row("B2", ["Email", "Team"])
        page.write_column("B3", ["a@x.edu", "b@x.edu", "c@x.edu"])
        page.merge_range("C3:C4", "Owls")
    assert [one.team for one in read(file.getvalue())] == ["Owls", "Owls", ""]


def test_ilias_role_names_are_recognised():
    found = read("Rolle/Status,Benutzername,Vorname\nKursmitglied,a1,\nKurstutor,b2,Bo")
    assert [one.is_staff for one in found] == [False, True]


@pytest.mark.parametrize(
    ("make", "why"),
    [
        (lambda: b" \n,,\n", "empty"),
        (lambda: b"%PDF-1.7", "cannot be read as a table"),
        (lambda: b"PK\3\4 cut off", "cannot be read as a table"),
        (lambda: workbook({"A1": ["a"], "XFD1048576": ["b"]}), "at most 1,000,000 cells"),
        (lambda: workbook({"A1": ["a"], "AZ1048576": ["b"]}), "at most 1,000,000 cells"),
        (lambda: b"Name,Email\n" + (b"Al," + b"a@x.edu " * 9 + b"\n") * 3000, "at most 20,000"),
        (lambda: b"Name,Email\n" + b"Al,a@x.edu\n" * 10_000, "more than 5000 lines"),
        (lambda: b"a@x.edu, " * 10_000, "more than 5000 lines"),
        (lambda: b"a" * 4_000_001, "larger than 4 MB"),
        (lambda: b'Name,Email\n"Al,a@x.edu\nBo,b@x.edu\n', "Line 2 .* quotation mark"),
        (lambda: b'Name,Login\n"Al,al1\nBo,bo2\n"Cy, C",cy3\n', "Line 2 .* quotation mark"),
        (lambda: b'Email,Team\na@x.edu,A\nb@x.edu,"\nc@x.edu,"\n', "Line 3 .* quotation mark"),
    ],
)
def test_an_unreadable_file_is_rejected_with_the_reason(make, why):
    with pytest.raises(Unreadable, match=why):
        read_file(make())


@pytest.mark.parametrize(
    "cell",
    [
        "Ask a@x.edu,\nor b@x.edu.\n\nWell done",
        "@property\n@cache\ndef f(): ...",
        "word\n" * 40_000,
    ],
    ids=["addresses", "code", "essay"],
)
def test_a_quoted_cell_may_span_lines(cell):
    data = f'Email,Feedback\r\na@x.edu,"{cell}"\r\nb@x.edu,\r\n'.encode()
    assert read_rows(data)[0][1:] == [(2, ["a@x.edu", cell]), (3, ["b@x.edu", ""])]


PIECES = st.sampled_from([*';,\t\n"<> =', "Name", "Email", "ID", "Team", "a@x.edu", "260001", "é"])


@given(st.binary() | st.lists(PIECES, max_size=40).map("".join))
def test_no_input_yields_a_duplicate_or_a_person_without_an_identifier(data):
    with suppress(Unreadable):
        taken = [one.keys for one in read(data, "cp850") if one.action == LineAction.IMPORT]
        keys = [key for keys in taken for key in keys]
        assert all(taken)
        assert len(keys) == len(set(keys))


def test_private_columns_are_dropped_when_the_file_is_read():
    table = read_file(b"Email,Password,Geburtsdatum,Home address\na@x.edu,s3@cret,1.2.03,Elm St")
    assert table.rows == [(2, ["a@x.edu"])]


def test_guesses_and_damaged_values_produce_warnings():
    table = read_file((SAMPLES / "28-no-header.csv").read_bytes())
    assert "family name" in column_warnings(table, guess_meanings(table))[0]
    number, team = read((SAMPLES / "29-damaged-by-excel.csv").read_bytes())[0].notes
    assert "2.6E+06" in number
    assert "into a date" in team
    (note,) = read("Email,Student ID\na@x.edu,No. 26")[0].notes
    assert re.search("No. 26.* student number", note)


@pytest.mark.parametrize("name", ["=B2&C2", "#NAME?", "2600001"])
def test_a_doubtful_name_gets_a_warning(name):
    (line,) = read(f"Name,Email\n{name},a@x.edu")
    (plain,) = read("Name,Email\nAl King,a@x.edu")
    assert set(line.notes) > set(plain.notes) or name in "".join(line.notes)


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("Name,SID\nAl,2601", 0),
        ("SID\n2601", 1),
        ("Student,ID,SIS Login ID,Section\nAl,1,al1,A", 1),
    ],
)
def test_a_list_of_bare_ids_gets_a_warning_and_export_advice(text, count):
    table = read_file(text.encode())
    assert len(column_warnings(table, guess_meanings(table))) == count


def test_an_email_pattern_fills_in_missing_addresses():
    found = read("Login,Email,Student ID\nal1,,\nbo2,b@y.edu,\n,,2601", rule="LOGIN@x.edu")
    assert [one.email for one in found] == ["al1@x.edu", "b@y.edu", ""]


@pytest.mark.parametrize(
    ("heading", "groups", "found"),
    [
        ("Gruppe", ["3", "Owls, Inc."], ["Team 3", "Owls, Inc."]),
        ("Groups", ["Lab B, Owls", *["Lab B"] * 5], ["Owls"]),
        ("Groups", ["Team 1", "Team 1, Lab B"], ["Team 1", "Team 1"]),
        ("Section", ["AI 01"], []),
        ("Team", ["x" * 41], []),
    ],
)
def test_only_small_groups_are_teams(heading, groups, found):
    lines = [f"Email;{heading}", *(f"s{n}@x.edu;{group}" for n, group in enumerate(groups))]
    table = read_file("\n".join(lines).encode())
    assert (
        list(team_names(read_lines(table, guess_meanings(table)), guess_meanings(table)).values())
        == found
    )
