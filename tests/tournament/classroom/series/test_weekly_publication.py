"""Tests for publishing a series' results weekly, and for keeping public results public."""

from datetime import time

import pytest

from tests.tournament.factories import make_teams
from tests.tournament.page_forms import save_course_settings
from tests.tournament.simulated_term import FORM, play_jobs, play_to_completion, tick, utc
from tournament.classroom.courses.lifecycle import archive
from tournament.classroom.series import publication
from tournament.classroom.series.models import Series
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Job, Tournament
from tournament.domain.tournaments.visibility import public_jobs
from tournament.pipeline import controls
from tournament.processes.periodic_tasks import run_due_actions

# The runs are on Saturday 24, Monday 26 and Tuesday 27 October. Summer time ends on the 25th.
PUBLIC = FORM | {"last_day": "2026-10-27", "weekdays": [0, 1, 5]}
MONDAYS = PUBLIC | {"results": "hidden", "publish_weekday": 0, "publish_time": "09:00"}


@pytest.fixture
def staff(clock, rivals, client_of, ada):
    Course.objects.update(time_zone="Europe/Berlin")
    return client_of(ada)


@pytest.fixture
def at(clock):
    def advance(moment, action=play_to_completion):
        """Run `action` at this UTC time, and return the days of the finished, public runs."""
        clock.move_to(utc(f"2026-{moment}"), tick=False)
        action()
        runs = Tournament.objects.filter(state="finished").order_by("night")
        return [run.night.day for run in runs if not run.withholds]

    return advance


def save(staff, form):
    series = Series.objects.first()
    url = f"/series/{series.pk}/edit/" if series else "/tournaments/new/"
    assert staff.post(url, form).status_code == 302


@pytest.mark.database
def test_finished_runs_are_published_at_the_local_time(staff, at, client):
    save(staff, MONDAYS)
    assert at("10-24 03:00") == at("10-26 07:59") == []
    assert "09:00" in client.get(Tournament.objects.get(night__day=24).get_absolute_url()).text
    assert at("10-26 08:00") == at("10-27 03:00") == [24, 26]
    assert at("11-02 08:00") == [24, 26, 27]


def test_a_run_that_is_still_playing_waits_for_the_next_week(staff, at):
    save(staff, MONDAYS)
    at("10-24 03:00", tick)
    assert at("10-26 08:00", run_due_actions) == at("10-26 08:01") == []
    assert at("11-02 08:00") == [24, 26]


def test_after_missed_ticks_only_the_runs_that_were_due_are_published(staff, at):
    save(staff, MONDAYS)
    at("10-24 03:00")
    Series.objects.update(next_publication_at=None)
    at("11-03 03:00")
    Series.objects.update(next_publication_at=utc("2026-10-26 08:00"))
    assert at("11-04 03:00") == [24]
    assert Series.objects.get().next_publication_at == utc("2026-11-09 08:00")


@pytest.mark.parametrize(
    ("now", "expected"),
    [
        ("2026-10-24 12:00", "2026-10-25 00:30"),
        ("2026-10-25 00:30", "2026-11-01 01:30"),
        ("2027-03-27 12:00", "2027-03-28 01:30"),
    ],
)
def test_a_repeated_or_skipped_local_time_occurs_once(now, expected):
    course = Course(time_zone="Europe/Berlin")
    series = Series(course=course, publish_weekday=6, publish_time=time(2, 30))
    assert series.publication_after(utc(now)) == utc(expected)


@pytest.mark.parametrize(
    "change",
    [
        {"publish_weekday": 4},
        {"publish_weekday": ""},
        {"public_at": "2026-12-01T00:00"},
        {"results": "frozen", "frozen_at": "2026-10-01T00:00"},
    ],
)
def test_a_change_neither_hides_nor_publishes_a_run(staff, at, change):
    save(staff, MONDAYS)
    at("10-24 03:00")
    assert at("10-26 08:30") == [24]
    save(staff, MONDAYS | change)
    assert at("10-27 03:00") == [24]


def test_a_publication_that_is_due_survives_a_change_of_the_rule(staff, at):
    save(staff, MONDAYS)
    at("10-24 03:00")
    assert at("10-26 08:30", lambda: save(staff, MONDAYS | {"publish_weekday": 4})) == [24]


@pytest.mark.parametrize("before", [{}, {"results": "frozen", "frozen_at": "2026-12-01T00:00"}])
def test_hiding_a_series_hides_only_later_results(staff, at, before):
    make_teams(1)
    save(staff, PUBLIC | before)
    at("10-24 03:00")
    at("10-26 03:00", tick)
    play_jobs(1)
    public = Job.objects.filter(public_jobs(), state="done")
    seen = set(public.all())
    at("10-26 04:00", lambda: save(staff, MONDAYS))
    assert at("10-27 03:00") == [24]
    assert set(public.all()) == seen
    assert at("11-02 08:00") == [24, 26, 27]


def test_decisions_about_one_run_have_priority(staff, at):
    save(staff, MONDAYS)
    at("10-24 03:00")
    at("10-26 08:30")
    for day, public_at in ((24, None), (26, utc("2026-12-01 00:00"))):
        run = Tournament.objects.get(night__day=day)
        controls.set_visibility(tournament=run, actor=None, shown_until=HIDDEN, public_at=public_at)
    assert not any(run.follows_weekly_rule for run in Tournament.objects.filter(state="finished"))
    assert at("11-02 08:00") == []


def test_the_rule_follows_the_time_zone_and_stops_in_an_archived_course(staff, at, course):
    save(staff, MONDAYS)
    save_course_settings(staff, name="AI", time_zone="New York")
    assert Series.objects.get().next_publication_at == utc("2026-10-26 13:00")
    at("10-24 09:00")
    archive(course=course)
    assert at("11-02 18:00") == []
    assert not publication.due()


def test_the_rule_needs_a_time_and_ends_with_public_results(staff):
    form = staff.post("/tournaments/new/", MONDAYS | {"publish_time": ""}).context["form"]
    assert list(form.errors) == ["publish_time"]
    save(staff, MONDAYS)
    assert Series.objects.get().publish_weekday == 0
    save(staff, MONDAYS | {"results": "public"})
    assert Series.objects.get().next_publication_at is None
