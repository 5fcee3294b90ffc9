"""Tests of the obstacles to a start, for a person and for the scheduler."""

from datetime import timedelta
from zoneinfo import ZoneInfo

import pytest
from django.utils import timezone

from tests.tournament.factories import add_agent, make_tournament, playing_teams
from tests.tournament.knockouts import qualifier
from tests.tournament.pipeline.planning.guarded_starts import (
    draft,
    explained,
    final,
    graded,
    guard,
    league,
    obstacles,
    resubmit,
    seeds,
    wait,
    waits_for,
)
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    notifications_of,
    tick,
    update_ratings,
)
from tournament.core import sandbox_backends
from tournament.core.obstacles import Unconfirmed
from tournament.domain.agents.models import Agent, Check
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.late_window import EARLY_START
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.domain.tournaments.selectors import course_todos
from tournament.pipeline import controls, waits
from tournament.pipeline.errors import CannotStart
from tournament.pipeline.planning import extensions
from tournament.pipeline.planning.start import has_pending_start, start_tournament
from tournament.pipeline.planning.start_guard import (
    OPEN_DEADLINE,
    UNCHECKED,
    clock_obstacles,
)
from tournament.pipeline.planning.start_plan import plan_of
from tournament.results.notices.models import NoticeMail

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image", "clock")]


@pytest.fixture
def teams(course, ada):
    course.enrolments.get_or_create(user=ada, defaults={"role": "owner"})
    return playing_teams(4)


@pytest.mark.database
def test_a_final_waits_for_its_hidden_qualifier_and_then_starts_by_itself(teams, clock, ada):
    qualifier(teams, "Warm-up")
    resubmit(teams)
    decider, cup = graded(draft("Qualifier", 1, shown_until=HIDDEN)), final(2)
    wait(clock, HOUR, upset=True)
    wait(clock, HOUR)
    wait(clock, DAY)
    assert (waits_for(cup), cup.state, has_pending_start()) == (["seeds-hidden"], "starting", False)
    (told,) = notifications_of(ada)
    assert "Qualifier" in told
    assert NoticeMail.objects.filter(notice__user=ada).count() == 1
    (item,) = course_todos(FIRST)
    assert ("Qualifier" in item.sentence, item.can_wait) == (True, False)

    resubmit(teams)  # after the deadline
    controls.set_visibility(tournament=decider, actor=ada)
    tick()
    assert waits_for(cup) == ["pending-ratings"]
    wait(clock, HOUR)
    assert seeds(cup) == [teams[3], teams[2]]
    assert {entry.agent.version for entry in cup.entries.all()} == {2}
    assert (waits_for(cup), course_todos(FIRST)) == ([], [])


@pytest.mark.parametrize("source", ["leaderboard", "tournament"])
def test_a_final_waits_for_a_qualifier_with_the_same_deadline(teams, clock, ada, source):
    cup = final(1, seeded_from="qualifier" if source == "tournament" else "")
    graded(draft("Qualifier", 1))
    clock.shift(HOUR + timedelta(minutes=3))
    tick()
    assert waits_for(cup) == ["seeds-unfinished"]
    assert [one.can_wait for one in course_todos(FIRST)] == [True]
    assert (len(notifications_of(ada)), NoticeMail.objects.count()) == (1, 0)
    wait(clock, HOUR, upset=True)
    assert seeds(cup) == [teams[3], teams[2]]


def test_a_qualifier_that_nobody_starts_needs_an_instructor(teams, clock):
    qualifier(teams, "Warm-up")
    decider, cup = graded(draft("Qualifier", 1, starts_itself=False)), final(2)
    wait(clock, 2 * HOUR)
    assert (waits_for(cup), cup.obstacles[0].ends_by_itself) == (["seeds-unfinished"], False)
    controls.cancel(tournament=decider, actor=None)
    wait(clock, HOUR)
    assert seeds(cup) == teams[:2]


def test_a_timed_release_of_the_qualifier_ends_the_wait(teams, clock):
    decider = draft("Qualifier", 1, shown_until=HIDDEN, public_at=timezone.now() + DAY)
    cup = final(2, seeded_from=decider.slug)
    wait(clock, HOUR)
    wait(clock, HOUR)
    assert (waits_for(cup), cup.obstacles[0].ends_by_itself) == (["seeds-hidden"], True)
    with pytest.raises(CannotStart):
        start_tournament(tournament=cup, actor=None, confirmed=True)
    wait(clock, DAY)
    assert seeds(cup) == teams[:2]


