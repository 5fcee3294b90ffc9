"""Tests for several sections that share one course."""

import random
from collections import Counter

import pytest

from tests.tournament.classroom.lti.book import reasons, student
from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import (
    CLIENT_ID,
    DEPLOYMENT_ID,
    FIRST,
    SECOND,
    THIRD,
)
from tests.tournament.classroom.lti.steps import (
    SYNC,
    in_both,
    in_canvas,
    launch,
    path_of,
    signed_in,
    submit,
    sync,
)
from tests.tournament.classroom.rosters.import_helpers import import_roster
from tournament.classroom.lti import platforms, sender
from tournament.classroom.lti.models import Connection, Transfer
from tournament.classroom.lti.remote.services import key_set
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.models import Enrolment

DISCONNECT = "/instructor/course/disconnect/"


@pytest.fixture
def evening(book, platform, connect):
    """A second section, whose only student is Berta."""
    platform.berta = platform.add("Berta", "Lund", "blund", sections=SECOND)
    section = connect(SECOND)
    sync(book.staff)
    return section


@pytest.fixture
def report(evening, book):
    return book.add(amuller=17, lwei=3, blund=12)


def enrolled():
    students = Enrolment.objects.filter(role="student", has_left=False)
    return {email.partition("@")[0] for email in students.values_list("email", flat=True)}


def fail_in(section, answer=(503, "", {})):
    return lambda request: answer if f"/{section}/" in request.path else None


@pytest.mark.database
@in_both
def test_teams_mix_sections_and_each_grade_goes_to_its_own(book, report, platform):
    import_roster(book.staff, "Email,Team\namuller@uni.example,Owls\nblund@uni.example,Owls")
    berta = signed_in(launch(platform, platform.berta, section=SECOND))
    assert team_of(berta.enrolments.get()) == team_of(student("amuller"))
    assert "3 of 3 grades are in" in book.send(report).text
    assert platform.grades_in(FIRST, "Report") == {"amuller": 17, "lwei": 3}
    assert platform.grades_in(SECOND, "Report") == {"blund": 12}
    assert "AI (evening)" in book.staff.get(student("blund").get_absolute_url()).text
    assert not book.ada.notices.exists()


def test_a_sync_removes_only_students_who_are_known_to_have_left(book, evening, platform):
    import_roster(book.staff, "Email\nnot-yet-connected@uni.example")
    platform.add("Stays", "On", "stays")
    platform.move(platform.lin, SECOND)
    platform.intercept = fail_in(SECOND)
    assert "removes nobody" in book.staff.get(SYNC).text
    sync(book.staff, remove="on")
    assert enrolled() == {"amuller", "lwei", "blund", "stays", "not-yet-connected"}
    platform.intercept = lambda request: None
    platform.move(platform.anna, "")
    sync(book.staff, remove="on")
    assert enrolled() == {"lwei", "blund", "stays", "not-yet-connected"}


@in_both
def test_a_student_in_two_sections_has_one_account_and_a_grade_in_each(book, report, platform):
    platform.move(platform.anna, FIRST + SECOND)
    users = {signed_in(launch(platform, platform.anna, section=one)) for one in (FIRST, SECOND)}
    assert len(users) == 1
    assert "get their grades in each: Anna Müller" in book.staff.get(SYNC).text
    assert book.preview(report).context["plan"].counts == (0, 3, 0, 0)
    assert "3 of 3 grades" in book.send(report).text
    assert [platform.grades_in(one, "Report")["amuller"] for one in (FIRST, SECOND)] == [17, 17]
    book.clock.shift(2)
    for column in platform.columns:
        platform.edit(column, platform.anna, 5)
    first, _ = book.preview(report).context["plan"].risky
    assert "2 of 3 grades" in book.send(report, tick=first.key).text
    assert book.preview(report).context["plan"].counts == (2, 0, 1, 0)
    assert [platform.grades_in(one, "Report")["amuller"] for one in (FIRST, SECOND)] == [17, 5]


