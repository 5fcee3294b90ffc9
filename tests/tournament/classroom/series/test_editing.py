"""Tests for editing a series of scheduled tournaments (runs).

An edit keeps each run's own settings and deadline extensions, and updates the calendar feed.
"""

from datetime import date

import pytest
from icalendar import Calendar

from tests.tournament.factories import make_teams
from tests.tournament.page_forms import save_course_settings
from tests.tournament.simulated_term import DAY, FORM, HOUR, notifications_of, tick, utc
from tournament.classroom.courses.lifecycle import archive
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import Extension, Tournament

SATURDAYS = FORM | {"last_day": "2026-11-30", "weekdays": [5], "at": "18:00"}


@pytest.fixture
def staff(clock, rivals, client_of, ada):
    return client_of(ada)


@pytest.fixture
def run(staff):
    """The first scheduled tournament of a series, with a deadline of 24 October at 18:00."""
    staff.post("/tournaments/new/", SATURDAYS)
    return Tournament.objects.get()


def edit_run(staff, run, closes="2026-10-24T18:00", **fields):
    own = {"name": run.name, "submissions_close_at": closes, "starts_itself": "on"}
    assert staff.post(f"{run.get_absolute_url()}edit/", FORM | own | fields).status_code == 302


def edit_series(staff, run, **fields):
    page = staff.post(f"/series/{run.series_id}/edit/", SATURDAYS | fields, follow=True)
    assert page.redirect_chain
    return " ".join(map(str, page.context["messages"]))


def extend(staff, run, team, until="2026-10-28T18:00"):
    given = {"team": team.pk, "until": until, "reason": "ill"}
    assert staff.post(f"{run.get_absolute_url()}teams/", given).status_code == 302


def calendar(client):
    return Calendar.from_ical(client.get("/calendar.ics").content)


@pytest.mark.parametrize("days_later", [0, 2])
def test_a_postponed_run_keeps_its_deadline_and_extension(staff, run, rivals, clock, days_later):
    edit_run(staff, run, "2026-10-26T18:00")
    extend(staff, run, rivals[0])
    clock.shift(days_later * DAY)
    tick()
    edit_series(staff, run, length=40, at="20:00")
    run.refresh_from_db()
    assert (run.submissions_close_at, run.length) == (utc("2026-10-26 18:00"), 40)
    assert run.extensions.exists()


def test_a_run_with_an_extension_survives_skipping_and_ending_the_series(staff, run, rivals):
    extend(staff, run, rivals[0])
    assert run.name in staff.get(f"/series/{run.series_id}/settings/").text
    assert run.name in edit_series(staff, run, without="24 Oct")
    staff.post(f"/series/{run.series_id}/end/")
    assert (Tournament.objects.get(), Extension.objects.count()) == (run, 1)


def test_a_postponed_run_stays_when_the_time_zone_changes(staff, run):
    edit_run(staff, run, "2026-10-26T18:00")
    save_course_settings(staff, name="AI", time_zone="America/New_York")
    run.refresh_from_db()
    assert run.submissions_close_at == utc("2026-10-26 18:00")


def test_a_runs_own_settings_stay_and_the_others_follow_the_series(staff, run):
    edit_run(staff, run, length=80)
    assert run.name in edit_series(staff, run, length=40, move=5, at="20:00")
    run.refresh_from_db()
    assert (run.length, run.limits["move"], run.submissions_close_at.hour) == (80, 5, 20)


def test_an_ordinary_edit_gives_no_warning(staff, run):
    edit_run(staff, run)
    assert run.name not in edit_series(staff, run, length=40, move=5, at="20:00")


def test_dates_without_effect_are_reported_and_distant_years_rejected(staff, run):
    messages = edit_series(staff, run, without="2025-10-31, 7 Nov", also="2026-01-15")
    assert ["2025-10-31" in messages, "2026-01-15" in messages, "11-07" in messages] == [
        True,
        True,
        False,
    ]
    assert date(2026, 11, 7) not in Series.objects.get().days
    page = staff.post(f"/series/{run.series_id}/edit/", SATURDAYS | {"without": "2062-11-07"})
    assert list(page.context["form"].errors) == ["without"]


def test_an_early_start_moves_the_calendar_entry(staff, run):
    before = calendar(staff).events[0]
    staff.post(f"{run.get_absolute_url()}start/")
    after = calendar(staff).events[0]
    assert (after.uid, after.start) == (before.uid, utc("2026-10-23 12:00"))
    assert after.sequence > before.sequence


def test_the_calendar_sequence_rises_when_a_skipped_date_is_restored(staff, run):
    for _ in range(4):
        edit_run(staff, run)
    before = calendar(staff).events[0]
    edit_series(staff, run, without="24 Oct")
    assert before.uid not in [one.uid for one in calendar(staff).events]
    edit_series(staff, run)
    after = calendar(staff).events[0]
    assert after.uid == before.uid
    assert after.sequence > before.sequence


def test_an_archived_course_has_no_deadlines_and_its_calendar_is_valid(staff, run, course, clock):
    edit_run(staff, run, "2026-10-26T18:00")
    clock.shift(HOUR)
    archive(course=course)
    assert [one.name for one in calendar(staff).subcomponents] == ["VTIMEZONE"]


def test_the_form_warns_about_a_run_whose_own_settings_could_be_lost(staff, run):
    url = f"/series/{run.series_id}/edit/"
    assert run.name not in staff.get(url, follow=True).text
    edit_run(staff, run, length=500)
    assert run.name in staff.get(url, follow=True).text


def test_a_team_with_an_extension_cannot_be_deselected_unnoticed(staff, run, rivals):
    extend(staff, run, rivals[0])
    own = {"name": run.name, "field": "chosen", "teams": [rivals[1].pk, make_teams(1)[0].pk]}
    url = f"{run.get_absolute_url()}edit/"
    assert rivals[0].name in staff.post(url, FORM | own).context["form"].errors["teams"][0]
    staff.post(f"/instructor/extensions/{run.extensions.get().pk}/revoke/")
    assert staff.post(url, FORM | own).status_code == 302


def test_the_notification_of_a_shortened_extension_gives_the_old_deadline(staff, run, rivals, bob):
    extend(staff, run, rivals[0], "2026-10-28T18:00")
    extend(staff, run, rivals[0], "2026-10-26T18:00")
    assert "28 October" in notifications_of(bob)[-1]
