"""Tests for the record of grades and for the links when a term ends. See also `test_two_terms`."""

from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection as database
from django.test import Client

from tests.tournament.classroom.lti.book import CREATED, TOTAL, reasons, student
from tests.tournament.classroom.lti.fake_platform import ACTIVITY, CLIENT_ID, FIRST, SECOND
from tests.tournament.classroom.lti.steps import (
    SYNC,
    in_both,
    launch,
    path_of,
    signed_in,
    submit,
    sync,
    verified_launch,
)
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tournament.classroom.courses.lifecycle import archive, create_course
from tournament.classroom.grades.comparison.preview import NO_TEAM
from tournament.classroom.lti import connections, platforms
from tournament.classroom.lti.models import Connection, Platform, SentGrade, Transfer
from tournament.domain.courses.models import Course

DISCONNECT = "/instructor/course/disconnect/"


def status(book, column):
    page = book.staff.get(f"/gradings/{column.pk}/sent/")
    return page.context["sent"].confirmed, reasons(page)


def end_enrolments(platform, *people):
    for one in people:
        platform.people[one].ended = FIRST


def close(book, platform):
    end_enrolments(platform, platform.anna, platform.lin)
    book.staff.get(SYNC)


@pytest.mark.parametrize(
    "begin",
    [
        lambda book, _: book.add(amuller=1),
        lambda book, _: import_roster(book.staff, "Email,Team\nlwei@uni.example,Owls"),
        close,
    ],
)
def test_a_course_that_is_under_way_is_not_offered_for_a_new_link(begin, book, moodle):
    assert launch(moodle, moodle.tess, book.staff, SECOND).context["only"].course == book.course
    begin(book, moodle)
    page = launch(moodle, moodle.tess, book.staff, SECOND)
    assert (path_of(submit(page)), Connection.objects.count()) == ("/lti/connect/", 1)
    submit(page, course=book.course.pk)
    assert Connection.objects.count() == 2


def test_a_form_does_not_connect_the_link_that_another_tab_has_opened(moodle, ada, client_of):
    staff = client_of(ada)
    first, second = (launch(moodle, moodle.tess, staff, one) for one in (FIRST, SECOND))
    assert (submit(first).status_code, Connection.objects.exists()) == (403, False)
    submit(second)
    assert Connection.objects.get().context_id == SECOND


@pytest.mark.database
def test_a_reused_course_leaves_the_last_terms_grades_alone(
    book, report, moodle, make_user, client_of
):
    book.send(report)
    archive(course=book.course)
    successor = make_user("successor")
    book.course = create_course(name="Next term", owner=successor)
    teacher = moodle.add("New", "Teacher", "successor", role="teacher")
    old_staff, book.staff, book.ada = book.staff, client_of(successor), successor
    page = launch(moodle, teacher, book.staff)
    assert (path_of(submit(page)), page.context["only"]) == ("/lti/connect/", None)
    submit(page, course=book.course.pk)
    sync(book.staff)
    again = book.add(amuller=3)
    [destination] = book.preview(again).context["preview"].destinations
    assert "earlier course" in destination.choices[1].label
    book.send(again)
    assert moodle.grades(CREATED) == {"amuller": 17.5, "lwei": 0}
    record = f"/gradings/{report.pk}/sent/"
    assert "2 of 2 grades" in old_staff.get(record).text
    assert record in old_staff.get(report.get_absolute_url()).text
    book.clock.shift(2)
    book.send(again, {"column": moodle.column_url(CREATED)}, tick="all", overlap="on")
    assert set(reasons(old_staff.get(record))) == {"amuller"}


@pytest.mark.database
def test_no_removal_erases_the_record(book, report, connection, moodle, connect):
    book.send(report)
    book.staff.post(DISCONNECT)
    assert status(book, report) == (2, {})
    book.staff.post(DISCONNECT, {"remove": connection.pk})
    assert "Remove section" not in book.staff.get("/instructor/course/").text
    platforms.remove(connection.platform)
    assert status(book, report) == (2, {})
    assert Client().get("/lti/login/", moodle.login_fields(moodle.anna)).status_code == 404
    key = {"issuer": moodle.issuer, "client_id": CLIENT_ID}
    assert platforms.save(**key, **moodle.endpoints()).deployment_ids == []
    platforms.save(**key, deployment_ids="7")
    assert (connect(), Platform.objects.count()) == (connection, 1)
    book.preview(report)  # before a sync, nobody has a user ID
    sync(book.staff)
    assert status(book, report) == (2, {})


def test_another_column_or_a_claimed_roster_entry_keeps_the_record(book, moodle):
    nora = launch(moodle, moodle.add("Nora", "New", "nora")).client
    report = book.add(nora=9)
    book.send(report)
    import_roster(book.staff, "Email\nprivate@uni.example")
    nora.post(f"/join/{student('private').token}/")
    assert student("private").lti_id
    assert status(book, report) == (1, {})
    moodle.add_activity_column()
    book.send(report, {"column": moodle.column_url(ACTIVITY)}, overlap="on")
    assert sorted(SentGrade.objects.values_list("stored", flat=True)) == [9, 45]
    book.enter(report, private=10)
    back = book.preview(report, {"column": moodle.column_url(CREATED)}).context["plan"]
    assert (len(back.updates), back.risky) == (1, [])


