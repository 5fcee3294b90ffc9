"""Tests for what the site says about the grades in the platform."""

import pytest

from tests.tournament.classroom.lti.book import CREATED, GRADEBOOK, TOTAL, reasons, student
from tests.tournament.classroom.lti.fake_platform import ACTIVITY
from tests.tournament.classroom.lti.steps import in_both, launch, path_of, submit, sync
from tests.tournament.factories import make_tournament
from tournament.classroom.archive_warnings import archive_warnings
from tournament.classroom.grades import grading_services
from tournament.classroom.grades.comparison.preview import NO_TEAM
from tournament.classroom.lti import read_back
from tournament.classroom.people.merge_plan import plan_merge
from tournament.classroom.people.merging import merge
from tournament.domain.courses.models import Enrolment

SENT_TOTAL = f"{GRADEBOOK}sent/"


def dashboard(book):
    return [one.sentence for one in book.staff.get("/instructor/").context["needs"]]


def end_of_term(book):
    book.course.refresh_from_db()
    return [one.sentence for one in archive_warnings(book.course)]


@pytest.mark.database
def test_new_weights_make_exactly_the_changed_totals_outdated(book, report, moodle):
    quiz = book.add("Quiz", amuller=10, lwei=0)
    assert "2 of 2 grades" in book.send(None).text
    book.weigh({report: 3, quiz: 1})
    assert "needs to be sent again" in book.status()
    page = book.staff.get(SENT_TOTAL)
    assert "1 of 2 grades" in page.text
    assert {login: "had 68.75" in text for login, text in reasons(page).items()} == {"amuller": 1}
    book.weigh({report: 2, quiz: 2})
    assert "2 of 2 grades" in book.status()
    book.weigh({report: 0, quiz: 0})
    assert "0 of 2 grades" in book.status()


def test_every_other_cause_of_a_new_total_is_noticed(book, report, moodle):
    quiz = book.add("Quiz", amuller=10, lwei=0)
    book.send(None, {"missing": "zero"})
    moodle.add("Olive", "Late", "olive")
    sync(book.staff)
    assert "2 of 3 grades" in book.status()
    assert "3 of 3 grades" in book.send(None).text  # missing grades still count as 0
    grading_services.remove(grading=quiz, actor=book.ada)
    assert "2 of 3 grades" in book.status()
    book.enter(report, lwei="EX")
    assert set(reasons(book.staff.get(SENT_TOTAL))) == {"amuller", "lwei"}
    assert not book.preview(None, {"missing": ""}).context["selection"].missing_as_zero


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (lambda moodle: moodle.edit(CREATED, moodle.anna, 9), "changed in Moodle, to 9"),
        (lambda moodle: moodle.edit(CREATED, moodle.anna, None), "removed"),
        (lambda moodle: moodle.set_maximum(CREATED, 50, rescales=False), "maximum has changed"),
        (lambda moodle: moodle.delete_column(CREATED), "column has been deleted"),
    ],
)
def test_a_loss_that_a_preview_sees_is_no_longer_counted(change, reason, book, report, moodle):
    page = book.send(report)
    change(moodle)
    book.preview(report)
    assert reason in reasons(book.staff.get(path_of(page)))["amuller"]


def test_grades_that_others_replace_in_the_only_column_are_not_counted(book, report, moodle):
    moodle.manages_columns = False
    moodle.add_activity_column()
    launch(moodle, moodle.anna)
    page = book.send(report)
    book.send_anyway(book.add("Quiz", amuller=10), tick="all")
    assert moodle.grades(ACTIVITY) == {"amuller": 50, "lwei": 0}
    assert set(reasons(book.staff.get(path_of(page)))) == {"amuller"}


def test_a_merge_keeps_the_record_of_what_was_sent(book, report, make_user):
    book.send(report)
    pair = {"kept": make_user("anna").enrolments.get(), "duplicate": student("amuller")}
    merge(**pair, answers={}, seen=plan_merge(*pair.values()).digest, actor=book.ada)
    assert "2 of 2 grades" in book.status()


def test_archiving_warns_of_grades_that_are_not_in_the_platform(book, report, moodle):
    assert end_of_term(book) == ["The “Report” grades have not been sent to Moodle."]
    moodle.locked.add((CREATED, moodle.lin))
    book.send(None)
    assert end_of_term(book) == ["Term grade: 1 of 2 grades are in Moodle."]
    moodle.locked.clear()
    book.send(None)
    assert end_of_term(book) == []


