"""Tests for accommodations, extensions for future runs, and the page that manages them."""

import io
import json
import zipfile

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.queries import extended_teams
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    notifications_of,
    play_quickly,
    play_to_completion,
    tick,
)
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.privacy.export import write_personal_data
from tournament.classroom.series import services as series_services
from tournament.classroom.series.calendar_feed import render_calendar
from tournament.core import cache
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Membership
from tournament.domain.courses.models import FIRST, CourseRole
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import Accommodation, PlannedExtension
from tournament.pipeline.planning import accommodations, extensions
from tournament.pipeline.planning.drafts import create_tournament, update_draft

PAGE = "/instructor/extensions/"
REASON = "chronic migraine"


@pytest.fixture
def cup(clock, rivals):
    closes = (timezone.now() + DAY).replace(second=0, microsecond=0)
    make_teams(1)
    return create_tournament(
        name="Cup",
        actor=None,
        layouts=LAYOUTS,
        submissions_close_at=closes,
        starts_itself=True,
        course=FIRST,
    )


@pytest.fixture
def series(clock, rivals):
    days = [str(timezone.now().date() + number * DAY) for number in (2, 9, 16)]
    return series_services.create_series(
        course=rivals[0].course, name="Weekly", at=timezone.now().time().replace(12, 0, 0, 0),
        also=days, pattern={"layouts": LAYOUTS},
    )  # fmt: skip


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def accommodate(staff, user, hours=48):
    given = {"student": user.enrolments.get().pk, "hours": hours, "reason": REASON}
    response = staff.post(PAGE, given | {"tournament": "all"})
    assert response.status_code == 302


def extend(cup, team, by, **options):
    until = cup.submissions_close_at + by
    extensions.extend(tournament=cup, team=team, until=until, reason="flu", actor=None, **options)


def calendar_has(team, moment):
    return f"DTSTART:{moment:%Y%m%dT%H%M}" in render_calendar(team.course, team.pk).decode()


def plan(staff, series, team, **more):
    day = series.days[-1]
    until = series.moment(day) + DAY
    local = f"{until.astimezone(series.course.zone):%Y-%m-%dT%H:%M}"
    given = {"tournament": f"{series.pk}/{day}", "team": team.pk, "until": local, "reason": "trip"}
    return staff.post(PAGE, given | more), until


@pytest.mark.database
def test_an_accommodation_lets_a_later_submission_play_without_a_penalty(
    cup, rivals, staff, bob, clock
):
    accommodate(staff, bob)
    User.objects.update(mails_deadlines=True)
    clock.shift(2 * DAY)
    play_to_completion(play_quickly)
    assert not bob.notices.filter(key__contains="extension").exists()
    clock.shift(DAY - HOUR)
    tick()
    assert bob.notices.filter(key__contains="extension").exists()
    agent = add_agent(rivals[0])
    clock.shift(2 * HOUR)
    play_to_completion(play_quickly)
    assert cup.entries.get(team=rivals[0]).agent == agent
    assert days_late([cup]) == {}


def test_the_dashboard_lists_extra_time_for_instructors_only(staff, vic, eve, client_of):
    """The course has no tournament, and the student has no team."""
    accommodate(staff, vic)
    reason = Accommodation.objects.get().reason
    eve.enrolments.update(role=CourseRole.ASSISTANT)
    assert reason in staff.get(PAGE, follow=True).text
    page = client_of(eve).get(staff.get(PAGE).url)
    assert (page.status_code, reason in page.text) == (200, False)


def test_an_accommodation_follows_the_student_and_the_deadline(cup, rivals, staff, bob):
    accommodate(staff, bob)
    closes = cup.submissions_close_at
    assert extended_teams(cup) == {rivals[0].pk: closes + 2 * DAY}
    Membership.objects.filter(user=bob).update(team=rivals[1], is_lead=False)
    tick()
    assert extended_teams(cup) == {rivals[1].pk: closes + 2 * DAY}
    assert accommodations.outdated() == []
    update_draft(tournament=cup, actor=None, name="Cup", submissions_close_at=closes + 5 * DAY)
    assert extended_teams(cup) == {rivals[1].pk: closes + 7 * DAY}
    staff.post(f"{PAGE}accommodations/{Accommodation.objects.get().pk}/revoke/")
    assert extended_teams(cup) == {}


def test_a_team_that_is_formed_during_the_extra_time_gets_it(cup, staff, vic, clock, make_team):
    accommodate(staff, vic)
    clock.shift(2 * DAY)
    play_to_completion(play_quickly)
    team = make_team("Late", vic)
    tick()
    assert extended_teams(cup) == {team.pk: cup.submissions_close_at + 2 * DAY}


