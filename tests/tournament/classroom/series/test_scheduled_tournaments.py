"""Tests that scheduled tournaments start automatically, exactly once, in the course's time zone."""

from datetime import date, time

import pytest
from icalendar import Calendar

from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.factories import add_agent
from tests.tournament.page_forms import save_course_settings
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    DAY,
    FORM,
    HOUR,
    make_baselines,
    play_to_completion,
    tick,
    utc,
)
from tournament.classroom.courses.lifecycle import archive, reopen
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Agent, Check
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, AuditEvent, Tournament
from tournament.pipeline import controls
from tournament.pipeline.planning import start_plan

WEEK = FORM | {"last_day": "2026-10-28"}


@pytest.fixture
def staff(clock, rivals, client_of, ada):
    Course.objects.update(time_zone="Europe/Berlin")
    return client_of(ada)


@pytest.fixture
def series(staff):
    staff.post("/tournaments/new/", WEEK)
    return Series.objects.get()


def states_by_day():
    return {one.night.day: one.state for one in Tournament.objects.all()}


def events(client, address="/calendar.ics"):
    return Calendar.from_ical(client.get(address).content).events


@pytest.mark.parametrize(
    ("day", "moment"),
    [
        ("2026-10-25", "00:00"),
        ("2026-10-26", "01:00"),
        ("2027-03-28", "01:00"),
        ("2027-03-29", "00:00"),
    ],
)
def test_a_time_that_daylight_saving_repeats_or_skips_maps_to_one_instant(day, moment):
    series = Series(course=Course(time_zone="Europe/Berlin"), at=time(2))
    assert series.moment(date.fromisoformat(day)) == utc(f"{day} {moment}")


def test_an_invalid_series_is_rejected_with_the_reason(staff):
    for fields, expected in (
        ({"last_day": ""}, "no future dates"),
        ({"weekdays": []}, "no future dates"),
        ({"first_day": "2026-11-01"}, "before the first day"),
        ({"first_day": "2026-11-01", "last_day": ""}, "leave the first day blank"),
        ({"last_day": "9999-12-31"}, "at most 366 days"),
        ({"also": "0001-01-01"}, "Check the year"),
    ):
        assert expected in staff.post("/tournaments/new/", WEEK | fields).text
    assert not Series.objects.exists()


def test_a_run_starts_after_its_deadline_and_the_next_is_announced(series, clock, anonymous):
    assert "Saturday 24 October, 02:00 CEST" in anonymous.get("/").text
    clock.move_to(utc("2026-10-24 00:00:30"))
    tick()
    assert states_by_day() == {24: "draft", 25: "draft"}, "uploads may be on their way"
    clock.move_to(utc("2026-10-24 00:02"))
    tick()
    tick()
    assert states_by_day() == {24: "running", 25: "draft"}
    assert 'data-left="86340"' in anonymous.get("/tournaments/").text


@pytest.mark.database
def test_missed_runs_use_the_submissions_from_their_own_deadlines(series, clock, rivals):
    add_agent(rivals[0], uploaded_at=utc("2026-10-25 12:00"))
    clock.shift(30 * DAY)
    play_to_completion()
    assert states_by_day() == dict.fromkeys(range(24, 29), "finished")
    assert [one.agent.version for one in rivals[0].entries.order_by("pk")] == [1, 1, 2, 2, 2]
    assert Series.objects.get().next_at is None


def test_a_cancelled_run_is_not_recreated(series, staff):
    controls.cancel(tournament=series.nights.get(), actor=None)
    tick()
    staff.post(f"/series/{series.pk}/edit/", WEEK)
    assert states_by_day() == {24: "cancelled", 25: "draft"}
    assert [one["status"] for one in events(staff)[:2]] == ["CANCELLED", "CONFIRMED"]


@pytest.mark.database
def test_a_change_applies_only_to_upcoming_runs(series, staff, clock):
    clock.shift(DAY)
    changed = WEEK | {"at": "23:00", "length": 40, "without": "2026-10-25"}
    page = staff.post(f"/series/{series.pk}/edit/", changed, follow=True)
    assert sum(one.run.is_movable for one in page.context["table"].columns) == 3
    assert {one.night.day: one.length for one in series.nights.all()} == {24: 24, 26: 40}
    assert 'value="2026-10-25"' in staff.get(f"/series/{series.pk}/settings/").text


def test_a_series_can_freeze_results_from_a_date_and_publish_them_together(series, staff, clock):
    frozen = WEEK | {"results": "frozen", "frozen_at": "2026-10-24T20:00"}
    staff.post(f"/series/{series.pk}/edit/", frozen)
    for _ in range(2):
        clock.shift(DAY)
        play_to_completion()
    assert [one.withholds for one in series.nights.order_by("night")] == [False, True, True]
    staff.post(f"/series/{series.pk}/edit/", WEEK)
    assert not series.nights.exclude(shown_until=None).exists()


def test_runs_follow_a_change_of_the_course_time_zone(series, staff):
    wrong = save_course_settings(staff, name="AI", time_zone="Mars")
    assert "Unknown time zone" in wrong.text
    save_course_settings(staff, name="AI", time_zone="new york")
    assert series.nights.get().submissions_close_at == utc("2026-10-24 06:00")


