"""Tests for the import of marks: how tables are read, and the preview that precedes saving."""

import io
import zipfile
from decimal import Decimal
from pathlib import Path

import pytest
import xlsxwriter
from django.core.files.uploadedfile import SimpleUploadedFile

from tournament.classroom.grades.gradebook import exports
from tournament.classroom.grades.manual import services, sheet
from tournament.classroom.grades.manual.import_plan import plan_import
from tournament.classroom.grades.models import MAX_COMMENT, Grading, Override
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import Enrolment
from tournament.results.exports import tables

ADD = "/instructor/gradebook/columns/new/"
AL, BO, CY = "al@uni.example", "bo@uni.example", "cy@uni.example"
SAMPLES = Path(__file__).parents[3] / "data" / "grade_files"
PEOPLE = [("Al", "Quill", "Owls"), ("Bo", "Marsh", "Owls"), ("Cy", "Fenwick", "Team 2")]


@pytest.fixture(autouse=True)
def students(course):
    """Three students whose student numbers are 1, 2 and 3."""
    for number, (first, last, team) in enumerate(PEOPLE, 1):
        user = User.objects.create(username=f"user{number}", email=f"{number}@home.example")
        details = {"first_name": first, "last_name": last, "email": f"{first.lower()}@uni.example"}
        details |= {"login": f"st010{number}", "number": str(number)}
        Enrolment.objects.filter(user=user).update(**details)
        team, _ = Team.objects.get_or_create(course=course, name=team, slug=team.replace(" ", ""))
        Membership.objects.create(team=team, user=user)


@pytest.fixture
def plan(course):
    def make(table, maximum=20, name="Report", **answers):
        column = Grading(pk=1, course=course, name=name, manual_maximum=Decimal(maximum))
        read = sheet.read_text(table) if isinstance(table, str) else sheet.read_file(table, name)
        found = plan_import(column, read, answers)
        again = plan_import(column, sheet.read_text(read.as_text()), answers)
        assert again.digest == found.digest  # a confirmation sends the cells instead of the file
        return found

    return make


def marks(plan):
    assert plan.is_complete, (plan.problems, plan.questions)
    return {person.first_name: str(one.new) for person, one in plan.awards.items()}


def open_choices(plan):
    (question,) = [one for one in plan.questions if not one.answer]
    assert not plan.awards
    return list(question.choices)


def workbook(*sheets):
    """Each sheet is a list of rows. A cell is a value, or a pair of a value and its format."""
    data = io.BytesIO()
    with xlsxwriter.Workbook(data) as book:
        for rows in sheets:
            page = book.add_worksheet()
            for line, row in enumerate(rows):
                for at, cell in enumerate(row):
                    value, code = cell if isinstance(cell, tuple) else (cell, "General")
                    result = ["#DIV/0!"] if value == "=1/0" else []
                    page.write(line, at, value, book.add_format({"num_format": code}), *result)
    return data.getvalue()


@pytest.mark.parametrize(
    "table",
    [
        f"{AL} 85%\n{BO} 62,5 %",
        f"{AL} 17/20\n{BO} 25 / 40",
        f"Email,Report (out of 40)\n{AL},34\n{BO},25",
        f"Email,Report /40\n{AL},34\n{BO},25",
        f"Email,Report (40 points)\n{AL},34\n{BO},25",
        f"Email,Report (%)\n{AL},85\n{BO},62.5",
        f"Email,Report\nPoints Possible,40\n{AL},34\n{BO},25",
        f"Maximum,40\nName,Email,Report\nAl Quill,{AL},34\nBo Marsh,{BO},25",
        f"Email,Quiz,Max,Report,Max\n{AL},1,5,34,40\n{BO},2,5,25,40",
        f"Email,Report,Out of\n{AL},34,40\n{BO},5,8",
        f"Email,Quiz,Max,Report\n{AL},1,50,17\n{BO},2,50,12.5",
        f"Email,Assignment: Report (Real),Course total (Real)\n{AL},17.00,1\n{BO},12.50,2",
    ],
)
def test_marks_are_converted_from_the_scale_that_the_table_states(plan, table):
    assert marks(plan(table)) == {"Al": "17", "Bo": "12.5"}


