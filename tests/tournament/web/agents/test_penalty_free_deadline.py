"""Tests that a team with a late penalty sees both of its deadlines, wherever it sees one."""

from datetime import datetime

import pytest
from icalendar import Calendar

from tests.tournament.simulated_term import DAY, FORM, HOUR, notifications_of, tick, utc
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.series import run_extensions
from tournament.classroom.series.calendar_feed import render_calendar
from tournament.classroom.series.models import Series
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.domain.accounts.models import User
from tournament.pipeline.planning import accommodations

DUE = [utc("2026-10-27 18:00"), utc("2026-11-10 18:00")]


@pytest.fixture(autouse=True)
def _extra_time(clock, rivals, client_of, ada):
    """Give bob's team three days with a penalty, in a draft and in a run that has no draft yet."""
    dates = {"at": "18:00", "also": "2026-10-27, 2026-11-10"}
    client_of(ada).post("/tournaments/new/", FORM | dates)
    for due in DUE:
        run = FutureRun(Series.objects.get(), due.date())
        terms = {"hours": 72, "is_penalised": True, "reason": "Asked"}
        run_extensions.extend(run=run, team=rivals[0], actor=ada, **terms)


def test_pages_and_notifications_have_both_dates(bob, client_of):
    pages = [client_of(bob).get(url).text for url in ("/my-team/", "/tournaments/")]
    first, second = notifications_of(bob)
    for text in (*pages, first):
        assert "27 October" in text
        assert "30 October" in text
    assert "10 November" in second


@pytest.mark.parametrize("free_hours", [0, 6])
def test_the_api_and_the_calendar_have_both_dates(course, rivals, ada, bob, free_hours):
    if free_hours:
        accommodations.grant(holder=rivals[0], hours=free_hours, reason="", actor=ada)
    expected = [one for due in DUE for one in (due + free_hours * HOUR, due + 3 * DAY)]
    items = api_client(bob).get(f"{API}/courses/{course.slug}/deadlines").json()["items"]
    times = [time for one in items for time in (one["extension"]["penalty_after"], one["deadline"])]
    assert list(map(datetime.fromisoformat, times)) == expected
    events = Calendar.from_ical(render_calendar(course, rivals[0].pk)).events
    assert [one.start for one in events] == expected
    assert len({one.uid for one in events}) == 4


def test_there_is_one_reminder_before_each_deadline(bob, clock):
    User.objects.filter(pk=bob.pk).update(mails_deadlines=True)
    reminders = bob.notices.filter(key__startswith="deadline")
    for hours, expected in ((-13, 0), (-2, 1), (-1, 1), (70, 2)):
        clock.move_to(DUE[0] + hours * HOUR)
        tick()
        assert reminders.count() == expected
    assert all("27 October" in one.sentence and "30 October" in one.sentence for one in reminders)
