"""Tests that extra time and runs follow a deadline that moves, and that the teams are told.

Today is Friday 23 October 2026, at noon. Clocks in Berlin go back on Sunday.
"""

from datetime import date, time, timedelta
from zoneinfo import ZoneInfo

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.simulated_term import DAY, FORM, HOUR, notifications_of, tick, utc
from tournament.classroom.courses.lifecycle import change_course
from tournament.classroom.grades.models import Grading
from tournament.classroom.series import run_extensions, services
from tournament.classroom.series.models import Series
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.domain.tournaments.deadline_rule import end_of, hours_after, started_days
from tournament.domain.tournaments.models import Extension, PlannedExtension, Tournament
from tournament.pipeline.planning import accommodations, extensions
from tournament.pipeline.planning.drafts import create_tournament, update_draft
from tournament.pipeline.planning.start import start_tournament
from tournament.web.series.forms import SeriesForm

MON, TUE, WED, THU, FRI, SAT, SUN = range(7)
BERLIN = ZoneInfo("Europe/Berlin")
pytestmark = pytest.mark.usefixtures("clock", "rivals")


def day(text):
    return date.fromisoformat(f"2026-{text}")


def league(course, *weekdays, also=(), first="10-19"):
    return services.create_series(
        course=course,
        name="League",
        at=time(18),
        first_day=day(first),
        last_day=day("11-08"),
        weekdays=list(weekdays),
        also=[f"2026-{one}" for one in also],
        pattern={"layouts": FORM["layouts"], "length": 24},
    )


def change(series, **fields):
    warnings = services.change(series=series, actor=None, **fields)
    series.refresh_from_db()
    return warnings


def runs(series):
    days = {*series.days_from(series.next_at), *series.nights.values_list("night", flat=True)}
    return [f"{one:%m-%d}" for one in sorted(days)]


def give(series, on, team, **terms):
    run = FutureRun(series, day(on))
    run_extensions.extend(run=run, team=team, reason="Ill", actor=None, **terms)


def cup_closing(course, closes):
    fields = {"layouts": FORM["layouts"], "submissions_close_at": utc(closes)}
    return create_tournament(course=course, name="Cup", actor=None, **fields)


def move(cup, closes):
    return update_draft(tournament=cup, actor=None, name="Cup", submissions_close_at=closes)


def until():
    return Extension.objects.get().until


@pytest.mark.parametrize("days", [-2, 1, 3])
def test_hours_from_the_page_follow_an_edited_deadline(course, rivals, client_of, ada, days):
    cup, staff = cup_closing(course, "2026-11-10 23:59"), client_of(ada)
    given = {"team": rivals[0].pk, "hours": 48, "reason": "Ill"}
    staff.post(f"{cup.get_absolute_url()}teams/", given)
    closes = cup.submissions_close_at + days * DAY
    assert move(cup, closes) == []
    assert until() == closes + 2 * DAY


def test_hours_count_from_the_start_once_the_deadline_is_removed(course, rivals, clock):
    cup = cup_closing(course, "2026-10-24 12:00")
    extensions.extend(tournament=cup, team=rivals[0], hours=48, reason="Ill", actor=None)
    move(cup, None)
    clock.shift(7 * DAY)
    start_tournament(tournament=Tournament.objects.get(), actor=None)
    assert until() == utc("2026-11-01 12:00")


def test_excused_hours_under_a_penalty_follow_the_deadline(course, rivals, clock):
    cup = cup_closing(course, "2026-10-24 12:00")
    terms = {"tournament": cup, "team": rivals[0], "reason": "Ill", "actor": None}
    extensions.extend(hours=24, **terms)
    clock.shift(3 * DAY)
    extensions.extend(hours=96, is_penalised=True, **terms)
    move(cup, utc("2026-11-01 12:00"))
    assert Extension.objects.get().excused_until == utc("2026-11-02 12:00")
    assert until() == utc("2026-11-05 12:00")


@pytest.mark.parametrize("closes", ["2026-11-11T23:59", "2026-11-13T23:59"])
def test_a_fixed_time_stays_and_staff_are_warned(course, rivals, client_of, ada, closes):
    cup, fixed = cup_closing(course, "2026-11-10 23:59"), utc("2026-11-12 23:59")
    extensions.extend(tournament=cup, team=rivals[0], until=fixed, reason="Ill", actor=None)
    edited = FORM | {"name": "Cup", "submissions_close_at": closes}
    page = client_of(ada).post(f"{cup.get_absolute_url()}edit/", edited, follow=True)
    assert until() == fixed
    assert any(rivals[0].name in str(one) for one in page.context["messages"])


