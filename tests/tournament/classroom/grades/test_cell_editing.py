"""Tests for typing into a cell of the gradebook, and for excusing a student."""

import re
from decimal import Decimal

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.template.loader import render_to_string
from django.utils.html import strip_tags

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import override, page_of, release
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated, override_services
from tournament.classroom.grades.gradebook import exports, listing
from tournament.classroom.grades.gradebook.cells import Columns
from tournament.classroom.grades.gradebook.student import report_for
from tournament.classroom.grades.gradebook.table import row_of
from tournament.classroom.grades.manual import services
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.selectors import export_rows, preview_of
from tournament.classroom.people.merge_plan import plan_merge
from tournament.web.grades.student_grades_card import student_grades

BOOK = "/instructor/gradebook/"


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def cup(rivals, vic):
    """A column that gives bob 100 and eve 60. vic has no team."""
    tournament = started_tournament(list(rivals))
    play_to_completion()
    column = Grading.objects.create(
        tournament=tournament, name="Cup", parts=parts_of(participation=60, rank=40), weight=1
    )
    calculated.refresh(column)
    return column


@pytest.fixture
def report(cup, course, ada, bob, eve):
    """A manual column that gives bob 10 and eve 20 of 20."""
    column = services.create(course=course, name="Report", maximum=Decimal(20), actor=ada)
    for user, text in ((bob, "10"), (eve, "20")):
        person = user.enrolments.get()
        override_services.enter(grading=column, person=person, text=text, seen="", actor=ada)
    return column


def type_into(client, column, user, text, seen=None):
    """Return the status, and the texts of the error, the cell and the total."""
    if seen is None:
        stored = override_services.override_of(column, user.enrolments.get())
        seen = override_services.version_of(stored)
    response = client.post(page_of(column, user), {"cell": text, "seen": seen})
    answer = response.json()
    return response.status_code, *(strip_tags(answer[key]) for key in ("error", "cell", "total"))


def test_a_typed_grade_is_saved_logged_and_removed(staff, cup, report, eve, course):
    assert type_into(staff, cup, eve, " 72,5") == (200, "", "72.50", "86.25")
    event = course.events.latest("pk")
    assert (str(event.actor), event.sentence) == ("ada", "“Cup” grade of eve: set to 72.5 of 100.")
    assert preview_of(cup).grades[1].reason.endswith("override: set to 72.5 of 100.")
    assert type_into(staff, cup, eve, "") == (200, "", "60.00", "80.00")
    assert type_into(staff, report, eve, "") == (200, "", "\N{EN DASH}", "30.00")


def test_a_percentage_or_fraction_is_a_share_of_the_maximum(staff, report, eve):
    typed = {"85%": "17.00", "62,5 %": "12.50", "17/20": "17.00", "2 / 3": "13.33", "0/5": "0.00"}
    assert {text: type_into(staff, report, eve, text)[2] for text in typed} == typed
    for text in ("101%", "21/20", "1/0", "%", "1/2/3", "-5%"):
        assert type_into(staff, report, eve, text)[0] == 422


def test_a_released_cell_shows_what_the_student_sees_and_what_comes_next(staff, cup, ada, eve):
    release(cup, ada)
    assert type_into(staff, cup, eve, "70")[2:] == ("60.00 → 70.00", "60.00 → 70.00")
    assert cup.grades.get(person__user=eve).value == 60


def test_text_that_is_not_a_grade_changes_nothing(staff, cup, eve, ada):
    for text in ("101", "-1", "+5", "1e2", "NaN", "1.234", "9" * 29, "<b>", "\0", ""):
        status, error, cell, _ = type_into(staff, cup, eve, text)
        assert (status, bool(error), cell) == (422, True, "60.00")
    assert type_into(staff, cup, ada, "5")[0] == 422
    assert not Override.objects.exists()


@pytest.mark.database
def test_the_second_editor_of_a_cell_sees_the_first_value(staff, report, bob, vic):
    seen = re.search(f'{page_of(report, bob)}" data-seen="(.*?)"', staff.get(BOOK).text)[1]
    assert type_into(staff, report, bob, "11", seen)[0] == 200
    for text in ("12", "EX", ""):
        status, error, cell, _ = type_into(staff, report, bob, text, seen)
        assert (status, cell) == (409, "11.00")
        assert "ada changed this grade after you opened the page: set to 11 of 20." in error
    assert [type_into(staff, report, vic, text, "")[0] for text in "12"] == [200, 409]


@pytest.mark.parametrize("text", ["70", "ex"])
def test_a_comment_goes_with_its_value_and_stays_in_the_log(staff, cup, eve, course, text):
    override(staff, cup, eve, 0, comment="Copied")
    type_into(staff, cup, eve, "0,0")
    assert Override.objects.get().comment == "Copied"
    type_into(staff, cup, eve, text)
    assert Override.objects.get().comment == ""
    assert "Copied" in course.events.latest("pk").sentence