def test_runs_missed_while_the_course_was_archived_are_not_played(series, course, clock):
    archive(course=course)
    clock.shift(3 * DAY)
    reopen(course=course)
    tick()
    assert states_by_day() == {}


def test_a_run_with_too_few_teams_is_cancelled_without_an_alert(series, clock, staff):
    Agent.objects.update(state="rejected")
    clock.shift(DAY)
    tick()
    assert states_by_day()[24] == "cancelled"
    assert not staff.get("/instructor/").context["needs"]


@pytest.mark.parametrize(("check", "at_first"), [("queued", "starting"), ("failed", "running")])
def test_an_unfinished_check_delays_a_run_only_briefly(series, clock, rivals, check, at_first):
    Check.objects.create(agent=add_agent(rivals[0], state="checking"), state=check)
    clock.shift(DAY)
    tick()
    assert states_by_day()[24] == at_first
    clock.shift(HOUR)
    tick()
    assert states_by_day()[24] == "running"


def test_a_run_waits_for_its_sandbox_and_then_alerts_the_instructor(
    series, clock, staff, monkeypatch
):
    monkeypatch.setattr(start_plan, "_backend_problem", lambda _: "No image.")
    for wait, told in ((DAY, 0), (HOUR, 1), (HOUR, 1)):
        clock.shift(wait)
        tick()
        assert states_by_day()[24] == "starting"
        assert AuditEvent.objects.filter(sentence__contains="No image.").count() == told
    assert "No image." in staff.get("/instructor/").text
    monkeypatch.setattr(start_plan, "_backend_problem", lambda _: "")
    tick()
    assert states_by_day()[24] == "running"


def test_a_run_on_an_extra_date_includes_the_chosen_baselines(staff, clock, rivals):
    chosen, _ = make_baselines(2)
    started_tournament(rivals, name="Nightly, 25 Oct 2026")
    fields = {"also": "25.10.2026", "field": "baselines", "baselines": [chosen.pk]}
    staff.post("/tournaments/new/", FORM | fields)
    clock.shift(5 * DAY)
    tick()
    run = Series.objects.get().nights.get(name="Nightly, 25 Oct 2026 (2)")
    assert {one.team for one in run.entries.all()} == {*rivals, chosen}


def test_a_series_or_a_tournament_is_copied_from_any_tournament(staff, rivals):
    started_tournament(rivals, length=44, system="swiss")
    for preset in ("league", ""):
        form = staff.get(f"/tournaments/new/?like=tiny-cup&preset={preset}").context["form"]
        values = [form[name].value() for name in ("name", "length", "system", "field")]
        assert values == ["Copy of Tiny cup", 44, "swiss", "chosen"]


def test_calendar_events_use_utc_and_keep_their_uid(series, staff, clock):
    before = events(staff)
    assert [one.start.hour for one in before] == [0, 0, 1, 1, 1]
    assert b"DTSTART:20261025T000000Z\r\n" in staff.get("/calendar.ics").content
    clock.shift(2 * DAY)
    tick()
    staff.post(f"/series/{series.pk}/edit/", WEEK | {"at": "05:00"})
    after = events(staff)
    assert [one.uid for one in after] == [one.uid for one in before]
    assert [one.start.hour for one in after] == [0, 0, 4, 4, 4]
    assert all(one.sequence for one in after)


def test_a_teams_own_calendar_has_its_extension(series, staff, rivals, client_of, bob, anonymous):
    given = {"team": rivals[0].pk, "until": "2026-10-24T12:00", "reason": "ill"}
    staff.post(f"{series.nights.get().get_absolute_url()}teams/", given)
    own = client_of(bob).get("/tournaments/").context["calendar"]
    assert events(anonymous, own)[0].start == utc("2026-10-24 10:00")
    assert events(anonymous, f"{own}x")[0].start == utc("2026-10-24 00:00")


def test_a_late_team_sees_which_run_its_submission_will_enter(
    series, clock, rivals, client_of, bob
):
    clock.move_to(utc("2026-10-24 00:20"))
    play_to_completion()
    Check.objects.create(agent=add_agent(rivals[0]), state="done")
    expected = (
        "v2 was submitted too late for Nightly, 24 Oct 2026. It will play in <strong>Nightly, 25"
        " Oct"
    )
    assert expected in " ".join(text_of(client_of(bob).get("/my-team/")).split())


def test_a_runs_gif_is_rendered_when_its_job_page_is_opened(series, clock, anonymous):
    make_baselines(1)
    clock.shift(DAY)
    play_to_completion()
    jobs = series.nights.get(state="finished").jobs
    assert jobs.filter(matches__gif__isnull=False).count() == 1
    assert "Generating the GIF" in anonymous.get(jobs.first().get_absolute_url()).text
    assert jobs.filter(matches__gif__isnull=False).count() == 2


def test_editing_a_series_does_not_publish_a_manually_hidden_run(series, staff, clock):
    Series.objects.update(shown_until=HIDDEN, public_at=utc("2026-10-01 10:00"))
    series.nights.update(shown_until=HIDDEN)
    staff.post(f"/series/{series.pk}/edit/", WEEK | {"length": 40})
    assert (series.nights.get().length, series.nights.get().is_hidden) == (40, True)


def test_the_instructor_is_alerted_if_no_master_starts_a_run(series, staff, clock):
    clock.shift(DAY)
    assert "start the master" in staff.get("/instructor/").text
