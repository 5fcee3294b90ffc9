"""Tests for the ways in which Moodle and Canvas treat grades differently."""

import pytest
from django.db import transaction

from tests.tournament.classroom.lti.book import CREATED, reasons
from tests.tournament.classroom.lti.fake_platform import ACTIVITY, FIRST, SECOND, THIRD, Entry
from tests.tournament.classroom.lti.steps import in_both, in_canvas, sync
from tournament.classroom.grades.models import Grade
from tournament.classroom.lti.messages import read_error
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Enrolment


@pytest.mark.parametrize(("maximum", "rescales"), [(40, True), (40, False), (7, True), (130, True)])
def test_a_new_maximum_keeps_own_and_teachers_grades_apart(maximum, rescales, book, moodle):
    report = book.add(amuller=16, lwei="6.67")
    book.send(report)
    moodle.set_maximum(CREATED, maximum, rescales=rescales)
    moodle.edit(CREATED, moodle.anna, 16 if maximum > 20 else 2)  # the number that was sent
    for mark in (14, 15):
        book.enter(report, lwei=mark)
        assert set(reasons(book.send(report))) == {"amuller"}
        assert moodle.grades(CREATED)["lwei"] == mark * maximum / 20


@in_both
def test_a_grade_that_was_removed_there_comes_back_only_if_ticked(book, report, platform):
    book.send(report)
    getattr(platform, "excuse", lambda *cell: platform.edit(*cell, None))(CREATED, platform.anna)
    assert "excused" in reasons(book.send(report))["amuller"]
    book.clock.shift(2)
    platform.edit(CREATED, platform.lin, 4)
    book.send(report, tick="all")  # which leaves out what was declined before
    assert platform.grades(CREATED) == {"amuller": None, "lwei": 0}
    book.send(report, tick="declined")
    assert platform.grades(CREATED) == {"amuller": 17.5, "lwei": 0}


def test_a_grade_that_moodle_has_capped_is_not_asked_about_again(book, moodle):
    report = book.add(amuller=25, lwei=1)
    book.send(report, tick="all")
    for _ in range(2):
        plan = book.preview(report).context["plan"]
        assert (plan.risky, plan.declined, len(plan.left_out)) == ([], [], 1)
        book.send(report)
    assert len(moodle.scores) == 2


def test_moodles_own_forms_cause_no_question_and_no_new_score(book, report, moodle):
    book.send(report)
    moodle.save_single_view(CREATED)
    moodle.save_grade_form(CREATED, moodle.anna)
    moodle.entries[CREATED, moodle.lin].is_excluded = True
    assert len(book.preview(report).context["plan"].current) == 2
    book.enter(report, amuller=1, lwei=2)
    assert "2 of 2" in book.send(report).text
    assert moodle.course_total(moodle.lin) == (0, 0)


def test_an_activity_without_a_grade_type_is_not_believed(book, report, moodle):
    moodle.add_activity_column(is_graded=False)
    found = reasons(book.send(report, {"column": moodle.column_url(ACTIVITY)}))
    assert ["does not show it" in one for one in found.values()] == [True, True]


def test_maintenance_and_an_unreachable_key_set_are_told_apart(book, report, moodle):
    moodle.is_in_maintenance = True
    assert "not responding" in book.preview(report).text
    moodle.is_in_maintenance, moodle.can_fetch_keys = False, False
    assert "/lti/keys/" in book.preview(report).text


@in_canvas
def test_canvas_gets_one_comment_for_each_change_and_retries_an_old_timestamp(
    book, report, platform
):
    book.send(report)
    book.send(report)
    book.clock.shift(2)
    platform.edit(CREATED, platform.anna, 18, "Well done")  # in the second of the next score
    assert "2 of 2" in book.send(report, tick="all").text
    comments = [platform.entries[CREATED, one].comments for one in (platform.anna, platform.lin)]
    assert list(map(len, comments)) == [3, 1]


@in_canvas
def test_the_reason_that_canvas_gives_is_shown(book, report, platform):
    platform.unpublished.add(CREATED)
    assert ["unpublished" in one for one in reasons(book.send(report)).values()] == [True, True]


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        ({"errors": [{"message": "No\nway"}]}, "No way"),
        ({"errors": {"message": ["x"]}}, ""),
        ({"errors": []}, ""),
        ([], ""),
    ],
)
def test_any_body_of_an_error_can_be_read(body, reason):
    assert read_error(body) == reason


@in_canvas
def test_a_preview_of_1000_students_in_canvas_needs_at_most_50_requests(book, platform, connect):
    sections = (FIRST, SECOND, THIRD)
    connect(SECOND), connect(THIRD)
    for number in range(998):
        platform.add("S", f"N{number}", f"s{number}", sections=sections[number % 3])
    sync(book.staff)
    report = book.add(amuller=1)
    others = Enrolment.objects.filter(role="student", grades=None)
    with transaction.atomic():
        lock(book.course)
        Grade.objects.bulk_create(
            Grade(grading=report, person=one, value=1, most=20) for one in others
        )
    tagged = {"label": "Report", "scoreMaximum": 20, "tag": f"pacman-{book.course.pk}-{report.pk}"}
    for section in sections:
        column = platform.add_column(tagged, section)
        for member in platform.members(section):
            platform.entries[column, member["user_id"]] = Entry(1, "", 20, 0)
    platform.requests.clear()
    page = book.preview(report)
    assert len(page.context["plan"].current) == 1000
    assert len(platform.requests) <= 50
    assert len(page.content) < 150_000
