"""Tests for which grades count as being in the platform. The transfers are stored, not sent."""

from decimal import Decimal

import pytest
from django.utils import timezone

from tests.tournament.classroom.marks.facts import facts
from tests.tournament.factories import make_tournament
from tournament.classroom.grades import released
from tournament.classroom.grades.gradebook.cells import Columns
from tournament.classroom.grades.gradebook.exports import TOTAL_TITLE
from tournament.classroom.grades.gradebook.table import Gradebook
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.platform_export.fill import EXCUSED_NOTE
from tournament.classroom.lti import notifications, status
from tournament.classroom.lti.comparison import NO_GRADE
from tournament.classroom.lti.models import Connection, Platform, Transfer
from tournament.classroom.lti.notifications import todo_items
from tournament.classroom.lti.sections import Placement
from tournament.classroom.lti.status import Gap, Progress, progress
from tournament.domain.courses.models import Course, GradesSent
from tournament.domain.tournaments.models import HIDDEN
from tournament.results.notices.models import Notice


def add_section(course, title="Monday", name="Moodle", **fields):
    platform, _ = Platform.objects.get_or_create(name=name, issuer=f"https://{name}.example")
    fields = {"context_id": Connection.objects.count(), "grade_scopes": ["score"]} | fields
    return Connection.objects.create(course=course, platform=platform, title=title, **fields)


def add_column(course, name, grades=(), **fields):
    fields = {"manual_maximum": 20, "weight": 1, "published_at": timezone.now()} | fields
    column = course.gradings.create(name=name, **fields)
    for person, value in dict(grades).items():
        column.grades.create(person=person, value=value, most=20)
    return column


def send(section, column, values=(), **fields):
    """Store a transfer out of 100, in which the platform has confirmed the `values`."""
    fields = {"state": "done", "maximum": 100, "column_label": "Label"} | fields
    transfer = section.transfers.create(grading=column, **fields)
    for person, value in dict(values).items():
        transfer.grades.create(person=person, value=value, state="confirmed")
    return transfer


def state_of(column):
    return progress(column.course)[column.pk]


def summary(found):
    return found.confirmed, [(gap.person, gap.value) for gap in found.gaps]


@pytest.fixture
def monday(course):
    return add_section(course)


@pytest.fixture
def enrol(course, make_user):
    def enrol(name, *sections, **fields):
        course.enrolments.filter(user=make_user(name)).update(lti_id=name, **fields)
        for section in sections:
            section.members.create(user_id=name)
        return course.enrolments.get(lti_id=name)

    return enrol


@pytest.fixture
def anna(enrol, monday):
    return enrol("anna", monday)


@pytest.fixture
def essay(course, anna):
    """Anna's 15 of 20 marks are 75 in the platform."""
    return add_column(course, "Essay", {anna: 15})


@pytest.mark.parametrize(
    ("gap", "needs_action"),
    [
        (Gap(1, Decimal(0), ""), True),
        (Gap(1, Decimal(5), "", is_waiting=True), False),
        (Gap(1, Decimal(5), "", is_declined=True), False),
        (Gap(1, None, ""), False),
        (Gap(1, None, "", is_outdated=True), True),
    ],
)
def test_a_gap_needs_action_if_it_is_outdated_or_its_grade_was_not_dealt_with(gap, needs_action):
    found = Progress([], "Moodle", 0, [Gap(2, None, ""), gap])
    assert (found.needs_action, found.outdated) == (needs_action, gap.is_outdated)


@pytest.mark.parametrize(
    ("confirmed", "gaps", "text"), [(1, 0, "1 1 grade is Moodle"), (3, 2, "3 5 grades are Moodle")]
)
def test_progress_counts_the_confirmed_grades_among_all(confirmed, gaps, text):
    found = Progress([], "Moodle", confirmed, [Gap(1, None, "")] * gaps)
    assert (facts(str(found), "grade grades is are Moodle"), found.is_complete) == (text, not gaps)


def test_progress_has_the_name_and_the_page_of_its_column_or_of_the_total():
    column, total = (
        Progress([Transfer(grading=one)], "", 0, []) for one in (Grading(pk=7, name="Quiz"), None)
    )
    assert (column.name, column.url) == ("Quiz", "/gradings/7/sent/")
    assert (total.name, total.url) == (TOTAL_TITLE, "/instructor/gradebook/sent/")


