"""Tests for copying a course's plan into the next course."""

from __future__ import annotations

from datetime import date, datetime, time, timedelta
from decimal import Decimal
from zoneinfo import ZoneInfo

import pytest

from pacman_engine.teams.upload.archive import builtin_team
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.simulated_term import utc
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.courses import lifecycle
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.scheme import best_baseline
from tournament.classroom.series.models import Series
from tournament.classroom.teams import baselines
from tournament.classroom.term_plan import services
from tournament.classroom.term_plan.preview import preview_plan
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.settings_table import SETTINGS, Kind
from tournament.pipeline import controls
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.setting_choices import stored_settings

BERLIN = ZoneInfo("Europe/Berlin")
MONDAY = date(2027, 3, 15)  # The clocks go forward on 28 March.
URL = f"/new-course/?follows={FIRST}"


def berlin(text):
    return datetime.fromisoformat(text).replace(tzinfo=BERLIN)


@pytest.fixture
def former(course, clock):
    Course.objects.update(time_zone=BERLIN.key)
    course.refresh_from_db()
    return course


def single(name="Cup", deadline=None, state="finished", **fields):
    made = create_tournament(
        course=FIRST,
        name=name,
        actor=None,
        submissions_close_at=deadline and berlin(deadline),
        **{"layouts": LAYOUTS} | fields,
    )
    started = None if state == "draft" else utc("2026-06-01 12:00")
    Tournament.objects.filter(pk=made.pk).update(
        state=state, started_at=started, finished_at=started
    )
    return Tournament.objects.get(pk=made.pk)


def add_baseline(name):
    code = builtin_team("baseline")
    agent = baselines.add(
        course=Course.objects.get(pk=FIRST), name=name, archive=code, filename="a"
    )
    Agent.objects.filter(pk=agent.pk).update(state="ready")
    return agent.team


def league(**fields):
    """Return a league that ran on six Thursdays from 16 April 2026."""
    schedule = {"first_day": date(2026, 4, 13), "last_day": date(2026, 5, 22), "weekdays": [3]}
    pattern = {"layouts": LAYOUTS, "rounds": 2}
    defaults = {"name": "League", "at": time(23, 59), "pattern": pattern, **schedule}
    return Series.objects.create(course_id=FIRST, **defaults | fields)


@pytest.fixture
def follow(former, ada):
    def follow(first_day=MONDAY, **options):
        former.refresh_from_db()
        plan = preview_plan(former, first_day=first_day, **options)
        return services.create_course_with_plan(name="Next", owner=ada, plan=plan)

    return follow


def warnings_of(former, first_day=MONDAY, **options):
    copies = preview_plan(former, first_day=first_day, **options).tournaments
    return " ".join(
        text for one in copies for part in (one, *one.columns) for text in part.warnings
    )


@pytest.fixture
def post(former, ada, client_of):
    client = client_of(ada)

    def post(**changes):
        form = form_with(client.get(URL), "follows")
        return client.post(URL, form | {"name": "Next", "first_day": MONDAY} | changes)

    return post


@pytest.mark.database
def test_weekdays_and_times_of_day_are_kept_when_the_clocks_change(follow):
    league(shown_until=HIDDEN, publish_weekday=0, publish_time=time(9), also=["2026-05-30"])
    single(deadline="2026-04-17 12:00", starts_itself=True)
    course = follow()
    series, cup = course.series.get(), course.tournaments.get(series=None)
    assert [series.moment(day) for day in series.days[1:3]] == [
        berlin("2027-03-25 23:59"),
        berlin("2027-04-01 23:59"),
    ]
    assert (series.days[0], series.days[-1]) == (date(2027, 3, 18), date(2027, 5, 1))
    assert series.next_publication_at.astimezone(BERLIN).strftime("%a %H:%M") == "Mon 09:00"
    assert (series.nights.get().rounds, series.nights.get().is_hidden) == (2, True)
    assert (cup.state, cup.starts_itself) == ("draft", True)
    assert cup.submissions_close_at == berlin("2027-03-19 12:00")


