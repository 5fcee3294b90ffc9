"""Tests for hand-made rosters whose sections, teams and statuses are not in the usual columns."""

from __future__ import annotations

import pytest

from tests.tournament.classroom.rosters.test_import_questions import read
from tests.tournament.classroom.rosters.test_parsing import workbook
from tournament.classroom.tables.column_detection import column_warnings, guess_meanings
from tournament.classroom.tables.table_reader import Unreadable, read_file, read_text


@pytest.mark.parametrize(
    "text",
    [
        "Email,Team,Tutorial day|a@,1,Mon|b@,1,Mon|c@,1,Fri|d@,1,Fri",
        "Correo,Equipo,Sección|a@,1,A|c@,1,B|b@,1,A|d@,1,B",
        "Email,Team,TA|a@,1,Sam|b@,1,Sam|c@,1,Kit|d@,1,Kit",
        "Email,Team|Section A,|a@,1|b@,1|Section B,|c@,1|d@,1",
        "Team,Email|Monday lab,|1,a@|1,b@|Friday lab,|1,c@|1,d@",
        "Lab 1,|Email,Team|a@,1|b@,1|Lab 2,|Email,Team|c@,1|d@,1",
        "Section A|Team 1|a@|b@|Section B|Team 1|c@|d@",
        "Team Owls,|Name,Email|Al,a@|Bo,b@|,|Team Hares,|Name,Email|Cy,c@|Di,d@",
        "Team Owls,Team Hares|a@,c@|b@,d@",
        "Group 1,Group 2|a@,c@|b@,|,d@",
        "Team 1,,Team 2,|Name,Email,Name,Email|Al,a@,Cy,c@|Bo,b@,Di,d@",
        "Team,Email|Owls,a@|same as above,b@|Hares,c@|idem,d@",
        "Team,Email|Lab 1,|,a@|,b@|Lab 2,|,c@|,d@",
        "Team,Email|Lab Rats,|,a@|,b@|Hares,|,c@|,d@",
        "Team,Email|Owls,a@|Owls,b@|Hares,c@|Hares,d@|sin asignar,e@|未分组,f@",
        "姓名,邮箱,小组|李安,a@,一组|金波,b@,一组|王才,c@,二组|吴迪,d@,二组",
    ],
)
def test_teams_are_neither_merged_nor_lost(text):
    found = read(text)
    assert (found.teams, found.unanswered) == (["ab", "cd"], [])


def test_a_column_that_varies_within_teams_is_not_a_section():
    found = read("Email,Team,Major|a@,1,CS|b@,1,EE|c@,1,CS|d@,1,EE")
    assert (found.teams, found.asked) == (["abcd"], [])


def test_an_ignored_column_that_looks_like_teams_is_pointed_out():
    rows = [f"P{n},p{n}@x.edu,{'ABC'[n // 2]}" for n in range(6)]
    table = read_text("\n".join(["Name,Email,Table", *rows]))
    assert "Table" in "".join(column_warnings(table, guess_meanings(table)))


@pytest.mark.parametrize(
    "text",
    [
        "Nombre,Correo,Situación|Al,a@,Matriculado|Bo,b@,Baja",
        "Name,Email,State|Al,a@,active|Bo,b@,inactive",
        "Name,Email,Active|Al,a@,1|Bo,b@,0",
        "Name,Email,Enrolled|Al,a@,Y|Bo,b@,N",
        "Email,Registration Status|a@,**Web Registered**|b@,Drop/Delete",
        "Name,Email|Al,a@|Bo (withdrawn),b@",
        "Name,Email,Partner name,Partner email|Al,a@,Bo (withdrawn),b@",
        "Name,Email,Team|Al,a@,Owls|Bo,b@,dropped",
        "Name,Email,Type|Al,a@,Student|Bo,b@,Instructor",
    ],
)
def test_only_enrolled_students_are_imported_by_default(text):
    found = read(text)
    assert (found.students, found.unanswered, bool(found.asked)) == ("a", [], True)


@pytest.mark.parametrize(
    "text",
    [
        "Email,Enrollment Status|a@,E|b@,W",
        "Email,Enrolled|a@,x|b@,",
        "Name,Email,Notes|Al,a@,|Bo,b@,dropped the course in week 2",
        "Name,Email,Notes|Al,a@,|Bo,b@,partner dropped",
    ],
)
def test_an_unclear_status_needs_a_decision(text):
    assert read(text).unanswered


def test_ordinary_values_are_not_flagged_as_doubtful():
    for text in [
        "Email,Role|a@,Team lead|b@,Data analyst",
        "Name,Email,Comments|Al,a@,yes|Bo,b@,waiting for a laptop",
        "Name,Email,Team|Al,a@,Dropped Packets|Bo (Bob),b@,Dropped Packets",
    ]:
        found = read(text)
        assert (found.students, [one for one in found.asked if one.is_doubtful]) == ("ab", [])


def test_enrolment_dates_need_no_answer():
    assert not read("Email,Registered|a@,2027-01-04|b@,2027-01-05").unanswered


def test_a_name_and_an_email_address_may_share_a_cell():
    found = read("Team,Member 1,Member 2,Member 3|Owls,Al Ng (a@),Bo Li - b@,Cy Wu c@")
    assert (found.teams, found.names) == (["abc"], ["Al Ng", "Bo Li", "Cy Wu"])
    assert not read("Name,Email|Al Ng,al ng@").students


def sheet(*people):
    rows = [["Email", "Team"], *([f"{person}@x.edu", 1] for person in people)]
    return {f"A{number}": row for number, row in enumerate(rows, 1)}


def test_extra_sheets_with_other_people_need_a_decision():
    data = workbook(sheet(*"ab"), sheet(*"cd"))
    (name,) = read(data).unanswered
    assert read(data, {name: "import"}).teams == ["ab", "cd"]
    assert read(data, {name: "exclude"}).students == "ab"
    assert read(data, {"sheet-0": "exclude", name: "exclude"}).students == ""
    assert not read(workbook(sheet(*"ab"), sheet("a"))).asked


def test_a_cell_with_too_many_addresses_is_rejected_not_truncated():
    cell = "; ".join(f"student{number}@x.edu" for number in range(99))
    with pytest.raises(Unreadable, match="1,000"):
        read_file(workbook({"A1": ["Section", "Emails"], "A2": ["A", cell]}))