def test_changing_teams_after_the_start_gives_no_second_team_extra_time(
    cup, rivals, staff, bob, clock
):
    accommodate(staff, bob)
    clock.shift(2 * DAY)
    play_to_completion(play_quickly)
    Membership.objects.filter(user=bob).update(team=rivals[1], is_lead=False)
    tick()
    assert list(extended_teams(cup)) == [rivals[0].pk]


def test_the_later_deadline_applies_and_revoking_keeps_the_accommodation(cup, rivals, staff, bob):
    accommodate(staff, bob)
    for one_off, expected in ((DAY, 2 * DAY), (5 * DAY, 5 * DAY)):
        extend(cup, rivals[0], one_off)
        assert cup.extensions.get().until == cup.submissions_close_at + expected
    for _ in range(2):
        staff.post(f"{PAGE}{cup.extensions.get().pk}/revoke/")
        assert cup.extensions.get().until == cup.submissions_close_at + 2 * DAY


@pytest.mark.parametrize(
    ("hours", "after", "days"), [(0, 0, 0), (0, 1, 1), (0, 25, 2), (48, 49, 1)]
)
def test_started_days_after_the_accommodated_deadline_are_late(
    cup, rivals, staff, bob, clock, hours, after, days
):
    if hours:
        accommodate(staff, bob, hours)
    extend(cup, rivals[0], 4 * DAY, is_penalised=True)
    clock.shift(DAY + HOUR / 2)
    play_to_completion(play_quickly)
    clock.shift(5 * DAY)
    add_agent(rivals[0], uploaded_at=cup.submissions_close_at + after * HOUR + HOUR / 120)
    play_to_completion(play_quickly)
    cup.refresh_from_db()
    assert days_late([cup]) == ({cup.entries.get(team=rivals[0]).pk: days} if days else {})
    staff.post(f"{PAGE}{cup.extensions.get().pk}/penalty/")
    assert days_late([cup]) == {}


def test_only_staff_see_the_reason(cup, rivals, staff, bob, client_of):
    accommodate(staff, bob)
    assert REASON in staff.get(f"{cup.get_absolute_url()}teams/").text
    assert REASON not in client_of(bob).get("/my-team/").text + str(notifications_of(bob))
    assert REASON not in str([*cup.events.values(), *cup.course.events.values()])


@pytest.mark.database
def test_an_accommodation_is_exported_to_its_holder_only_and_deleted(cup, rivals, staff, bob, eve):
    def exported(user):
        write_personal_data(file := io.BytesIO(), user)
        return json.loads(zipfile.ZipFile(file).read("data.json"))["accommodations"]

    Membership.objects.filter(user=eve).update(team=rivals[0], is_lead=False)
    accommodate(staff, bob)
    assert [one["reason"] for one in exported(bob)] == [REASON]
    assert exported(eve) == []
    delete_person(user=bob)
    tick()
    assert not Accommodation.objects.exists()
    assert extended_teams(cup) == {}


def test_an_accommodation_applies_to_every_run_but_keeps_no_draft(series, rivals, staff, bob):
    accommodate(staff, bob)
    for day in series.days:
        assert calendar_has(rivals[0], series.moment(day) + 2 * DAY)
        assert calendar_has(rivals[1], series.moment(day))
    series_services.end(series=series)
    assert not series.nights.exists()


@pytest.mark.database
def test_an_extension_for_a_later_run_survives_skipping_and_reaches_its_draft(
    series, rivals, staff, clock
):
    _, until = plan(staff, series, rivals[0], is_penalised="on")
    last = series.days[-1]
    assert calendar_has(rivals[0], until)
    series_services.change(series=series, actor=None, without=[str(last)])
    assert not calendar_has(rivals[0], until)
    assert staff.get("/instructor/?show=extended").context["extra_time"][0].status
    assert plan(staff, series, rivals[1])[0].status_code == 422
    series_services.change(series=series, actor=None, without=[])
    clock.shift(12 * DAY)
    tick()
    extension = series.nights.get(night=last).extensions.get()
    assert (extension.until, extension.is_penalised, extension.counts_for_all) == (
        until,
        True,
        False,
    )
    assert not PlannedExtension.objects.exists()


def test_a_planned_extension_needs_a_later_deadline_and_can_be_revoked(series, rivals, staff):
    assert plan(staff, series, rivals[0], until="")[0].status_code == 422
    plan(staff, series, rivals[0])
    staff.post(f"{PAGE}planned/{PlannedExtension.objects.get().pk}/revoke/")
    assert not PlannedExtension.objects.exists()


def test_the_queries_of_the_list_do_not_grow(cup, series, rivals, staff, bob, eve):
    def queries(team, user):
        accommodate(staff, user)
        plan(staff, series, team)
        cache.clear_all()  # Otherwise only the first request would compare names.
        with CaptureQueriesContext(connection) as captured:
            assert staff.get("/instructor/?show=extended").status_code == 200
        return len(captured)

    assert queries(rivals[0], bob) == queries(rivals[1], eve)
