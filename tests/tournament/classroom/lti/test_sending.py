"""Tests for previewing, sending and confirming grades."""

import random
from datetime import timedelta
from decimal import Decimal

import pytest

from tests.tournament.classroom.lti.book import CREATED, TOTAL, reasons
from tests.tournament.classroom.lti.fake_canvas import Canvas
from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import ACTIVITY
from tests.tournament.classroom.lti.steps import launch, path_of, signed_in, submit, sync
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_played_tournament
from tournament.classroom.courses.lifecycle import archive
from tournament.classroom.deletion.courses import delete_course, remove_rows
from tournament.classroom.grades import grading_services
from tournament.classroom.grades.comparison.preview import NO_TEAM
from tournament.classroom.grades.models import Grading
from tournament.classroom.lti import sender
from tournament.classroom.lti.comments import read_comment
from tournament.classroom.lti.models import Connection, SectionMember, SentGrade, Transfer
from tournament.classroom.privacy.deletion import delete_person
from tournament.core.background import work
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Tournament

SCOPE = "https://purl.imsglobal.org/spec/lti-ags/scope/"


@pytest.mark.database
def test_a_release_leads_to_a_preview_and_to_confirmed_grades(book, moodle):
    report = book.add(amuller="17,5", lwei=0, is_released=False)
    assert "not been released" in book.preview(report).text
    page = submit(book.staff.get(f"/gradings/{report.pk}/publish/"), only=NO_TEAM)
    page = book.staff.get(page.context["totals"].choices[0].url)
    assert path_of(page) == f"/gradings/{report.pk}/send/"
    assert (moodle.columns, moodle.scores) == ({}, [])
    page = submit(page)
    assert "0 of 2 grades are in Moodle" in page.text
    assert "2 of 2 grades are in Moodle" in book.finish(page).text
    assert moodle.columns[CREATED]["label"] == "Report"
    assert moodle.grades(CREATED) == {"amuller": 17.5, "lwei": 0}
    assert "17.5 of 20" in moodle.entries[CREATED, moodle.anna].feedback
    for url in ("/instructor/gradebook/", report.get_absolute_url()):
        assert "2 of 2 grades are in Moodle" in book.staff.get(url).text


def test_assistants_see_the_outcome_but_cannot_send(book, report, people):
    book.send(report)
    urls = (f"/gradings/{report.pk}/sent/", f"/gradings/{report.pk}/send/", TOTAL)
    assert [people["assistant"].get(url).status_code for url in urls] == [200, 403, 403]
    assert [people["student"].get(url).status_code for url in urls] == [403, 403, 403]


def test_only_released_changes_are_sent_and_only_once(book, report, moodle):
    book.send(report)
    book.enter(report, amuller=19, is_released=False)
    assert "have not been released" in book.preview(report).text
    book.send(report)
    assert len(moodle.scores) == 2
    book.enter(report)
    assert "1 of 2 grades are in Moodle" in book.status()
    [row] = book.preview(report).context["plan"].updates
    assert (row.old, row.value) == (Decimal("17.5"), 19)
    book.send(report)
    assert (len(moodle.scores), len(moodle.columns)) == (3, 1)
    assert not book.ada.notices.exists()
    assert "17.5" not in moodle.entries[CREATED, moodle.anna].feedback


def test_a_teachers_grade_is_overwritten_only_if_ticked_and_feedback_is_kept(book, report, moodle):
    book.send(report)
    old = moodle.entries[CREATED, moodle.anna].feedback
    moodle.edit(CREATED, moodle.anna, 18, f"Well done <3\n{old}")
    assert "Overwrites 18" in reasons(book.send(report))["amuller"]
    assert moodle.grades(CREATED)["amuller"] == 18
    moodle.edit(CREATED, moodle.anna, 18)  # in this very second, which Moodle answers with 409
    [row] = book.preview(report).context["plan"].declined
    assert reasons(book.send(report, tick=row.key)) == {}
    entry = moodle.entries[CREATED, moodle.anna]
    assert (entry.score, entry.feedback) == (17.5, f"Well done <3\n{old}")


def test_hidden_or_formatted_feedback_needs_a_tick(book, report, moodle):
    book.send(report)
    book.enter(report, amuller=19)
    moodle.edit(CREATED, moodle.anna, 17.5, '<p>See <a href="https://uni.example/a">this</a></p>')
    moodle.edit(CREATED, moodle.lin, None, "Come and see me")
    assert set(reasons(book.send(report))) == {"amuller", "lwei"}
    assert moodle.entries[CREATED, moodle.lin].feedback == "Come and see me"
    book.send(report, tick="declined")
    assert "See this (https://uni.example/a)\n" in moodle.entries[CREATED, moodle.anna].feedback


def test_formatted_feedback_keeps_its_text_and_loses_an_old_explanation():
    old = "[Pacman grade explanation]<br>Old &amp; wrong<br>[End of Pacman grade explanation]"
    found, is_formatted = read_comment(f"<p>a &lt; b</p><ul><li>One</li></ul><p>{old}</p>", "New")
    assert (found.comment, found.is_outdated, is_formatted) == ("a < b\n- One", True, True)
    assert read_comment("if a<b and c>d", "New")[0].comment == "if a<b and c>d"