@pytest.mark.parametrize(
    ("deadline", "hours", "end"),
    [
        ("2026-10-23 21:59", 48, "2026-10-25 22:59"),
        ("2027-03-26 22:59", 48, "2027-03-28 21:59"),
        ("2027-03-26 22:59", 54, "2027-03-29 03:59"),
        ("2026-10-24 21:59", 12, "2026-10-25 09:59"),
        ("2026-10-24 00:30", 24, "2026-10-25 01:30"),
    ],
)
def test_whole_days_follow_the_clock_as_late_days_do(deadline, hours, end):
    assert hours_after(utc(deadline), hours, BERLIN) == utc(end)
    assert started_days(end_of(utc(deadline)), end_of(utc(end)), BERLIN) == -(-hours // 24)


def test_a_new_time_zone_recalculates_whole_days(course, rivals, ada, bob):
    cup = cup_closing(course, "2026-10-24 12:00")
    extensions.extend(tournament=cup, team=rivals[0], hours=48, reason="Ill", actor=None)
    accommodations.grant(holder=rivals[1], hours=48, reason="", actor=ada)
    told = len(notifications_of(bob))
    change_course(course=course, by=ada, time_zone="Europe/Berlin")
    assert {one.until for one in Extension.objects.all()} == {utc("2026-10-26 13:00")}
    assert len(notifications_of(bob)) == told + 1


def test_an_accommodation_of_an_earlier_release_is_not_shortened(course, rivals, ada):
    change_course(course=course, time_zone="Europe/Berlin")
    cup = cup_closing(course, "2027-03-26 22:59")
    accommodations.grant(holder=rivals[0], hours=48, reason="", actor=ada)
    elapsed = until() + HOUR
    Extension.objects.update(until=elapsed, accommodated_until=elapsed)
    tick()
    move(cup, cup.submissions_close_at)
    assert until() == elapsed
    move(cup, utc("2027-03-26 23:59"))
    move(cup, utc("2027-03-26 22:59"))
    assert until() == elapsed - HOUR


@pytest.mark.database
@pytest.mark.parametrize("how", ["time", "later weekday", "earlier weekday", "zone"])
def test_runs_move_with_their_hours_and_each_team_is_told_once(course, rivals, ada, bob, eve, how):
    series = league(course, THU, first="10-26")
    draft = series.nights.get()
    Grading.objects.create(tournament=draft, name="Week 1", parts=parts_of(points=10))
    give(series, "10-29", rivals[0], hours=48)
    give(series, "11-05", rivals[0], hours=6)
    told = [len(notifications_of(one)) + 1 for one in (bob, eve)]
    if how == "zone":
        change_course(course=course, by=ada, time_zone="America/Sao_Paulo")
    else:
        weekday = {"later weekday": FRI, "earlier weekday": TUE}.get(how, THU)
        assert change(series, weekdays=[weekday], at=time(21)) == []
    series = Series.objects.get()
    first, second = series.days_from(series.next_at)
    assert Tournament.objects.get() == draft == Grading.objects.get().tournament
    draft.refresh_from_db()
    assert (draft.night, draft.name) == (first, series.name_of(first))
    assert until() - 2 * DAY == draft.submissions_close_at == series.moment(first)
    assert draft.submissions_close_at.hour == 21
    planned = PlannedExtension.objects.get()
    assert (planned.day, planned.until) == (second, series.moment(second) + 6 * HOUR)
    assert [len(notifications_of(one)) for one in (bob, eve)] == told


def test_a_change_that_moves_no_deadline_notifies_nobody(course, bob):
    change(league(course, THU), name="Season", last_day=day("11-30"))
    assert notifications_of(bob) == []


@pytest.mark.parametrize(
    ("old", "new", "moves"),
    [
        ([MON, THU], [TUE, FRI], {"10-26": "10-27", "10-29": "10-30", "11-05": "11-06"}),
        ([MON, THU], [THU, SUN], {"10-26": "11-01", "10-29": "10-29"}),
        ([MON, THU], [WED], {"10-29": "10-28"}),
    ],
)
def test_two_weekdays_are_matched_within_the_week(course, rivals, old, new, moves):
    series = league(course, *old)
    for hours, one in enumerate(moves, 1):
        give(series, one, rivals[0], hours=hours)
    change(series, weekdays=new)
    found = {
        *Extension.objects.values_list("hours", "tournament__night"),
        *PlannedExtension.objects.values_list("hours", "day"),
    }
    assert found == set(enumerate(map(day, moves.values()), 1))


def test_a_changed_extra_date_takes_its_run_into_another_week(course, rivals):
    series = league(course, also=["10-28"])
    give(series, "10-28", rivals[0], hours=24)
    change(series, also=["2026-11-11"])
    assert (runs(series), until()) == (["11-11"], utc("2026-11-12 18:00"))


def test_a_played_week_is_repeated_only_on_request(course, clock):
    series = league(course, FRI)
    clock.shift(timedelta(hours=7))
    tick()
    for weekday, expected in ((SAT, ["10-31", "11-07"]), (SUN, ["11-01", "11-08"])):
        assert change(series, weekdays=[weekday])
        assert runs(series) == ["10-23", *expected]
    change(series, without=[])
    assert runs(series) == ["10-23", "10-25", "11-01", "11-08"]


def test_an_added_weekday_is_played_in_the_same_week(course, clock):
    series = league(course, FRI)
    clock.shift(timedelta(hours=7))
    tick()
    change(series, weekdays=[FRI, SAT])
    assert runs(series)[:2] == ["10-23", "10-24"]


@pytest.mark.parametrize("fields", [{"weekdays": [THU]}, {"at": time(9)}])
def test_a_run_keeps_its_deadline_if_the_new_one_has_passed(course, fields):
    series = league(course, FRI)
    draft = series.nights.get()
    for _ in range(2):
        change(series, **fields)
    assert series.nights.get(pk=draft.pk).submissions_close_at == utc("2026-10-23 18:00")
    assert len(runs(series)) == 3


def test_staff_are_told_what_a_new_weekday_leaves_behind(course, rivals):
    series = league(course, THU)
    Grading.objects.create(course=course, series=series, name="October", last_day=day("10-29"))
    give(series, "11-05", rivals[0], hours=6)
    warnings = " ".join(change(series, weekdays=[FRI], last_day=day("11-05")))
    assert Grading.objects.get().covers(day("10-30"))
    assert rivals[0].name in warnings


def test_the_season_and_the_form_count_a_draft_outside_the_schedule(course, rivals, client_of, ada):
    series = league(course, THU)
    give(series, "10-29", rivals[0], hours=6)
    change(series, without=["2026-10-29"])
    table = client_of(ada).get(series.season_url).context["table"]
    assert [run.day for run in table.runs] == [day("10-29"), day("11-05")]
    form = SeriesForm(course=course, series=Series.objects.get())
    assert form.run_days == [day("10-29"), day("11-05")]