@pytest.mark.parametrize(
    "file", ["canvas.csv", "blackboard.txt", "sakai.csv", "moodle-assignment-worksheet.csv"]
)
def test_the_maximum_in_a_platforms_file_is_used(plan, file):
    data = (SAMPLES / file).read_bytes().replace(b"student01@example.edu", AL.encode())
    found = plan(data, name="Agent cup")
    assert (marks(found)["Al"], found.needs_review({})) == ("17.7", True)


def test_the_gradebooks_own_download_is_read_without_its_notes(plan, course, ada):
    column = services.create(course=course, name="Report", maximum=Decimal(40), actor=ada)
    services.import_grades(grading=column, sheet=sheet.read_text(f"{AL} 34\n{BO} EX"), actor=ada)
    with tables.write_rows("book", lambda: exports.table_rows(course), "csv") as file:
        found = plan(file.read())
    assert marks(found) == {"Al": "17", "Bo": "Excused"}
    assert not any(one.comment for one in found.awards.values())


@pytest.mark.parametrize(
    ("table", "scale", "result"),
    [
        (f"Email,Report\n{AL},0.85\n{BO},1\nTotal,1.85", "1", "17"),
        (f"Email,Report (10)\n{AL},8.5", "10", "17"),
        (f"Email,Report\n{AL},8.5\n{BO},7/10", "10", "17"),
        (f"Report out of 10\n{AL},8.5", "10", "17"),
        (f"Email,Report\n{AL},0.85", "20", "0.85"),
    ],
)
def test_an_unclear_scale_is_asked_for(plan, table, scale, result):
    assert scale in open_choices(plan(table))
    assert marks(plan(table, **{"out_of-1": scale}))["Al"] == result


def test_a_workbook_is_read_as_it_is_shown_and_what_is_left_out_is_named(plan):
    rows = [["Email", "Report"], [AL, (0.85, "0%")], [BO, (62.5, '0.0"%"')], [CY, "=1/0"]]
    found = plan(workbook([["Read me"]], [[], *([None, *row] for row in rows)]))
    assert marks(found) == {"Al": "17", "Bo": "12.5"}
    sheets, error = found.left_out
    assert ("Sheet1" in sheets, CY in error, "#DIV/0!" in error) == (True, True, True)


def test_percentages_and_errors_are_read_from_an_opendocument_file(plan):
    def text(value):
        content = f"<text:p>{value}</text:p>"
        return f'<table:table-cell office:value-type="string">{content}</table:table-cell>'

    percent = '<table:table-cell office:value-type="percentage" office:value="0.85"/>'
    error = text("#REF!").replace(
        "office:", 'calcext:value-type="error" office:string-value="" office:'
    )
    gap = '<table:table-cell table:number-columns-repeated="2"/>'
    rows = [(text("Email"), text("Report")), (text(AL), percent), (text(BO), error)]
    body = "".join(f"<table:table-row>{who}{gap}{mark}</table:table-row>" for who, mark in rows)
    spaces = " ".join(f'xmlns:{one}="urn:{one}"' for one in ("office", "table", "text", "calcext"))
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        archive.writestr("mimetype", "application/vnd.oasis.opendocument.spreadsheet")
        archive.writestr("META-INF/manifest.xml", "<manifest/>")
        archive.writestr(
            "content.xml",
            f'<office:document-content {spaces}><table:table table:name="Marks">'
            f'<table:table-row table:number-rows-repeated="3">{gap}</table:table-row>{body}'
            "</table:table></office:document-content>",
        )
    found = plan(data.getvalue())
    assert (marks(found), "#REF!" in found.left_out[0]) == ({"Al": "17"}, True)