@in_both
def test_a_grade_follows_a_student_who_moves(book, report, platform):
    book.send(report)
    platform.move(platform.anna, SECOND)
    page = book.staff.get(SYNC)
    assert "moved from “Artificial Intelligence” to “AI (evening)”" in page.text
    assert page.context["plan"].missing == page.context["plan"].new == []
    assert "2 of 3 grades" in book.status()
    assert "3 of 3 grades" in book.send(report).text
    assert platform.grades_in(SECOND, "Report") == {"amuller": 17, "blund": 12}
    assert len(platform.scores) == 4


def test_a_student_who_returns_is_not_counted_until_the_grade_is_back(book, report, platform):
    book.send(report)
    platform.move(platform.anna, "")
    book.send(report)
    platform.move(platform.anna, FIRST)
    launch(platform, platform.anna)
    assert "2 of 3 grades" in book.status()
    assert "has been removed" in reasons(book.send(report))["amuller"]
    assert "3 of 3 grades" in book.send(report, tick="declined").text


def test_a_student_who_moves_after_the_preview_gets_no_grade_in_the_old_section(
    book, report, moodle
):
    page = submit(book.preview(report))
    moodle.move(moodle.anna, SECOND)
    assert set(reasons(book.finish(page))) == {"amuller"}
    assert "3 of 3 grades" in book.send(report).text
    assert moodle.grades_in(FIRST, "Report") == {"lwei": 3}


def test_a_section_that_is_down_does_not_hold_up_the_others(book, report, platform):
    platform.intercept = fail_in(SECOND)
    assert "“AI (evening)” gets no grades this time" in book.preview(report).text
    assert "Not sent to “AI (evening)”" in reasons(book.send(report))["blund"]
    platform.intercept = lambda request: None
    page = submit(book.preview(report))
    platform.intercept = fail_in(SECOND)
    book.run(Transfer.objects.get(state="queued"))
    assert "“AI (evening)”: Moodle answered" in book.staff.get(path_of(page)).text
    platform.intercept = lambda request: None
    assert "3 of 3 grades" in book.finish(page).text
    assert len(platform.scores) == 3


@in_canvas
@pytest.mark.parametrize(("explains", "reason"), [(True, "concluded"), (False, "may have ended")])
def test_a_section_that_closes_during_the_sending_says_so(explains, reason, book, report, platform):
    page = submit(book.preview(report))
    platform.concluded, platform.explains_conclusion = {FIRST}, explains
    found = reasons(book.finish(page))
    assert {login: reason in text for login, text in found.items()} == {"amuller": 1, "lwei": 1}
    assert [one.sentence for one in book.ada.notices.all()] == ["1 of 3 grades are in Canvas."]
    assert reason in book.preview(report).context["preview"].warnings[0]
    platform.concluded = set()
    assert "3 of 3 grades" in book.send(report).text


@pytest.mark.database
def test_a_section_that_is_connected_again_continues_where_it_stopped(
    book, report, evening, platform
):
    berta = signed_in(launch(platform, platform.berta, section=SECOND))
    book.send(report)
    book.enter(report, blund=13)
    page = submit(book.preview(report))
    book.staff.post(DISCONNECT, {"section": evening.pk})
    book.finish(page)
    assert "is disconnected" in reasons(book.send(report))["blund"]
    assert "has been disconnected" in launch(platform, platform.berta, section=SECOND).text
    sync(book.staff, remove="on")
    assert "blund" in enrolled()
    accounts = User.objects.count()
    submit(launch(platform, platform.tess, book.staff, SECOND))
    assert signed_in(launch(platform, platform.berta, section=SECOND)) == berta
    [row] = book.preview(report).context["plan"].updates
    assert (row.old, row.value) == (12, 13)
    assert "3 of 3 grades" in book.send(report).text
    assert (len(platform.columns), len(platform.scores), User.objects.count()) == (2, 4, accounts)