@pytest.mark.parametrize(("first_day", "day"), [(18, 18), (19, 25), (12, 18)])
def test_the_first_deadline_is_in_the_week_from_the_first_day(former, first_day, day):
    league()
    (copy,) = preview_plan(former, first_day=date(2027, 3, first_day)).tournaments
    assert copy.runs[0] == date(2027, 3, day)


def test_a_new_time_zone_keeps_the_time_of_day(post):
    single(deadline="2026-04-17 00:30")
    seen = post(time_zone="Tokyo").context["card"].plan.digest
    post(time_zone="Tokyo", seen=seen)
    deadline = Tournament.objects.get(course__name="Next").submissions_close_at
    assert deadline == datetime(2027, 3, 19, 0, 30, tzinfo=ZoneInfo("Asia/Tokyo"))


def test_holidays_and_their_replacements_stay_in_their_term(former, follow):
    league(without=["2026-04-30"], also=["2026-05-01"])
    assert "holidays" in warnings_of(former)
    series = follow(holidays=[date(2027, 3, 25), date(2027, 3, 26)]).series.get()
    assert (series.without, series.also, len(series.days)) == (["2027-03-25"], [], 5)


def test_every_setting_in_the_table_is_copied(follow):
    """Each number differs from its default, so a setting that is added later is covered too."""
    numbers = {
        name: (one.default or one.range[0]) + 1
        for name, one in SETTINGS.items()
        if one.kind in (Kind.INTEGER, Kind.POINTS) and not one.is_limit
    }
    fields = numbers | {"limits": {"move": 7}, "rules": "classic", "counts": False}
    old = single(deadline="2026-04-17 12:00", **fields)
    league(pattern=fields | {"layouts": [*LAYOUTS, "RANDOM7"]})
    course = follow()
    new, run = course.tournaments.get(series=None), course.series.get().nights.get()
    shifted = {"submissions_close_at": new.submissions_close_at}
    assert stored_settings(new) == stored_settings(old) | shifted
    assert {name: getattr(run, name) for name in numbers} == numbers
    assert (new.late_hours, run.late_hours) == (1, 1)
    assert stored_settings(run)["mazes"] == [7]
    assert new.secret != old.secret


def test_released_results_are_hidden_again(follow, ada, clock):
    single("Open", "2026-10-20 12:00")
    single("Frozen", shown_until=utc("2026-05-01 12:00"))
    controls.set_visibility(tournament=single("By hand", shown_until=HIDDEN), actor=ada)
    clock.move_to(berlin("2026-10-23 09:00:04"), tick=False)
    controls.set_visibility(tournament=single("Timed", shown_until=HIDDEN), actor=None)
    found = follow().tournaments.values_list("name", "shown_until", "public_at")
    assert {name: tuple(rest) for name, *rest in found} == {
        "Open": (None, None),
        "Frozen": (HIDDEN, None),
        "By hand": (HIDDEN, None),
        "Timed": (HIDDEN, berlin("2027-03-19 09:00")),
    }


@pytest.mark.parametrize(("released", "shown_until"), [(1, None), (2, HIDDEN)])
def test_a_league_that_was_made_public_is_hidden_again(follow, ada, released, shown_until):
    series = league()
    runs = [single(f"Run {day}", series=series, night=day) for day in series.days[:3]]
    for run in runs[:released]:
        controls.set_visibility(tournament=run, actor=ada)
    assert follow().series.get().shown_until == shown_until


def test_a_leagues_past_release_time_is_shifted(follow):
    league(shown_until=HIDDEN, public_at=berlin("2026-05-25 09:00"))
    run = follow().series.get().nights.get()
    assert (run.shown_until, run.public_at) == (HIDDEN, berlin("2027-04-26 09:00"))


def test_an_archived_course_still_passes_on_automatic_starts(former, follow):
    single("Now", "2026-04-17 12:00", starts_itself=True)
    earlier_release = single("Earlier", "2026-04-18 12:00")
    record(tournament=earlier_release, action=Action.WAIT, sentence="The deadline passed.")
    single("By hand", "2026-04-19 12:00")
    lifecycle.archive(course=former)
    automatic = follow().tournaments.filter(starts_itself=True)
    assert {one.name for one in automatic} == {"Now", "Earlier"}


