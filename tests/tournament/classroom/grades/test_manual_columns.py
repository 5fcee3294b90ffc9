"""Tests for manual columns: adding and editing them, and importing their grades."""

from decimal import Decimal

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from tests.tournament.classroom.grades.publishing import release, todo_items
from tournament.classroom.grades.gradebook import exports
from tournament.classroom.grades.manual import services, sheet
from tournament.classroom.grades.manual.import_plan import plan_import
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.platform_export.export import grading_source
from tournament.domain.courses.models import Enrolment
from tournament.results.exports import tables
from tournament.results.exports.rows import Rows

BOOK = "/instructor/gradebook/"
ADD = f"{BOOK}columns/new/"
BOB, EVE = "bob@uni.example", "eve@uni.example"


@pytest.fixture
def staff(client_of, ada, bob, eve):
    Enrolment.objects.filter(user=bob).update(first_name="Bob", last_name="Bär", number="00123")
    Enrolment.objects.filter(user=eve).update(first_name="Eve", last_name="Early", login="ee7")
    return client_of(ada)


@pytest.fixture
def report(staff, course, ada):
    """A column in which bob has 15 of 20."""
    column = services.create(course=course, name="Report", maximum=Decimal(20), actor=ada)
    services.import_grades(grading=column, sheet=sheet.read_text(f"{BOB},15"), actor=ada)
    return column


def submit(staff, url=ADD, file=None, **fields):
    upload = {"file": SimpleUploadedFile("marks", file)} if file else {}
    return staff.post(url, {"name": "Report", "maximum": "20", **upload, **fields}, follow=True)


def edit(staff, column, **fields):
    return submit(staff, f"/gradings/{column.pk}/column/", **fields)


def marks():
    rows = Override.objects.values_list("person__user__username", "kind", "value")
    return {name: "EX" if kind == "excuse" else float(value) for name, kind, value in rows}


def test_a_clean_file_becomes_a_column_that_is_released_and_exported(staff, ada, bob, client_of):
    submit(staff, file=f"\ufeffEmail;Report\r\n{BOB};17,5\r\n{EVE};20\r\n".encode())
    column = Grading.objects.get()
    assert (column.most, column.weight, marks()) == (20, 1, {"bob": 17.5, "eve": 20})
    assert client_of(bob).get("/my-team/grades/").context["report"].items == []
    release(column, ada)
    page = client_of(bob).get("/my-team/grades/")
    assert page.context["report"].total.value == Decimal("87.5")
    assert "gave your work 17.5 of 20." in page.text
    assert "overrid" not in page.text.lower()
    assert {row["notes"] for row in exports.table_rows(column.course)} == {""}
    assert [one.value for one in grading_source(column).grades] == [17.5, 20]


def test_a_new_student_does_not_hold_up_the_export_of_the_total(report, ada, course, make_user):
    services.import_grades(grading=report, sheet=sheet.read_text(f"{EVE} 5"), actor=ada)
    make_user("late")
    assert [one.value for one in exports.total_source(course, missing_as_zero=False).grades] == [
        75,
        25,
    ]


@pytest.mark.parametrize(
    "text",
    [
        f"{BOB}\t12,5\n{EVE}\tex",
        f"{BOB} 12,5\n\nee7  EX\n",
        f'Marks for the report\n\nEmail,Team,Mark,Comment\n{BOB},1,"12,5",Good\n{EVE},2,EX,',
        "Student number;Login;Quiz;Report (out of 20)\n123;;1;12.50000\n;EE7;2;Excused",
        "Student;Grade\nbob;12,5\nee7;EX",
        f"Wer?;Wie gut?\n{BOB};12,5\n{EVE};EX\nnobody@uni.example;-",
        "Bär, Bob;12,5\nEarly, Eve;EX",
        "Bar\tBob\t12.5\nEarly\tEve\tEX",
    ],
)
def test_tables_are_read_as_people_write_them(staff, course, text):
    column = Grading(pk=1, course=course, name="Report", manual_maximum=Decimal(20))
    for table in (sheet.read_text(text), sheet.read_text(sheet.read_text(text).as_text())):
        plan = plan_import(column, table, {"marks_column": "1"} if "Wer?" in text else {})
        assert (plan.problems, plan.unknown) == ([], [])
        assert [str(one.new) for one in plan.awards.values()] == ["12.5", "Excused"]


def test_a_workbook_is_imported_and_every_guess_is_reported(staff):
    rows = Rows({"Name": str, "Sum": lambda _: 40 / 3}, ["Eve Early"])
    with tables.write_rows("marks", lambda: rows, "xlsx") as workbook:
        page = submit(staff, file=workbook.read(), marks_column=1)
    assert marks() == {"eve": 13.33}
    for note in ("come from “Sum”", "by name alone: Eve Early", "Rounded 1 grade"):
        assert note in page.text