@pytest.mark.parametrize(
    "table",
    [
        f"No.,Email,Mark\n1,{AL},A\n2,{BO},B",
        f"Email,Late days\n{AL},2\n{BO},3",
        f"Email,Report (late days)\n{AL},2\n{BO},3",
        f"7,{AL}\n8,{BO}",
        f"{AL},2,good\n{BO},3,poor",
        f"{AL},1\n{BO},2\n{CY},3",
    ],
)
def test_the_only_column_of_numbers_is_not_taken_for_the_marks(plan, table):
    assert len(open_choices(plan(table))) == 1


@pytest.mark.parametrize(
    "table",
    [
        f"{AL} 3\n{BO} 2",
        "Al Quill,3\nBo Marsh,2",
        "st0101\t3\nst0102\t2",
        "Name,Report\nAl Quill,3\nBo Marsh,2",
        "No.,Name,Report\n2,Al Quill,3\n1,Bo Marsh,2",
        f"ID,Email,Report\n2,{AL},3\n1,{BO},2",
        "Report,Student number\n3,1\n2,2",
    ],
)
def test_a_number_that_happens_to_be_a_student_number_names_nobody(plan, table):
    assert marks(plan(table)) == {"Al": "3", "Bo": "2"}


def test_small_numbers_are_read_as_student_numbers_only_after_a_review(plan):
    found = plan("1,3\n2,2")
    assert (marks(found), found.needs_review({})) == ({"Al": "3", "Bo": "2"}, True)


def test_marks_beside_unknown_names_are_not_read_as_student_numbers(plan):
    assert plan("Zoe Other,1,3\nYan Else,2,2").problems


def test_a_number_does_not_overrule_another_students_name(plan):
    assert plan("Student number,Name,Report\n1,Bo Marsh,5").problems


@pytest.mark.parametrize(
    "table",
    [
        "Team,Report\nowls,17\nTeam 2,12",
        "Project group,Report\nOwls,17\n02,12",
        "Name,Report\nOwls,17\nTeam 2,12",
        "Owls 17\nTeam 2 12",
        'Team,Members,Report\nOwls,"Al, Bo",17\nTeam 2,Cy,12',
        'Members,Report\n"Al Quill, Bo Marsh",17\nCy Fenwick,12',
        f'Email,Report\n"{AL}\n{BO}",17\nCy Fenwick <{CY}>,12',
        f"Email,Partner email,Report\n{AL},{BO},17\n{BO},{AL},17\n{CY},-,12",
        f"Email,Partner,Report\n{AL},Bo Marsh,17\n{CY},,12",
        "Student 1,Student 2,Report\nst0101,st0102,17\nst0103,,12",
        "Student 1,Student 2,Report\nAl Quill,Bo Marsh,17\nCy Fenwick,,12",
        f"{AL},{BO},17\n{CY},,12",
    ],
)
def test_every_member_of_a_team_or_pair_gets_its_mark(plan, table):
    found = plan(table)
    assert (marks(found), found.left_out) == ({"Al": "17", "Bo": "17", "Cy": "12"}, [])


def test_a_mark_on_only_one_members_line_needs_a_review(plan):
    found = plan(f"Team,Email,Report\nOwls,{AL},17\n,{BO},")
    assert (marks(found), found.needs_review({})) == ({"Al": "17"}, True)


def test_a_row_about_a_student_is_not_given_to_the_team(plan):
    found = plan("Name,Team,Report\nAl Quill,Owls,17\nZoe Other,Owls,3")
    assert (marks(found), len(found.unknown)) == ({"Al": "17"}, 1)
    assert plan(f"Email,Team,Report\n,Owls,17\n{AL},Owls,3").problems


@pytest.mark.parametrize(
    ("table", "named"),
    [
        ("Team,Report\nTeam 2,12\nHares,3", "Hares"),
        (f"Email,Partner,Report\n{CY},zoe@uni.example,12", "zoe@uni.example"),
        (f"Email,Report,Quiz\n{CY},12,3", "Quiz"),
        (f"Email,Report,Notes\n{CY},12,Probably copied", "Notes"),
        (f"Email,Report\n{CY},12\n{AL},#N/A", "#N/A"),
        (f"Email,Report,Comment\n{CY},12,\n{AL},,See me", AL),
    ],
)
def test_whatever_is_left_out_is_named_and_needs_a_review(plan, table, named):
    found = plan(table)
    assert (marks(found), found.needs_review({})) == ({"Cy": "12"}, True)
    assert [named in text for text in found.left_out] == [True]