def test_a_teams_comment_is_not_sent_with_a_students_own_value(staff, cup, eve, rivals):
    override(staff, cup, rivals[1], 0, comment="Copied")
    override(staff, cup, eve, 5, "adjust")
    assert "Copied" in list(export_rows(cup))[1]["reason"]
    type_into(staff, cup, eve, "70")
    assert "Copied" not in list(export_rows(cup))[1]["reason"]


def test_an_excuse_rescales_the_total_and_reaches_the_student_when_released(
    staff, cup, report, ada, eve, course, client_of
):
    for column in (cup, report):
        release(column, ada)
    assert type_into(staff, cup, eve, "EX")[2:] == ("60.00 → Excused", "80.00 → 100.00")
    assert report_for(eve.pk, course).total.value == 80
    assert not preview_of(cup).lowered
    release(cup, ada)
    page = client_of(eve).get("/my-team/grades/")
    assert (page.context["report"].total.value, page.context["report"].open_share) == (100, 0)
    assert "You are excused" in page.text
    assert not re.search(r"\b0\.00 of 100", page.text)


def test_an_excuse_is_never_exported_or_charted_as_zero(staff, cup, report, eve, vic, course):
    assert override(staff, cup, eve, "", "excuse", comment="").status_code == 302
    for column in (cup, report):
        type_into(staff, column, vic, "EX")
    assert [row["grade"] for row in export_rows(cup)] == [100, "EX", "EX"]
    rows = [
        (row["Cup (out of 100, weight 50%)"], row["total"]) for row in exports.table_rows(course)
    ]
    assert rows == [(100, 75), ("EX", 100), ("EX", None)]
    totals = exports.total_source(course, missing_as_zero=True).grades
    assert [one.value for one in totals] == [75, 100]
    for key, lowest in ((cup.pk, 100), ("total", 75)):
        assert staff.get(BOOK, {"chart": key}).context["chart"].histogram.lowest == lowest
    for name in ("bob", "eve"):
        course.enrolments.filter(user__username=name).update(login=name)
    url, text = f"/gradings/{cup.pk}/fill/", "Student ID,Student Name,Cup [100]\nbob,B,\neve,E,\n"
    page = staff.post(url, {"file": SimpleUploadedFile("a", text.encode())})
    assert [row.value for row in page.context["export"].rows] == [100, None]
    assert "leaves out excused students: eve, vic" in page.text


def test_the_result_beneath_an_excuse_is_not_lowered(staff, cup, ada, eve):
    release(cup, ada)
    type_into(staff, cup, eve, "EX")
    Grading.objects.update(parts=parts_of(participation=30, rank=70))
    release(cup, ada)
    assert str(cup.grades.get(person__user=eve)) == "Excused"
    assert type_into(staff, cup, eve, "")[2] == "Excused → 60.00"
    release(cup, ada)
    assert str(cup.grades.get(person__user=eve)) == "60.00 of 100"


def test_one_grade_is_released_from_its_page_unless_it_has_changed(staff, cup, bob, eve, rivals):
    def release_from(page):
        staff.post(f"/gradings/{cup.pk}/publish/", form_with(page, "only"))
        return {str(one.person): one.value for one in cup.grades.all()}

    pages = [staff.get(page_of(cup, one)) for one in (eve, rivals[0])]
    type_into(staff, cup, bob, "90")
    assert [release_from(page) for page in pages] == [{"eve": 60}] * 2
    assert release_from(staff.get(page_of(cup, rivals[0]))) == {"eve": 60, "bob": 90}


def test_a_team_cannot_be_excused(staff, cup, rivals):
    assert override(staff, cup, rivals[0], "", "excuse").status_code == 422


def test_merging_accounts_asks_before_it_drops_an_excuse(staff, report, ada, eve, vic):
    type_into(staff, report, vic, "EX")
    release(report, ada)
    plan = plan_merge(kept=eve.enrolments.get(), duplicate=vic.enrolments.get())
    asked = [(one.kept, one.duplicate) for one in plan.questions if one.rows]
    assert asked == [("20.00 of 20", "Excused"), ("Set to 20.00", "Excused")]


@pytest.mark.database
def test_one_students_row_equals_the_gradebooks(staff, cup, report, rivals, ada, bob, vic, course):
    rivals[1].memberships.create(user=vic)
    release(cup, ada)
    for column in (cup, report):
        override(staff, column, rivals[1], 7)
    type_into(staff, report, bob, "")
    book = listing.summary_of(Columns.of(course), listing.find_students(course)).book
    for person in course.enrolments.all():
        own, row = row_of(person)
        assert (own.graded, row.cells) == (book.graded, book.cells.get(person.pk, {}))
    card = student_grades(bob.enrolments.get())
    context = {"student_grades": card, "may": {"overrides": True}}
    html = render_to_string("grades/_student_grades.html", context)
    assert all(text in html for text in ("100.00 of 100", "Missing", page_of(report, bob)))