def test_a_queued_sending_stops_once_another_column_is_chosen(book, report, moodle):
    book.send(report)
    book.enter(report, amuller=1)
    submit(book.preview(report))
    moodle.add_activity_column()
    book.send(report, {"column": moodle.column_url(ACTIVITY)}, overlap="on")
    assert (moodle.grades(CREATED)["amuller"], moodle.grades(ACTIVITY)["amuller"]) == (17.5, 5)
    assert not book.ada.notices.exists()


@pytest.mark.database
@in_both
def test_a_section_without_students_is_closed_until_they_return(book, report, platform):
    tutor = platform.add("Tom", "Ibarra", "tutor", role="tutor")
    submit(launch(platform, tutor))
    book.send(report)
    end_enrolments(platform, platform.anna, platform.lin)
    page = book.staff.get(SYNC)
    assert (page.context["plan"].missing, "is closed" in page.text) == ([], True)
    end_enrolments(platform, platform.tess, tutor)
    assert book.preview(report).context["plan"].counts == (2, 0, 0, 0)
    book.enter(report, lwei=1)
    book.send(report)
    confirmed, gaps = status(book, report)
    assert (confirmed, "is closed" in gaps["lwei"], len(platform.scores)) == (1, True, 2)
    platform.people[platform.lin].ended = ""
    assert "2 of 2" in book.send(report).text
    assert book.staff.get(SYNC).context["plan"].missing == [student("amuller")]


def test_only_a_grade_that_has_gone_with_its_student_is_no_longer_counted(book, report, moodle):
    moodle.add("Stays", "On", "stays")
    book.send(report)
    end_enrolments(moodle, moodle.anna)
    moodle.move(moodle.lin, "")
    book.staff.get(SYNC)
    confirmed, gaps = status(book, report)
    assert (confirmed, set(gaps)) == (1, {"lwei"})


@pytest.mark.parametrize("row", [{"reason": "Not in this section."}, {"value": None}])
def test_a_preview_restores_a_grade_that_an_earlier_version_stopped_counting(
    row, book, report, moodle
):
    book.send(report)
    end_enrolments(moodle, moodle.anna)
    SentGrade.objects.filter(person=student("amuller")).update(state="left out", **row)
    book.preview(report)
    assert status(book, report) == (2, {})


def test_a_new_column_follows_the_choice_of_only_the_total(book, report, moodle):
    book.send(None)
    extra = book.add("League", amuller=20, is_released=False)
    book.weigh({report: 1, extra: 0})
    page = submit(book.staff.get(f"/gradings/{extra.pk}/publish/"), only=NO_TEAM)
    assert path_of(page) == TOTAL
    page = book.preview(extra)
    assert (submit(page).status_code, "count twice" in page.text) == (422, False)
    book.send(extra, overlap="on")
    assert Course.objects.get().grades_sent == "total"
    moodle.delete_column(CREATED)
    book.send_anyway(report)
    assert (Course.objects.get().grades_sent, TOTAL in book.status()) == ("columns", False)
    assert Transfer.objects.get(grading=None).grades.count() == 2


@pytest.mark.parametrize(
    ("sent", "choice"),
    [([], ""), ([0], ""), ([1], "columns"), ([None, 0], "total"), ([1, None], "total")],
)
def test_an_upgrade_stores_the_choice_that_was_inferred(sent, choice, book, report):
    columns = {None: None, 1: report, 0: book.add("Practice", amuller=1)}
    book.weigh({report: 1, columns[0]: 0})
    for one in sent:
        book.send(columns[one], overlap="on")
    assert Course.objects.get().grades_sent == choice
    Course.objects.update(grades_sent="")
    migration = import_module("tournament.classroom.lti.migrations.0004_grades_sent")
    migration.store_choices(apps, SimpleNamespace(connection=database))
    assert Course.objects.get().grades_sent == choice


def test_an_archived_course_says_why_it_cannot_send(book, report, people):
    archive(course=book.course)
    pages = [one.get(f"/gradings/{report.pk}/send/") for one in (book.staff, people["student"])]
    assert [(one.status_code, "another team" in one.text) for one in pages] == [
        (403, False),
        (403, True),
    ]


def test_an_archived_courses_link_opens_it_as_the_teacher_who_clicked(
    staff, moodle, course, ada, bob, client_of
):
    submit(launch(moodle, moodle.tess, staff))
    archive(course=course)
    following = create_course(name="Next term", owner=bob)
    page = launch(moodle, moodle.tess, client_of(bob))
    assert (signed_in(page), path_of(page)) == (ada, "/courses/first/instructor/")
    opened = verified_launch(moodle, moodle.tess, FIRST)
    assert connections.obvious_course(opened, [following]) is None


def test_the_columns_of_other_grades_are_not_offered(book, report):
    book.send(report)
    [destination] = book.preview(book.add("Quiz", amuller=5)).context["preview"].destinations
    labels = [one.label for one in destination.choices]
    assert ("New column: Quiz" in labels, "Report" in labels) == (True, False)