@pytest.mark.parametrize(
    ("top", "is_graded", "waits"), [(2, False, True), (None, True, True), (None, False, False)]
)
def test_only_a_limited_or_graded_final_waits(teams, top, is_graded, waits):
    qualifier(teams, "Warm-up")
    graded(qualifier(teams, shown_until=HIDDEN))
    update_ratings()
    cup = graded(final(top=top)) if is_graded else final(top=top)
    assert obstacles(cup) == ["seeds-hidden"] * waits
    assert any("Qualifier" in note for note in plan_of(cup).seeding.notes)


@pytest.mark.parametrize("fields", [{"counts": False}, {}])
def test_results_that_are_not_both_graded_and_rated_hold_nothing_up(teams, fields):
    qualifier(teams, "Warm-up")
    hidden = qualifier(teams, shown_until=HIDDEN, **fields)
    if fields:
        graded(hidden)
    update_ratings()
    cup = final()
    assert obstacles(cup) == []
    assert len(plan_of(cup).seeding.warnings) == (not fields)


def test_a_pilot_week_on_the_leaderboard_is_an_obstacle(teams, clock, course):
    season = graded(league(course, 2), first_day=timezone.now().date() + DAY)
    wait(clock, HOUR)
    wait(clock, 7 * DAY)
    cup = final()
    assert obstacles(cup) == ["seeds-ungraded"]
    assert [run.name in guard(cup)[0].cause for run in season.nights.order_by("night")] == [1, 0]
    Tournament.objects.filter(pk=cup.pk).update(seeded_from=season_key(season.pk))
    assert obstacles(cup) == []


@pytest.mark.parametrize(
    ("upset", "top", "expected"), [(False, 2, []), (True, 2, ["seeds-ungraded"])]
)
def test_ungraded_results_are_an_obstacle_if_they_change_the_seeds(
    teams, clock, upset, top, expected
):
    graded(draft("Qualifier", 1))
    wait(clock, HOUR, upset=False)
    resubmit(teams)
    draft("Friendly", 1)
    wait(clock, HOUR, upset=upset)
    assert obstacles(final(top=top)) == expected


@pytest.mark.parametrize("source", ["", "qualifier"])
def test_late_code_and_undecided_pairings_can_still_change_the_seeds(teams, clock, source):
    decider = graded(draft("Qualifier", 1, late_hours=24))
    wait(clock, HOUR)
    cup = final(seeded_from=source)
    assert obstacles(cup) == ["seeds-late"]
    assert (guard(cup)[0].ends_by_itself, decider.name in guard(cup)[0].cause) == (True, True)
    wait(clock, DAY)
    assert obstacles(cup) == []
    undecided = {"state": "undecided", "outcome": "", "representative": None}
    decider.jobs.filter(pk=decider.jobs.first().pk).update(**undecided)
    assert obstacles(cup) == ["seeds-undecided"]
    assert decider.name in guard(cup)[0].cause


def test_a_final_in_the_middle_of_a_league_does_not_wait_for_later_weeks(teams, clock, course):
    season = graded(league(course, 3, shown_until=HIDDEN))
    cup = final(24, seeded_from=season_key(season.pk))
    wait(clock, HOUR)
    wait(clock, DAY)
    wait(clock, 7 * DAY, upset=True)
    assert waits_for(cup) == ["seeds-hidden"]
    controls.set_visibility(tournament=season.nights.earliest("night"), actor=None)
    wait(clock, HOUR)
    assert seeds(cup) == teams[:2]
    assert cup.events.filter(action="seeding", sentence__contains="League").count() == 1


def test_two_graded_finals_do_not_wait_for_each_other(teams, clock):
    graded(qualifier(teams))
    cups = [graded(draft(name, 1, system="knockout", top=2)) for name in ("Cup", "Plate")]
    wait(clock, HOUR)
    assert list(map(seeds, cups)) == [teams[:2]] * 2


def test_a_final_without_ranks_waits_and_one_without_a_source_becomes_a_draft(teams, clock, ada):
    cup, orphan = final(1), draft("Orphan", 1, system="knockout", seeded_from="deleted")
    wait(clock, HOUR)
    assert (waits_for(cup), waits_for(orphan), orphan.state) == (["seeds-missing"], [], "draft")
    assert NoticeMail.objects.filter(notice__user=ada).count() == 2
    assert clock_obstacles(orphan, plan_of(orphan)) == []


def test_a_person_confirms_only_the_obstacles_that_they_name(teams, ada):
    qualifier(teams, "Warm-up")
    graded(qualifier(teams, shown_until=HIDDEN))
    update_ratings()
    cup = final(1)
    assert obstacles(cup) == [OPEN_DEADLINE, "seeds-hidden"]
    for confirmed in (False, [OPEN_DEADLINE], ["seeds-hidden"]):
        with pytest.raises(Unconfirmed):
            start_tournament(tournament=cup, actor=ada, confirmed=confirmed)
    assert start_tournament(tournament=cup, actor=ada, confirmed=obstacles(cup)).state == "running"
    assert cup.events.filter(sentence__contains="Qualifier").exists()