@pytest.mark.parametrize(("state", "is_over"), [("failed", True), ("queued", False)])
def test_a_sending_is_over_once_every_section_is(state, is_over):
    transfers = [Transfer(state=one) for one in (state, "done", "done")]
    found = Progress(transfers, "", 0, [])
    assert (found.is_over, found.latest is transfers[2]) == (is_over, True)


def test_only_the_latest_transfers_of_a_course_count_as_sent(course, monday):
    quiz, oral = add_column(course, "Quiz"), add_column(course, "Oral")
    send(monday, oral, is_superseded=True)
    send(monday, quiz)
    send(add_section(Course.objects.create(name="Other", slug="other")), None)
    assert status.sent_columns(course) == {quiz.pk}


def test_the_last_sending_of_the_total_says_whether_missing_grades_count_as_zero(course, monday):
    assert not status.counted_missing_as_zero(course)
    send(monday, None)
    assert not status.counted_missing_as_zero(course)
    send(add_section(course, "Friday"), None, missing_as_zero=True)
    send(monday, add_column(course, "Quiz"))
    assert status.counted_missing_as_zero(course)


@pytest.mark.parametrize(
    ("choice", "sent", "expected"),
    [(GradesSent.TOTAL, [], True), (GradesSent.TOTAL, [7], False), (GradesSent.COLUMNS, [], False)],
)
def test_the_chosen_total_covers_a_column_that_was_never_sent(choice, sent, expected):
    assert status.is_sent_in_total(Course(grades_sent=choice), Grading(pk=7), sent) == expected


def test_a_grade_is_in_the_platform_once_its_scaled_value_is_confirmed(monday, anna, essay, enrol):
    lin, _ = enrol("lin", monday), enrol("ungraded", monday)
    essay.grades.create(person=lin, value=1, most=3)
    transfer = send(monday, essay, {anna: 75, lin: Decimal("33.33")})
    assert state_of(essay) == Progress([transfer], "Moodle", 2, [])


@pytest.mark.parametrize(
    ("row", "flag", "reason"),
    [
        ({"value": None}, "is_outdated", "“Monday”"),
        ({"value": 70, "state": "confirmed"}, "is_outdated", "Changed"),
        ({"value": 70, "state": "waiting", "seen": 60}, "is_outdated", "Changed Moodle 60"),
        ({"value": 75, "state": "waiting"}, "is_waiting", "confirmed"),
        ({"value": 75, "state": "declined"}, "is_declined", "confirmed"),
        ({"value": 75, "state": "left out", "reason": "Locked."}, None, "Locked"),
    ],
)
def test_any_other_grade_is_a_gap_with_its_reason(monday, anna, essay, row, flag, reason):
    send(monday, essay).grades.create(person=anna, **row)
    (gap,) = state_of(essay).gaps
    assert gap == Gap(anna.pk, 75, gap.reason, **({flag: True} if flag else {}))
    assert facts(gap.reason, "Changed Moodle confirmed Locked") == reason


@pytest.mark.parametrize(
    ("row", "outdated"),
    [
        ({"value": 70, "stored": 70, "seen": 60}, [True]),
        ({"stored": 70, "seen": 60}, [False]),
        ({"value": 70, "stored": 70}, []),
        ({"seen": 60}, []),
    ],
)
def test_a_grade_that_was_removed_here_is_a_gap_while_the_platform_has_it(
    course, monday, anna, row, outdated
):
    quiz = add_column(course, "Quiz")
    send(monday, quiz).grades.create(person=anna, **row)
    found = state_of(quiz)
    assert summary(found) == (0, [(anna.pk, None)] * len(outdated))
    assert [gap.is_outdated for gap in found.gaps] == outdated
    assert all(NO_GRADE in gap.reason and "60" in gap.reason for gap in found.gaps)


def test_an_excusal_is_a_gap_that_needs_no_action(monday, anna, essay):
    essay.grades.update(is_excused=True)
    send(monday, essay, {anna: 75})
    assert state_of(essay).gaps == [Gap(anna.pk, None, EXCUSED_NOTE)]