@pytest.mark.parametrize("was_answered", [False, True])
def test_a_league_that_still_needs_its_teams_passes_that_on(former, follow, was_answered):
    series = league(needs_teams=True)
    if was_answered:
        single(series=series, night=date(2026, 4, 16))
    assert ("selected teams" in warnings_of(former)) != was_answered
    assert follow().series.get().needs_teams != was_answered


def test_only_the_plan_is_copied(former, follow, ada, bobs_team, eves_team):
    baseline = add_baseline("Easy")
    cup = single(deadline="2026-04-17 12:00", teams=[bobs_team, baseline], starts_itself=True)
    cup.extensions.create(team=bobs_team, until=utc("2026-04-19 12:00"), reason="ill")
    column = Grading.objects.create(tournament=cup, name="Cup", parts=parts_of(participation=5))
    column.overrides.create(team=bobs_team, kind="set", value=3)
    Grading.objects.update(published_at=utc("2026-04-20 12:00"))
    Grading.objects.create(
        tournament=single("Off", state="cancelled"), name="Off", parts=parts_of(participation=5)
    )
    single("From run", incremental=True)
    league(teams=[bobs_team.pk, eves_team.pk])
    course = follow()
    copy, column = course.tournaments.get(series=None), course.gradings.get()
    assert (copy.all_ready, copy.starts_itself, copy.extensions.count()) == (True, False, 0)
    assert copy.baselines == [course.teams.get().pk]
    assert (column.tournament, column.published_at, column.overrides.count()) == (copy, None, 0)
    assert (course.series.get().teams, course.series.get().needs_teams) == ([], True)
    assert [one.user for one in course.enrolments.all()] == [ada]


def test_marks_weights_and_seeds_refer_to_the_copies(former, follow):
    easy, retired = add_baseline("Easy"), add_baseline("Gone")
    Team.objects.filter(pk=retired.pk).update(retired=True)
    final = single("Final", system="knockout", seeded_from="cup")
    cup, series = single(), league()
    run = single("Run", series=series, night=date(2026, 4, 23))
    single("Play-off", system="knockout", seeded_from=run.slug)
    marks = Grading.fields_for([best_baseline({easy.pk: Decimal(40), retired.pk: Decimal(90)})])
    add = former.gradings.create
    add(name="Cup", tournament=cup, weight=2, late_penalty=10, is_shown_to_students=True, **marks)
    add(
        name="Late",
        series=series,
        first_day=date(2026, 5, 1),
        best_runs=2,
        parts=parts_of(participation=5),
    )
    add(name="Week 2", tournament=run, parts=parts_of(participation=5), weight=1)
    add(name="Report", manual_maximum=20, weight=Decimal("0.5"))
    assert retired.name in warnings_of(former)
    course = follow()
    new = {one.name: one for one in course.tournaments.all()}
    assert (new[final.name].seeded_from, new["Play-off"].seeded_from) == (new["Cup"].slug, "")
    graded, late, week, report = course.gradings.all()
    assert [one.weight for one in (graded, late, week, report)] == [2, None, 1, Decimal("0.5")]
    assert graded.threshold_marks == {course.teams.get().pk: 40}
    assert (graded.tournament, graded.late_penalty) == (new["Cup"], 10)
    assert graded.is_shown_to_students
    assert (late.series, late.first_day, late.best_runs) == (
        course.series.get(),
        date(2027, 4, 2),
        2,
    )
    assert (week.series, week.first_day, week.last_day) == (late.series, *[date(2027, 3, 25)] * 2)
    assert (report.manual_maximum, report.source_name) == (20, "")
    assert "Week 2" in warnings_of(former, holidays=[date(2027, 3, 25)])


def test_a_retired_layout_is_left_out(former, follow):
    CourseLayout.objects.create(course=former, name="old", name_key="old", text="", retired=True)
    single(layouts=[*LAYOUTS, "old"])
    assert follow().tournaments.get().layouts == list(LAYOUTS)