@pytest.mark.parametrize(
    ("rows", "message"),
    [
        (f"{EVE},21", "Line 3: 21 is above the maximum of 20."),
        (f"{EVE},-1", "Line 3: “-1” is not a grade."),
        (f"{EVE},12,5", "Line 3 has more cells than the header."),
        (f"{EVE},1\nBOB@uni.example,2", "Line 4: Bob Bär is also on line 2."),
        ("zoe@uni.example,3", "Line 3: zoe@uni.example"),
        ("ada@uni.example,3", "Line 3: ada@uni.example"),
        (f'"{EVE},3\n{EVE},4', "unclosed quotation mark"),
    ],
)
def test_a_bad_row_is_named_and_nothing_is_stored(staff, course, rows, message):
    page = submit(staff, file=f"Email,Mark\n{BOB},10\n{rows}\n".encode())
    assert (page.status_code, message in page.text) == (422, True)
    assert (Grading.objects.count(), course.events.count()) == (0, 0)


def test_names_that_two_students_share_and_conflicting_identifiers_are_refused(staff, vic):
    vic.enrolments.update(first_name="Eve", last_name="Early")
    page = submit(staff, cells="Name,Mark\nEve Early,3", skips_unknown="on")
    assert "2 students are called Eve Early" in page.text
    page = submit(staff, cells=f"Email,Login,Mark\n{BOB},ee7,3", skips_unknown="on")
    assert "more than one person" in page.text
    assert not Grading.objects.exists()


def test_the_column_and_the_skipping_of_rows_are_chosen_without_a_second_upload(staff):
    page = submit(staff, file=f"Email,A,B\n\n{BOB},1,2\nzoe@uni.example,3,4".encode())
    assert [list(one.choices) for one in page.context["plan"].questions] == [["1", "2"]]
    answers = {"cells": page.context["form"]["cells"].value(), "marks_column": 2}
    (unknown,) = submit(staff, **answers).context["plan"].unknown
    assert unknown.startswith("Line 4: zoe@uni.example")
    assert "Skipped 1 row" in submit(staff, **answers, skips_unknown="on").text
    assert marks() == {"bob": 2}


@pytest.mark.database
def test_replacing_grades_needs_a_confirmation_of_exactly_those_grades(staff, report):
    fields = {"cells": f"{BOB},18\n{EVE},9", "name": "Essay"}
    page = edit(staff, report, **fields)
    assert "15 → 18" in page.text
    assert (marks(), Grading.objects.get().name) == ({"bob": 15}, "Report")
    Override.objects.update(value=16)
    page = edit(staff, report, **fields, confirmed=page.context["plan"].digest)
    assert marks() == {"bob": 16}
    edit(staff, report, **fields, confirmed=page.context["plan"].digest)
    assert (marks(), Grading.objects.get().name) == ({"bob": 18, "eve": 9}, "Essay")
    assert report.course.events.filter(sentence__contains="(was: set to 16 of 20)").exists()
    assert "Imported 0 grades" in edit(staff, report, **fields).text


def test_a_new_maximum_keeps_the_marks_and_waits_for_a_release(staff, report, ada, course):
    release(report, ada)
    assert "below the marks of Bob Bär" in edit(staff, report, maximum=10).text
    (asked,) = edit(staff, report, maximum=25).context["obstacles"]
    assert ("75" in asked.cause, "60" in asked.cause, Grading.objects.get().most) == (
        True,
        True,
        20,
    )
    edit(staff, report, maximum=25, confirm=asked.key)
    assert (str(report.grades.get()), len(todo_items(course))) == ("15.00 of 20", 1)
    release(report, ada)
    assert str(report.grades.get()) == "15.00 of 25"


def test_a_column_that_someone_else_changed_is_not_overwritten_unseen(staff, report):
    seen = services.version_of(report)
    edit(staff, report, name="Essay")
    page = edit(staff, report, maximum=30, seen=seen)
    assert (page.status_code, Grading.objects.get().most) == (422, 20)
    edit(
        staff,
        report,
        maximum=30,
        seen=page.context["form"]["seen"].value(),
        confirm=page.context["obstacles"][0].key,
    )
    assert Grading.objects.get().most == 30


@pytest.mark.parametrize("fields", [{"name": "report"}, {"name": "Quiz", "maximum": 0}])
def test_a_column_needs_its_own_name_and_a_maximum(staff, report, fields):
    assert (submit(staff, **fields).status_code, Grading.objects.count()) == (422, 1)


def test_a_new_column_needs_a_weight_once_the_weights_were_chosen(staff, report):
    submit(staff, name="Quiz")
    Grading.objects.filter(pk=report.pk).update(weight=3)
    assert submit(staff, name="Talk").status_code == 422
    submit(staff, name="Talk", weight="0")
    assert [one.weight for one in Grading.objects.all()] == [3, 1, 0]