def test_an_excuse_or_a_removed_grade_erases_nothing(book, report, moodle):
    book.send(report)
    book.enter(report, amuller="EX", lwei="")
    found = book.preview(report).context["plan"].left_out
    assert [row.obstacle.rpartition(" keeps ")[2] for row in found] == ["17.5.", "0."]
    assert "0 of 2" in book.send(report).text
    assert (moodle.grades(CREATED), len(moodle.scores)) == ({"amuller": 17.5, "lwei": 0}, 2)


def test_each_grade_that_does_not_arrive_has_its_reason(book, moodle, bob):
    tutor, sam = moodle.add("Tom", "Ibarra", "tutor", role="tutor"), moodle.add("Sam", "P", "sam")
    moodle.add("Max", "Imum", "max")
    sync(book.staff)
    moodle.people[sam].is_suspended = True
    Enrolment.objects.filter(user=bob).update(login="bob")
    page = book.send(book.add(amuller=10, lwei=11, tutor=0, sam=12, bob=13, max=25), tick="all")
    assert "2 of 6 grades are in Moodle" in page.text
    notices = book.staff.get("/my-team/notices/").text
    assert "2 of 6 grades are in Moodle" in notices
    assert path_of(page) in notices
    found = reasons(page)
    assert "not be a student" in found["tutor"]
    assert "not an active student" in found["sam"]
    assert "Sync the roster" in found["bob"]
    assert "stored 20" in found["max"]
    assert moodle.grades(CREATED) == {"amuller": 10, "lwei": 11, "max": 20}
    assert sum(f'"{tutor}"' in request.body for request in moodle.requests) == 1


def test_two_accounts_of_one_student_get_no_grade_until_they_are_merged(book, moodle, make_user):
    make_user("anna", email="amuller@uni.example")
    Enrolment.objects.filter(user__username="anna").update(lti_id=moodle.anna, login="anna")
    assert set(reasons(book.send(book.add(amuller=1, anna=2, lwei=3)))) == {"amuller", "anna"}
    assert moodle.grades(CREATED) == {"lwei": 3}


def test_grades_are_scaled_into_the_activitys_column_where_an_override_stays(book, report, moodle):
    moodle.manages_columns = False
    moodle.add_activity_column()
    launch(moodle, moodle.anna)
    moodle.edit(ACTIVITY, moodle.lin, 40)
    assert "kept 40" in reasons(book.send(report, tick="all"))["lwei"]
    assert moodle.grades(ACTIVITY) == {"amuller": 87.5, "lwei": 40}
    assert len(book.preview(report).context["plan"].risky) == 1


def test_the_chosen_column_is_remembered_and_a_new_maximum_rescales(book, report, moodle):
    moodle.add_activity_column()
    book.send(report, {"column": moodle.column_url(ACTIVITY)})
    book.clock.shift(2)
    moodle.columns[ACTIVITY]["scoreMaximum"] = 40
    book.send(report)
    assert (moodle.grades(ACTIVITY)["amuller"], len(moodle.columns)) == (35, 1)


def test_two_columns_with_one_name_do_not_share_a_destination(book, report, moodle):
    book.send(report)
    quiz = book.add("Quiz", amuller=5)
    Grading.objects.update(name="Report")
    book.send(quiz)
    assert [moodle.grades(one)["amuller"] for one in moodle.columns] == [17.5, 5]


def test_a_platform_that_hides_its_columns_scales_the_grades_itself(book, report, moodle):
    moodle.add_activity_column()
    launch(moodle, moodle.anna)
    scopes = [f"{SCOPE}score", f"{SCOPE}result.readonly"]
    Connection.objects.update(grade_scopes=scopes)
    assert "2 of 2" in book.send(report).text
    assert moodle.grades(ACTIVITY) == {"amuller": 87.5, "lwei": 0}
    assert book.preview(report).context["plan"].ready == []
    Connection.objects.update(grade_scopes=scopes[:1])  # it would not reveal what is overwritten
    assert "does not accept grades" in book.preview(report).text


def test_a_locked_column_is_not_retried_for_ever(book, report, moodle):
    moodle.locked.add(CREATED)
    assert ["locked" in reason for reason in reasons(book.send(report)).values()] == [True, True]
    assert sum(request.path.endswith("/scores") for request in moodle.requests) == 6
    moodle.locked.clear()
    assert "2 of 2" in book.send(report).text


@pytest.mark.parametrize("status", [500, 503, None])
def test_an_outage_halfway_only_delays_the_rest(status, book, report, moodle):
    page = submit(book.preview(report))
    moodle.intercept = lambda request: moodle.scores and (status, "", {})
    for _ in range(7):
        book.run()
    assert "keeps trying" in book.staff.get(path_of(page)).text
    moodle.intercept = lambda request: None
    assert "2 of 2" in book.finish(page).text
    assert not book.ada.notices.exists()
    assert len(moodle.scores) == 2