def test_a_confirmation_lasts_while_the_start_waits_for_pending_work(teams, clock, ada):
    qualifier(teams, "Warm-up")
    graded(qualifier(teams, shown_until=HIDDEN))
    cup = start_tournament(tournament=final(1), actor=ada, confirmed=True)
    tick()
    assert (waits_for(cup), notifications_of(ada)) == (["pending-ratings"], [])
    clock.shift(waits.PATIENCE + timedelta(seconds=1))
    tick()
    tick()
    assert len(notifications_of(ada)) == 1
    wait(clock, HOUR)
    assert seeds(cup) == teams[:2]


def test_a_start_without_waiting_skips_pending_work(teams, ada):
    qualifier(teams)
    assert start_tournament(tournament=final(), actor=ada, wait=False).state == "running"


@pytest.mark.parametrize(("team", "is_public", "waits"), [(0, 1, 1), (0, 0, 0), (3, 1, 0)])
def test_a_public_final_waits_for_a_finalists_extra_time(teams, clock, team, is_public, waits):
    source = qualifier(teams).slug
    cup = final(1, seeded_from=source, shown_until=None if is_public else HIDDEN)
    extensions.extend(tournament=cup, team=teams[team], hours=24, reason="Ill", actor=None)
    wait(clock, HOUR)
    assert (len(waits_for(cup)), cup.state) == (waits, "starting" if waits else "finished")
    assert all(teams[team].name in one.cause and "until" in one.cause for one in cup.obstacles)
    resubmit(teams)
    wait(clock, DAY)
    versions = [entry.agent.version for entry in cup.entries.order_by("number")]
    assert versions == [2 if team == 0 else 1, 1]


def test_a_public_final_waits_for_the_check_of_code_from_extra_time(teams, clock):
    cup = final(1, seeded_from=qualifier(teams).slug, shown_until=None)
    extensions.extend(tournament=cup, team=teams[0], hours=24, reason="Ill", actor=None)
    wait(clock, HOUR)
    agent = add_agent(teams[0], state="checking")
    Check.objects.create(agent=agent)
    wait(clock, DAY)
    assert len(waits_for(cup)) == 1
    assert "until" not in cup.obstacles[0].cause
    teams[0].agents.update(state="ready")
    wait(clock, HOUR)
    assert cup.entries.get(team=teams[0]).agent == agent


@pytest.mark.parametrize("state", ["queued", "failed"])
@pytest.mark.parametrize("others", [0, 3])
def test_a_graded_run_waits_for_a_check_that_the_server_has_not_done(
    teams, clock, ada, state, others
):
    Agent.objects.filter(team__in=teams[1 + others :]).update(state="rejected")
    Agent.objects.filter(team=teams[0]).update(state="checking")
    Check.objects.create(agent=teams[0].agents.get(), state=state)
    resubmit(playing_teams(1))
    run, friendly = graded(draft("Week", 1)), draft("Friendly", 1)
    wait(clock, HOUR)
    wait(clock, DAY)
    assert (waits_for(run), waits_for(friendly)) == ([UNCHECKED], [])
    assert friendly.state != "starting"
    assert sum(teams[0].name in text for text in notifications_of(ada)) == 1
    teams[0].agents.update(state="ready")
    wait(clock, HOUR)
    assert len(seeds(run)) == 2 + others


@pytest.mark.parametrize("late_hours", [0, 24])
def test_an_open_deadline_is_named_in_the_courses_time_zone(course, late_hours):
    Course.objects.update(time_zone="Asia/Tokyo")
    run = draft("Week", 5, late_hours=late_hours)
    (obstacle,) = guard(run)
    assert format_moment(run.submissions_close_at, ZoneInfo("Asia/Tokyo")) in obstacle.cause
    assert (obstacle.remedy == EARLY_START) == bool(late_hours)


def test_the_clock_waits_for_a_missing_backend(teams, settings, monkeypatch):
    settings.NATIVE_TRUSTED = True
    monkeypatch.setattr(sandbox_backends, "_missing_for_native", lambda: "It lacks a program.")
    run = make_tournament(state="starting", started_at=None, backend="native")
    (obstacle,) = explained(clock_obstacles(run, plan_of(run)))
    assert (obstacle.is_pending, obstacle.cause) == (True, plan_of(run).backend_problem)
