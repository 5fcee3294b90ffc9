"""The predicted course total in a platform that has columns which this course does not use."""

import pytest

from tests.tournament.classroom.lti.book import CREATED
from tests.tournament.classroom.lti.fake_platform import ACTIVITY
from tests.tournament.classroom.lti.steps import in_both, launch, submit, submit_anyway, sync
from tournament.classroom.courses.lifecycle import archive, create_course
from tournament.classroom.grades import grading_services


@pytest.fixture(params=["last term", "deleted here"])
def essay(request, book, platform):
    """Leave a column behind in which Anna has 4 of 20."""
    old = book.add("Essay", amuller=4)
    book.send(old)
    if request.param == "deleted here":
        grading_services.remove(grading=old, actor=book.ada)
        return
    archive(course=book.course)
    book.course = create_course(name="Next term", owner=book.ada)
    launch(platform, platform.tess, book.staff)
    submit(book.staff.get("/lti/connect/"), course=book.course.pk)
    sync(book.staff)


def predicted(page):
    return {one.person.lti_id: (one.points, one.most) for one in page.context["totals"].totals}


@in_both
@pytest.mark.usefixtures("essay")
def test_an_earlier_column_is_counted_and_named(book, platform):
    page = book.preview(book.add(amuller=18, lwei=10))
    assert predicted(page) == {platform.anna: (22, 40), platform.lin: (10, 20)}
    assert "Essay" in page.context["totals"].unused
    assert page.context["totals"].differs
    assert submit(page).status_code == 422
    book.finish(submit_anyway(page))
    assert predicted(page) == {one: platform.course_total(one) for one in predicted(page)}


@pytest.mark.usefixtures("essay")
def test_an_earlier_column_without_this_courses_students_is_left_out(book, moodle):
    moodle.edit(CREATED, moodle.anna, None)
    moodle.edit(CREATED, moodle.add("Gus", "Graduate", "gus"), 9)
    page = book.preview(book.add(amuller=18))
    assert (predicted(page), page.context["totals"].unused) == ({moodle.anna: (18, 20)}, "")


@pytest.mark.usefixtures("essay")
def test_an_earlier_column_that_cannot_be_read_is_named_and_nothing_is_predicted(book, moodle):
    moodle.intercept = lambda request: f"/{CREATED}/" in request.path and (503, "", {})
    page = book.preview(book.add(amuller=18))
    assert predicted(page) == {}
    assert "Essay" in page.context["totals"].unused
    assert book.finish(submit(page)).context["sent"].confirmed == 1


@pytest.mark.usefixtures("essay")
def test_an_earlier_column_that_is_used_again_counts_once(book, moodle):
    page = book.preview(book.add(amuller=4), {"column": moodle.column_url(CREATED)})
    assert (predicted(page), page.context["totals"].unused) == ({moodle.anna: (4, 20)}, "")


def test_a_teachers_grade_in_the_activitys_own_column_is_counted(book, report, moodle):
    moodle.add_activity_column()
    moodle.edit(ACTIVITY, moodle.lin, 30)
    page = book.preview(report)
    book.finish(submit_anyway(page))
    assert predicted(page) == {one: moodle.course_total(one) for one in (moodle.anna, moodle.lin)}