def test_a_long_outage_ends_the_transfer_with_a_reason(book, report, moodle):
    page = submit(book.preview(report))
    moodle.intercept = lambda request: (503, "", {})
    assert "not responding" in book.preview(report).text
    book.run()
    book.clock.shift(sender.GIVE_UP_AFTER + timedelta(hours=1))
    assert ["Not confirmed" in one for one in reasons(book.finish(page)).values()] == [True, True]


def test_changes_on_either_side_after_the_preview_are_not_overwritten(book, report, moodle):
    book.send(report)
    book.enter(report, amuller=1, lwei=2)
    page = book.preview(report)
    moodle.edit(CREATED, moodle.anna, 5)
    assert submit(page, tick="all").status_code == 422
    page = submit(book.preview(report), tick="all")
    moodle.edit(CREATED, moodle.anna, 6)
    book.enter(report, lwei=3)
    assert set(reasons(book.finish(page))) == {"amuller", "lwei"}
    assert moodle.grades(CREATED) == {"amuller": 6, "lwei": 0}


def test_a_deleted_column_ends_the_transfer_and_is_then_created_again(book, report, moodle):
    book.send(report)
    book.enter(report, amuller=1)
    page = submit(book.preview(report))
    moodle.delete_column(CREATED)
    assert "deleted" in reasons(book.finish(page))["amuller"]
    assert "2 of 2" in book.send(report).text


def test_sending_twice_creates_one_column_and_never_two_workers(book, report, moodle):
    page = book.preview(report)
    submit(page)
    submit(page)
    assert work.claim(Transfer, Transfer.objects.get().pk)
    assert "being sent" in submit(page).text
    book.clock.shift(work.LEASE * 2)
    assert "2 of 2" in book.finish(submit(page)).text
    assert (len(moodle.columns), len(moodle.scores)) == (1, 2)


def test_the_total_has_only_released_grades(book, report, moodle):
    moodle.add("Olive", "Absent", "olive")
    sync(book.staff)
    quiz = book.add("Quiz", amuller=10, lwei=10, olive=10, is_released=False)
    assert "Not released yet: Quiz" in book.preview(None).text
    assert "missing: Report" in reasons(book.send(None))["olive"]
    assert moodle.grades(CREATED) == {"amuller": 87.5, "lwei": 0}
    book.enter(quiz)
    book.enter(report, olive=20, is_released=False)
    assert "not released" in reasons(book.send(None, {"missing": "zero"}))["olive"]
    book.enter(report, olive="", is_released=False)
    book.send(None, {"missing": "zero"})
    assert moodle.grades(CREATED) == {"amuller": 68.75, "lwei": 25, "olive": 25}


def test_grades_whose_results_are_hidden_again_are_not_sent(book, moodle):
    cup = make_played_tournament(2)
    column = Grading.objects.create(
        tournament=cup, name="Cup", parts=parts_of(participation=5), absent_get_zero=True, weight=1
    )
    book.enter(column)
    assert len(book.preview(column).context["plan"].ready) == 2
    Tournament.objects.update(shown_until=cup.started_at - timedelta(days=1))
    assert book.preview(column).context["plan"].ready == []
    assert "no total" in book.preview(None).text


@pytest.mark.database
def test_sent_grades_go_with_their_student_column_and_course(book, report, moodle, robotics):
    book.send(report)
    book.send(None, overlap="on")
    delete_person(user=signed_in(launch(moodle, moodle.anna)))
    assert (SentGrade.objects.count(), SectionMember.objects.count()) == (2, 1)
    grading_services.remove(grading=report, actor=book.ada)
    assert Transfer.objects.get().grading is None
    archive(course=book.course)
    delete_course(course=book.course, actor=book.ada)
    remove_rows(book.course, 60)
    assert not (SentGrade.objects.exists())
    assert not (Connection.objects.exists())


@pytest.mark.parametrize(("seed", "product"), list(enumerate([Moodle] * 5 + [Canvas] * 2)))
def test_random_failures_lose_and_duplicate_nothing(seed, book, platform, monkeypatch):
    chance = random.Random(seed)
    logins = [f"s{number}" for number in range(12)]
    for login in logins:
        platform.add("S", login.upper(), login)
    sync(book.staff)
    marks = {login: chance.randrange(21) for login in logins}
    page = submit(book.preview(book.add(**marks)))
    platform.page_size = 5
    monkeypatch.setattr(sender, "BATCH_SECONDS", chance.choice([0, 10]))

    def fail(request):
        if chance.random() > 0.12:
            return None
        if request.method == "POST" and "token" not in request.path and chance.random() < 0.5:
            platform.serve(request)  # the request takes effect, but its answer is lost
        return chance.choice([None, 429, 502, 503]), "", {}

    platform.intercept = fail
    assert "12 of 12" in book.finish(page).text
    assert (platform.grades(CREATED), len(platform.scores), len(platform.columns)) == (marks, 12, 1)
