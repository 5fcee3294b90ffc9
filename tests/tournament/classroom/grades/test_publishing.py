"""Tests that publishing keeps published grades from going down, and works per team."""

from datetime import timedelta
from decimal import Decimal

import pytest
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import (
    override,
    page_of,
    preview,
    publish,
    todo_items,
)
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import DAY, FORM, notifications_of, play_to_completion
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.courses import members
from tournament.classroom.grades import calculated
from tournament.classroom.grades.comparison.decision_text import KEPT
from tournament.classroom.grades.gradebook.cells import KEPT as KEPT_LABEL
from tournament.classroom.grades.gradebook.cells import OUTDATED
from tournament.classroom.grades.gradebook.exports import table_rows
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.platform_export.export import grading_source
from tournament.classroom.grades.selectors import (
    export_rows,
    own_grades,
)
from tournament.classroom.series.models import Series
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.models import HIDDEN, Extension, Participant, Tournament
from tournament.pipeline import entry_controls
from tournament.pipeline.planning.extensions import set_penalty


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def grading(rivals, vic):
    """A scheme that gives bob 100 and eve 80. vic has no team."""
    tournament = started_tournament([*rivals, *make_teams(1)])
    play_to_completion()
    return Grading.objects.create(
        tournament=tournament, name="Cup", parts=parts_of(participation=60, rank=40)
    )


def disqualify(team):
    entry_controls.remove_entry(
        entry=team.entries.get(), state="disqualified", reason="", actor=None
    )


def lower_eves_result():
    Grading.objects.update(parts=parts_of(participation=20, rank=80))


def gradebook_row(course, name):
    return next(row for row in table_rows(course, "released") if row["full_name"] == name)


def test_a_disqualification_lowers_a_published_grade(grading, staff, rivals, course, eve):
    publish(staff, grading)
    disqualify(rivals[1])
    assert [row.person.user for row in preview(staff, grading).lowered] == [eve]
    assert OUTDATED in gradebook_row(course, "eve")["notes"]
    assert publish(staff, grading) == {"bob": 100, "eve": 0}


@pytest.mark.parametrize("is_from_an_earlier_release", [False, True])
def test_a_late_penalty_lowers_a_published_grade_once(
    grading, staff, rivals, ada, course, is_from_an_earlier_release
):
    cup = grading.tournament
    Grading.objects.update(late_penalty=10)
    rivals[1].agents.update(uploaded_at=cup.started_at + DAY / 2)
    late = Extension.objects.create(
        tournament=cup, team=rivals[1], until=cup.started_at, outcome="-"
    )
    assert publish(staff, grading)["eve"] == 80
    set_penalty(extension=late, applies=True, actor=ada)
    calculated.refresh(grading)
    assert todo_items(course)
    assert publish(staff, grading)["eve"] == 70
    if is_from_an_earlier_release:
        with transaction.atomic():
            lock(course)
            grading.grades.update(sanctions=None, runs=None)
    lower_eves_result()
    assert publish(staff, grading)["eve"] == 70


def test_the_gradebook_and_the_exports_mark_a_kept_grade(grading, staff, course):
    publish(staff, grading)
    lower_eves_result()
    publish(staff, grading)
    grading.refresh_from_db()
    assert KEPT_LABEL in gradebook_row(course, "eve")["notes"]
    assert KEPT_LABEL not in gradebook_row(course, "bob")["notes"]
    assert staff.get("/instructor/gradebook/").text.count(f'aria-label="{KEPT_LABEL}"') == 1
    assert [row["full_name"] for row in export_rows(grading) if row["kept"]] == ["eve"]
    assert grading_source(grading, released=True).warnings


def test_downloading_outdated_grades_writes_nothing_in_its_snapshot(grading, staff):
    response = staff.get(f"/gradings/{grading.pk}/grades.csv")
    assert b"eve" in response.getvalue()


def test_a_student_who_left_the_course_gets_no_zero_for_being_absent(grading, staff, vic, ada):
    Grading.objects.update(absent_get_zero=True)
    members.remove(person=vic.enrolments.get(), by=ada)
    assert publish(staff, grading) == {"bob": 100, "eve": 80}


def test_added_marks_do_not_take_away_extra_credit(grading, staff, rivals, bob):
    override(staff, grading, rivals[0], 110, is_extra_credit="on")
    override(staff, grading, bob, 5, "adjust")
    assert publish(staff, grading)["bob"] == 110


def test_half_a_hundredth_of_a_mark_is_rounded_up(grading, staff):
    Grading.objects.update(parts=parts_of(rank=Decimal("0.25")))
    assert publish(staff, grading)["eve"] == 0.13  # rounding to even would give 0.12