@pytest.mark.parametrize(
    ("first_day", "effect", "deadline"),
    [
        (date(2027, 3, 22), "does not exist", "2027-03-28 01:30"),
        (date(2027, 10, 25), "occurs twice", "2027-10-31 00:30"),
    ],
)
def test_a_time_on_a_change_of_clocks_is_explained(former, follow, first_day, effect, deadline):
    single(deadline="2026-04-19 02:30")
    league(at=time(2, 30), weekdays=[6])
    assert warnings_of(former, first_day).count(effect) == 2
    found = follow(first_day).tournaments.values_list("submissions_close_at", flat=True)
    assert list(found) == [utc(deadline)] * 2


def test_the_course_is_created_only_after_the_preview_and_only_once(post):
    league()
    preview = post()
    assert "16 Apr 2026" in preview.text
    assert "18 Mar 2027" in preview.text
    assert (preview.status_code, Course.objects.count()) == (200, 1)
    seen = preview.context["card"].plan.digest
    assert [post(seen=seen).status_code for _ in range(2)] == [302, 422]
    assert (Course.objects.count(), Series.objects.count()) == (2, 2)


@pytest.mark.parametrize(
    "change",
    [
        lambda: Series.objects.update(at=time(12)),
        lambda: Grading.objects.update(weight=3),
        lambda: single("New"),
    ],
)
def test_a_plan_that_changed_after_the_preview_is_shown_again(post, change):
    Grading.objects.create(
        course_id=FIRST, series=league(), name="League", parts=parts_of(participation=5)
    )
    seen = post().context["card"].plan.digest
    change()
    page = post(seen=seen)
    assert (page.status_code, Course.objects.count()) == (422, 1)
    assert post(seen=page.context["card"].plan.digest).status_code == 302


@pytest.mark.parametrize(
    "given",
    [
        {"first_day": ""},
        {"first_day": "9999-12-31"},
        {"first_day": "2026-10-19"},
        {"holidays": "Easter"},
        {"holidays": "1 Mar 2027 to 1 Jun 2027"},
        {"name": "pacman"},
    ],
)
def test_bad_input_creates_nothing(post, given):
    league()
    card = post(**given).context["card"]
    assert post(seen=card.plan.digest if card else "", **given).status_code == 422
    assert Course.objects.count() == 1


def test_a_deadline_that_passes_after_the_preview_is_refused(post, clock):
    single(deadline="2026-04-17 15:00")
    seen = post(first_day="2026-10-23").context["card"].plan.digest
    clock.shift(timedelta(hours=2))
    assert "which has passed" in post(first_day="2026-10-23", seen=seen).text
    assert Course.objects.count() == 1


def test_a_tournament_can_be_left_out_with_its_column(post):
    test = single("Test", "2026-01-01 12:00")
    Grading.objects.create(tournament=test, name="Test", parts=parts_of(participation=5))
    league()
    given = {"leave_out": f"tournament-{test.pk}"}
    post(seen=post(**given).context["card"].plan.digest, **given)
    course = Course.objects.get(name="Next")
    assert (course.tournaments.get().night, course.gradings.count()) == (date(2027, 3, 18), 0)


def test_the_plan_is_optional(post):
    league()
    assert post(copies_plan="", first_day="").status_code == 302
    assert not Course.objects.get(name="Next").series.exists()


@pytest.mark.database
def test_a_failure_half_way_leaves_no_course(follow, monkeypatch):
    def refuse(**fields):
        raise Refusal("No.")

    single()
    league()
    monkeypatch.setattr(services, "create_series", refuse)
    with pytest.raises(Refusal):
        follow()
    assert (Course.objects.count(), Tournament.objects.count()) == (1, 1)


def test_baselines_that_change_during_the_copy_leave_no_course(former, ada):
    single()
    baseline = add_baseline("Easy")
    plan = preview_plan(former, first_day=None)
    baselines.retire(team=baseline)
    with pytest.raises(Refusal):
        services.create_course_with_plan(name="Next", owner=ada, plan=plan)
    assert Course.objects.count() == 1