def test_a_grade_that_would_reveal_hidden_results_is_a_gap(course, monday, anna):
    hidden = make_tournament(state="finished", shown_until=HIDDEN)
    cup = add_column(course, "Cup", {anna: 15}, tournament=hidden, manual_maximum=None)
    cup.grades.update(runs=[hidden.pk])
    send(monday, cup, {anna: 75})
    assert summary(state_of(cup)) == (0, [(anna.pk, None)])


def test_a_student_in_two_sections_needs_the_grade_in_both(course, monday, anna, essay):
    friday = add_section(course, "Friday")
    friday.members.create(user_id="anna")
    send(monday, essay, {anna: 75})
    found = state_of(essay)
    assert (summary(found), facts(found.gaps[0].reason)) == ((0, [(anna.pk, 15)]), "“Friday”")
    send(friday, essay, {anna: 75})
    assert summary(state_of(essay)) == (1, [])


def test_any_section_will_do_for_a_student_who_is_no_longer_in_an_open_one(
    course, monday, anna, essay
):
    Connection.objects.filter(pk=monday.pk).update(is_closed=True)
    send(add_section(course, "Friday"), essay)
    send(monday, essay, {anna: 75})
    assert summary(state_of(essay)) == (1, [])


def test_a_student_without_an_open_section_is_a_gap_unless_they_have_left(course, enrol):
    closed = add_section(course, "Closed", is_closed=True)
    graded, excused, _ = (enrol(name, closed) for name in ("graded", "excused", "ungraded"))
    quiz = add_column(course, "Quiz", {graded: 15, excused: 0, enrol("left", has_left=True): 9})
    quiz.grades.filter(person=excused).update(is_excused=True)
    send(closed, quiz)
    found = state_of(quiz)
    assert summary(found) == (0, [(graded.pk, 15), (excused.pk, None)])
    assert [facts(gap.reason) for gap in found.gaps] == ["“Closed”"] * 2


def test_grades_that_went_to_an_earlier_platform_do_not_count(course, anna, essay):
    send(add_section(course, name="Canvas", is_connected=False), essay, {anna: 75})
    assert progress(course) == {}


def test_progress_can_be_limited_to_some_columns(course, monday, essay):
    assert progress(course) == {}
    send(monday, essay)
    send(monday, None)
    found = [list(progress(course, keys)) for keys in (None, [None], [essay.pk], [])]
    assert found == [[essay.pk, None], [None], [essay.pk], []]


def test_the_names_of_columns_and_sections_need_no_further_query(
    course, essay, django_assert_num_queries
):
    send(add_section(course, "Monday"), essay)
    found = state_of(essay)
    with django_assert_num_queries(0):
        assert (found.name, found.latest.connection.name) == ("Essay", "Monday (2)")


@pytest.mark.parametrize(("missing_as_zero", "value"), [(True, 37.5), (False, None)])
def test_the_total_counts_missing_grades_as_its_last_sending_did(
    course, monday, anna, essay, enrol, missing_as_zero, value
):
    add_column(course, "Quiz", {enrol("lin", has_left=True): 1})
    for title in ("Thursday", "Friday"):
        send(add_section(course, title), None, missing_as_zero=not missing_as_zero)
    send(monday, None, missing_as_zero=missing_as_zero)
    assert summary(progress(course)[None]) == (0, [(anna.pk, value)])


def test_the_total_comes_from_the_callers_gradebook_if_there_is_one(course, monday, anna, essay):
    send(monday, None, {anna: 75})
    loaded = Gradebook.of(Columns.of(course), [anna.pk])
    essay.grades.update(value=10)
    assert summary(progress(course, book=loaded)[None]) == (1, [])
    assert summary(progress(course)[None]) == (0, [(anna.pk, 50)])


def test_no_total_is_in_the_platform_once_the_weights_are_removed(course, monday, anna, essay):
    send(monday, None, {anna: 75})
    course.gradings.update(weight=None)
    assert summary(progress(course)[None]) == (0, [])