@in_both
def test_the_preview_predicts_each_course_total(book, report, platform):
    platform.add("Olive", "Absent", "olive")
    sync(book.staff)
    platform.add("Nora", "New", "nora")
    quiz = book.add("Quiz", amuller=5, lwei=10, olive=20)
    book.weigh({report: 3, quiz: 1})
    page = book.preview(report)
    assert page.context["plan"].ungraded == [student("olive")]
    assert ("Olive Absent" in page.text, "Nora New" in page.text) == (True, True)
    book.send_anyway(report)
    platform.edit(CREATED, platform.lin, 6)
    page = book.preview(quiz)
    assert "Olive Absent will have 20 of 20 (100%), against 25% here" in page.text
    assert ("final score" in book.preview(report).text) == (platform.name == "Canvas")
    predicted = {one.person.lti_id: one[2:4] for one in page.context["totals"].totals}
    book.finish(submit(page))
    assert len(predicted) == 3
    assert predicted == {user_id: platform.course_total(user_id) for user_id in predicted}


def test_the_prediction_has_every_grade_that_moodle_counts(book, report, moodle):
    quiz, oral = book.add("Quiz", amuller=5), book.add("Oral", lwei=2)
    book.send(report)
    book.send(quiz)
    moodle.set_maximum(CREATED, 50, rescales=False)
    moodle.edit(CREATED + 1, moodle.lin, 7)  # who has no such grade here
    submit(book.preview(oral))
    page = book.preview(quiz)
    predicted = {one.person.lti_id: one[2:4] for one in page.context["totals"].totals}
    book.finish(page)
    assert predicted == {one: moodle.course_total(one) for one in (moodle.anna, moodle.lin)}
    assert "0 of 2" in book.staff.get(f"/gradings/{report.pk}/sent/").text


@pytest.mark.parametrize("is_slow", [False, True])
def test_no_total_is_predicted_without_all_columns(is_slow, book, report, moodle, monkeypatch):
    book.send(report)
    if is_slow:
        monkeypatch.setattr(read_back, "OPTIONAL_SECONDS", 0)
    else:
        moodle.intercept = lambda request: f"/{CREATED}/" in request.path and (503, "", {})
    page = book.preview(book.add("Quiz", amuller=5))
    assert (len(page.context["totals"].totals), "will have" in page.text) == (0, False)
    assert "1 of 1" in book.finish(submit(page)).text


def test_the_dashboard_mentions_grades_until_nothing_is_left_to_do(book, report, moodle):
    assert dashboard(book) == ["The “Report” grades have not been sent to Moodle."]
    make_tournament()  # ends the checklist
    for url in ("/instructor/", "/instructor/gradebook/"):
        page = book.staff.get(url)
        assert "have not been sent" in page.text
        assert page.context["step"].url == TOTAL
    moodle.locked.add((CREATED, moodle.lin))
    page = submit(book.preview(report))
    assert dashboard(book) == []
    book.finish(page)
    assert dashboard(book) == ["Report: 1 of 2 grades are in Moodle."]
    book.enter(report, lwei="EX")
    book.clock.shift(2)
    moodle.edit(CREATED, moodle.anna, 3)
    book.send(report)
    assert (dashboard(book), len(end_of_term(book))) == ([], 1)
    book.enter(report, amuller=4)
    assert dashboard(book) == ["“Report” needs to be sent again: 0 of 2 grades are in Moodle."]


def test_the_total_is_not_sent_on_top_of_its_columns(book, report, moodle):
    book.send(report)
    assert TOTAL not in book.status()
    page = book.preview(None)
    assert "count twice" in page.text
    assert submit(page).status_code == 422
    moodle.delete_column(CREATED)
    assert "2 of 2 grades" in book.send(None).text
    assert moodle.course_total(moodle.anna) == (87.5, 100)
    assert f"/gradings/{report.pk}/send/" not in book.status()
    book.enter(report, amuller=1, is_released=False)
    page = submit(book.staff.get(f"/gradings/{report.pk}/publish/"), only=NO_TEAM)
    assert path_of(page) == TOTAL


def test_an_overlap_is_confirmed_once_for_each_column(book, report, moodle):
    submit(book.preview(None))  # the total's column does not exist yet
    assert book.preview(report).context["plan"].overlaps == ["Term grade"]
    book.send(report, overlap="on")
    book.enter(report, amuller=2)
    assert "2 of 2 grades" in book.send(report).text
    moodle.add_activity_column()
    plan = book.preview(report, {"column": moodle.column_url(ACTIVITY)}).context["plan"]
    assert (set(plan.overlaps), plan.was_overlap_allowed) == ({"Report", "Term grade"}, False)


def test_a_column_that_was_deleted_here_is_pointed_out(book, report):
    quiz = book.add("Quiz", amuller=10)
    book.send(quiz)
    grading_services.remove(grading=quiz, actor=book.ada)
    assert "“Quiz”" in book.preview(report).context["totals"].unused


def test_namesakes_can_be_told_apart(book, moodle):
    Enrolment.objects.filter(login="amuller").update(first_name="Lin", last_name="Wei")
    report = book.add(amuller=1, lwei=1)
    book.send(report)
    moodle.edit(CREATED, moodle.lin, 15)
    ticks = book.preview(report).text.partition('id="risky"')[2]
    assert ("lwei" in ticks, "amuller" in ticks) == (True, False)
    assert "lwei" in book.send(report).text