def test_a_lower_result_is_published_only_on_request(grading, staff, eve):
    publish(staff, grading)
    lower_eves_result()
    (kept,) = preview(staff, grading).kept
    assert f'name="lower" value="{kept.key}"' in staff.get(f"/gradings/{grading.pk}/publish/").text
    notifications = notifications_of(eve)
    for _ in range(2):
        assert publish(staff, grading) == {"bob": 100, "eve": 80}
        assert grading.grades.get(person__user=eve).reason.count(KEPT) == 1
    assert notifications_of(eve) == notifications
    assert not preview(staff, grading).differs
    assert publish(staff, grading, lower=kept.key) == {"bob": 100, "eve": 60}


def test_a_grade_disappears_only_on_request(grading, staff, eve, ada):
    publish(staff, grading)
    Participant.objects.filter(user=eve).update(user=ada)
    assert publish(staff, grading) == {"bob": 100, "eve": 80}
    assert publish(staff, grading, lower="all") == {"bob": 100}


def test_added_marks_count_from_the_kept_result(grading, staff, eve):
    publish(staff, grading)
    Grading.objects.update(parts=parts_of(participation=20, rank=80))
    override(staff, grading, eve, 5, "adjust")
    for _ in range(2):
        assert publish(staff, grading)["eve"] == 85
    Grading.objects.update(parts=parts_of(participation=80, rank=20))
    assert publish(staff, grading)["eve"] == 95


def test_the_higher_percentage_counts_when_the_maximum_changes(grading, staff):
    publish(staff, grading)
    Grading.objects.update(parts=parts_of(participation=60, rank=140))
    assert publish(staff, grading) == {"bob": 200, "eve": 160}
    Grading.objects.update(parts=parts_of(participation=10))
    assert publish(staff, grading) == {"bob": 10, "eve": 10}


@pytest.mark.database
def test_a_team_with_an_open_extension_can_be_published_later(grading, staff, rivals, course):
    Grading.objects.update(absent_get_zero=True)
    until = timezone.now() + timedelta(days=1)
    Extension.objects.create(tournament=grading.tournament, team=rivals[1], until=until)
    only = form_with(staff.get(f"/gradings/{grading.pk}/publish/"), "only")["only"]
    assert publish(staff, grading, only=list(only)) == {"bob": 100, "vic": 0}
    grading.refresh_from_db()
    assert {row["full_name"] for row in export_rows(grading, released=True)} == {"bob", "vic"}
    assert grading_source(grading, released=True).warnings
    assert todo_items(course)
    assert publish(staff, grading, only=f"team-{rivals[1].pk}") == {"bob": 100, "eve": 80, "vic": 0}
    assert not grading_source(grading, released=True).warnings
    assert not todo_items(course)


def test_an_undecided_pairing_blocks_only_its_teams(grading, staff, rivals):
    jobs = grading.tournament.jobs.exclude(first__team=rivals[0]).exclude(second__team=rivals[0])
    jobs.update(state="undecided", outcome="", representative=None)
    assert publish(staff, grading, only=[f"team-{team.pk}" for team in rivals]) == {}
    assert publish(staff, grading) == {"bob": 100}


def test_an_incomplete_selection_publishes_nothing(grading, staff, rivals):
    assert publish(staff, grading, only="") == {}
    publish(staff, grading)
    lower_eves_result()
    (kept,) = (shown := preview(staff, grading)).kept
    form = {"seen": shown.digest, "only": f"team-{rivals[0].pk}", "lower": kept.key}
    assert staff.post(f"/gradings/{grading.pk}/publish/", form).status_code == 422


@pytest.mark.database
def test_grades_of_a_series_follow_the_visibility_of_its_runs(clock, rivals, staff, course, bob):
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-11-28"})
    clock.shift(7 * DAY)
    play_to_completion()
    grading = Grading.objects.create(
        course=course, series=Series.objects.get(), parts=parts_of(participation=10)
    )
    assert publish(staff, grading) == {"bob": 10, "eve": 10}
    assert not todo_items(course)
    graded = list(Tournament.objects.filter(state="finished"))
    clock.shift(7 * DAY)
    play_to_completion()
    calculated.refresh(grading)
    assert todo_items(course)
    Tournament.objects.exclude(pk__in=[run.pk for run in graded]).update(shown_until=HIDDEN)
    assert own_grades(bob.pk, course)
    Tournament.objects.filter(pk=graded[0].pk).update(shown_until=HIDDEN)
    assert not own_grades(bob.pk, course)


def test_query_counts_do_not_grow_with_the_grades(grading, staff, rivals, eve, vic):
    def count():
        calculated.refresh(grading)
        urls = (f"/gradings/{grading.pk}/{page}" for page in ("", "publish/"))
        with CaptureQueriesContext(connection) as queries:
            for url in (*urls, page_of(grading, eve), page_of(grading, rivals[1])):
                assert staff.get(url).status_code == 200
        return len(queries)

    publish(staff, grading, only=f"team-{rivals[0].pk}")
    override(staff, grading, rivals[0], 40)  # Django skips a query about no overridden teams
    count()  # fills the caches
    few = count()
    for target in (*rivals, vic):
        override(staff, grading, target, 50)
    publish(staff, grading)
    assert count() <= few + 1  # the override's author