def test_a_grade_is_delivered_only_in_its_own_column(course, monday, anna, essay, enrol):
    lin, ungraded = enrol("lin", monday), enrol("ungraded", monday)
    essay.grades.create(person=lin, value=10, most=20)
    send(monday, essay, {anna: 75})
    send(monday, None, {lin: 50})
    values = released.column_values(course.pk, [essay.pk])[essay.pk]
    is_delivered = status.delivered(course, essay.pk, values, Placement(course))
    assert [is_delivered(one.pk) for one in (anna, lin, ungraded)] == [True, False, False]


def test_instructors_are_notified_of_gaps_when_the_last_section_ends(course, monday, essay, ada):
    ada.enrolments.update(id=1000)  # By chance, it has the same ID as her account.
    first = send(add_section(course, "Friday"), essay, state="running")
    last = send(monday, essay, state="running", column_label="x" * 150)
    notifications.notify_if_incomplete(first)
    assert not Notice.objects.exists()
    Transfer.objects.filter(pk=first.pk).update(state="done")
    notifications.notify_if_incomplete(last)
    notice = Notice.objects.get()
    assert (notice.user, notice.key, notice.title) == (ada, f"transfer-{last.pk}", "x" * 60)
    assert (notice.path, facts(notice.sentence)) == (f"gradings/{essay.pk}/sent/", "0 1")


def test_a_complete_or_superseded_sending_notifies_nobody(monday, anna, essay, ada):
    superseded = send(monday, essay, is_superseded=True)
    notifications.notify_if_incomplete(superseded)
    latest = send(monday, essay)
    notifications.notify_if_incomplete(superseded)
    latest.grades.create(person=anna, value=75, state="confirmed")
    notifications.notify_if_incomplete(latest)
    assert not Notice.objects.exists()


def reminders(course, *arguments, **options):
    items = todo_items(course, list(course.gradings.all()), *arguments, **options)
    assert all("Moodle" in item.link for item in items)
    return [(facts(item.sentence, "Essay again Moodle"), item.url) for item in items]


def test_a_reminder_needs_a_released_column_and_a_section_that_accepts_grades(course):
    add_column(course, "Quiz")
    assert reminders(course) == []
    add_section(course, grade_scopes=[])
    assert reminders(course) == []
    add_section(course)
    assert reminders(course) == [("“Quiz” Moodle", "/instructor/gradebook/send/")]
    course.gradings.update(published_at=None)
    assert reminders(course) == []


def test_one_reminder_names_all_columns_that_were_never_sent(course, monday, anna, essay):
    quiz, _ = add_column(course, "Quiz"), add_column(course, "Oral")
    course.grades_sent = GradesSent.COLUMNS
    send(monday, essay, {anna: 75})
    assert reminders(course) == [("“Quiz” “Oral” Moodle", f"/gradings/{quiz.pk}/send/")]


def test_a_sent_total_replaces_the_columns_only_if_the_course_has_chosen_it(
    course, monday, anna, essay
):
    course.grades_sent = GradesSent.TOTAL
    assert reminders(course) == [("“Essay” Moodle", "/instructor/gradebook/send/")]
    send(monday, None, {anna: 75})
    assert reminders(course) == []
    course.grades_sent = GradesSent.COLUMNS
    assert reminders(course) == [("“Essay” Moodle", f"/gradings/{essay.pk}/send/")]


@pytest.mark.parametrize(
    ("row", "text", "is_urgent"),
    [
        ({"value": 70, "state": "confirmed"}, "“Essay” again 0 1 Moodle", True),
        ({"value": 75, "state": "left out"}, "Essay 0 1 Moodle", True),
        ({"value": 75, "state": "declined"}, "Essay 0 1 Moodle", False),
    ],
)
def test_only_the_final_check_mentions_gaps_that_need_no_action(
    course, monday, anna, essay, row, text, is_urgent
):
    send(monday, essay).grades.create(person=anna, **row)
    expected = [(text, f"/gradings/{essay.pk}/sent/")]
    assert reminders(course) == (expected if is_urgent else [])
    assert reminders(course, is_final=True) == expected


def test_reminders_use_the_callers_progress_if_there_is_one(course, monday, anna, essay):
    send(monday, essay, {anna: 75})
    loaded = progress(course)
    essay.grades.update(value=10)
    assert reminders(course, loaded, is_final=True) == []