def test_the_last_student_of_a_section_can_move_and_then_drop_out(book, evening, platform):
    platform.move(platform.berta, FIRST)
    assert "is closed" not in book.staff.get(SYNC).text
    platform.move(platform.berta, "")
    assert book.staff.get(SYNC).context["plan"].missing == [student("blund")]


def test_removing_a_wrong_section_lets_a_sync_remove_its_students(book, evening, people):
    assert people["assistant"].post(DISCONNECT, {"section": evening.pk}).status_code == 403
    for fields in ({"remove": evening.pk}, {"section": "x"}, {"section": "9" * 30}):
        book.staff.post(DISCONNECT, fields)
    assert Connection.objects.filter(is_connected=True).count() == 2
    book.staff.post(DISCONNECT, {"section": evening.pk})
    assert "Remove section" in book.staff.get("/instructor/course/").text
    book.staff.post(DISCONNECT, {"remove": evening.pk})
    assert book.staff.get(SYNC).context["plan"].missing == [student("blund")]


def test_without_member_lists_the_launches_decide_the_sections(book, report, moodle):
    Connection.objects.update(members_url="")
    moodle.shares_members = False
    nora = moodle.add("Nora", "New", "nora", sections=SECOND)
    launch(moodle, nora, section=SECOND)
    book.enter(report, nora=9)
    book.send(report)
    assert moodle.grades_in(SECOND, "Report") == {"blund": 12, "nora": 9}


def test_a_copied_course_uses_its_own_empty_columns(book, moodle, connect):
    report = book.add(amuller=17)
    book.send(report)
    moodle.copy_course(FIRST, SECOND)
    moodle.move(moodle.lin, SECOND)
    connect(SECOND)
    book.enter(report, lwei=3)
    book.send(report)
    assert (moodle.grades_in(SECOND, "Report"), len(moodle.columns)) == ({"lwei": 3}, 2)


def test_user_ids_of_two_platforms_never_meet_in_one_course(book, course):
    with Moodle() as other:
        ids = {"client_id": CLIENT_ID, "deployment_ids": [DEPLOYMENT_ID]}
        platforms.save(issuer=other.url, **ids, **other.endpoints())
        other.get_registration().set_tool_key_set(key_set())
        teacher = other.add("Tess", "Hartmann", "teacher", role="teacher")
        page = submit(launch(other, teacher, book.staff), course=course.pk)
        assert (page.context["courses"], Connection.objects.count()) == ([], 1)
        book.staff.post(DISCONNECT)
        submit(launch(other, teacher, book.staff))
    assert Connection.objects.get(is_removed=False).platform.issuer == other.url
    assert student("amuller").lti_id == ""


@in_both
def test_random_moves_and_outages_leave_each_grade_in_its_sections(
    book, platform, connect, monkeypatch
):
    chance, sections = random.Random(platform.name), [FIRST, SECOND, THIRD]
    connect(SECOND), connect(THIRD)
    ids = {f"s{n}": platform.add("S", f"N{n}", f"s{n}", sections=sections[n % 3]) for n in range(9)}
    sync(book.staff)
    marks = {login: chance.randrange(21) for login in ids}
    report = book.add(**marks)
    monkeypatch.setattr(sender, "BATCH_SECONDS", 0)
    for _ in range(3):
        platform.intercept = fail_in(chance.choice(sections))
        page = submit(book.preview(report), tick=["all", "declined"])
        for user_id in chance.sample(sorted(ids.values()), 2):
            platform.move(user_id, "".join(chance.sample(sections, chance.choice([1, 1, 2]))))
        platform.intercept = lambda request: chance.random() < 0.05 and (503, "", {})
        book.finish(page)
        book.clock.shift(2)
    platform.intercept = lambda request: None
    assert "9 of 9 grades" in book.send(report, tick=["all", "declined"]).text
    for login, user_id in ids.items():
        own = platform.people[user_id].sections
        assert {platform.grades_in(one, "Report")[login] for one in own} == {marks[login]}
    assert Counter(platform.column_sections.values()) == dict.fromkeys(sections, 1)