def test_a_comment_that_is_too_long_is_refused_and_can_be_left_out(plan):
    table = f"Email,Report,Feedback\n{AL},12,{'x' * (MAX_COMMENT + 1)}"
    assert str(MAX_COMMENT) in plan(table).problems[0]
    assert marks(plan(table, **{"comments-1": "none"})) == {"Al": "12"}


def test_a_decimal_comma_does_not_become_a_comment_unseen(plan):
    assert plan(f"Email,Report,Comment\n{AL},12,5").needs_review({})


def stored():
    rows = Override.objects.values_list("person__first_name", "value", "comment")
    return {name: (float(value), comment) for name, value, comment in rows}


def post(client, url=ADD, **fields):
    return client.post(url, {"name": "Report", "maximum": "20", **fields})


def test_the_page_stores_nothing_until_its_preview_is_confirmed(client_of, ada, course):
    staff = client_of(ada)
    assert 'name="preview" value="on"' in staff.get(ADD).text
    rows = [["Team", "Report", "Comment"], ["Owls", (0.85, "0%"), "Clear, and short"]]
    file = SimpleUploadedFile("marks", workbook(rows, [["Old marks"]]))
    form = post(staff, file=file, preview="on").context["form"]
    fields = {name: form[name].value() for name in ("cells", "unread", "preview")}
    page = post(staff, **fields)
    for text in ("Al Quill", "Bo Marsh", "85%", ">17<", "Clear, and short", "Sheet2"):
        assert text in page.text
    fields["confirmed"] = page.context["plan"].digest
    for change in ({"maximum": "40"}, {"name": "report"}, {"cells": "Owls 17"}):
        assert post(staff, **fields | change).status_code == 200
    assert (Grading.objects.count(), course.events.count()) == (0, 0)
    assert post(staff, **fields).status_code == 302
    assert stored() == {"Al": (17, "Clear, and short"), "Bo": (17, "Clear, and short")}


def test_a_change_of_the_team_after_the_preview_needs_a_new_confirmation(client_of, ada):
    staff, fields = client_of(ada), {"cells": "Owls 17", "preview": "on"}
    digest = post(staff, **fields).context["plan"].digest
    Membership.objects.update(team=Team.objects.get(name="Owls"))
    assert "Cy Fenwick" in post(staff, **fields, confirmed=digest).text
    assert not Override.objects.exists()


def test_a_script_saves_at_once_only_what_needs_no_review(client_of, ada):
    staff = client_of(ada)
    for heading in ("Mark", "Report (out of 40)"):
        assert post(staff, cells=f"Email,{heading}\n{AL},17").status_code == 422
    assert post(staff, cells=f"Email,Report,Comment\n{AL},17,Good\n{BO},9,Late").status_code == 302
    url = f"/gradings/{Grading.objects.get().pk}/column/"
    cells = f"Email,Report,Comment\n{AL},18,\n{BO},9,On time"
    page = post(staff, url, cells=cells)
    assert (page.status_code, "Late" in page.text) == (422, True)
    post(staff, url, cells=cells, confirmed=page.context["plan"].digest)
    assert stored() == {"Al": (18, ""), "Bo": (9, "On time")}


@pytest.mark.parametrize(
    ("comment", "is_damaged"),
    [("?wietna cz???", True), ("Why?? See https://x.example/?page=2", False)],
)
def test_lost_letters_are_pointed_out(plan, comment, is_damaged):
    doubts = plan(f"Email;Report;Comment\n{AL};12;{comment}").doubts
    assert any("CSV UTF-8" in doubt for doubt in doubts) == is_damaged
