"""Tests of the ranking that gives a knockout its seeds."""

from datetime import time

import pytest
from django.utils import timezone

from tests.tournament.factories import make_tournament, playing_teams
from tests.tournament.knockouts import qualifier
from tests.tournament.pipeline.planning.guarded_starts import (
    draft,
    explained,
    final,
    graded,
    league,
)
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    update_ratings,
)
from tournament.classroom.series import services as schedule
from tournament.classroom.series.models import Series
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline.planning import seed_ranking
from tournament.pipeline.planning.seed_ranking import leaderboard_ranks, ranking_for
from tournament.results.ratings.models import Refresh

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image", "clock")]


def closed(name, **fields):
    """Return a tournament without teams whose deadline has passed."""
    return make_tournament(name, submissions_close_at=timezone.now() - HOUR, **fields)


def ranking(knockout):
    found = ranking_for(knockout)
    explained(found.obstacles)
    assert "None" not in " ".join([found.problem, *found.warnings])
    return found


def keys(found):
    return [one.key for one in found.obstacles]


def week(season, days_ago, **fields):
    day = timezone.now().date() - days_ago * DAY
    return closed(f"Week {days_ago}", series=season, night=day, **{"state": "finished"} | fields)


def past_league():
    return Series.objects.create(course_id=FIRST, name="League", at=time(12))


@pytest.mark.parametrize("source", ["deleted", "cancelled", "elsewhere", "final", season_key(999)])
def test_seeds_need_another_tournament_of_the_course(course, source):
    closed("Cancelled", state="cancelled")
    closed("Elsewhere", state="finished", course=Course.objects.create(name="Other", slug="other"))
    found = ranking(final(seeded_from=source))
    assert (bool(found.problem), keys(found)) == (True, [])


@pytest.mark.parametrize("is_league", [False, True])
def test_the_remedy_for_missing_results_depends_on_whether_they_come_by_themselves(
    course, is_league
):
    run = week(past_league(), 1) if is_league else closed("Week", state="finished")
    cup = final(seeded_from=season_key(run.series_id) if is_league else run.slug)
    later, found = timezone.now() + DAY, []
    for fields in (
        {"state": "draft", "started_at": None, "finished_at": None},
        {"starts_itself": True},
        {"state": "running", "started_at": timezone.now(), "starts_itself": False},
        {"state": "finished", "finished_at": timezone.now(), "shown_until": HIDDEN},
        {"public_at": later},
    ):
        Tournament.objects.filter(pk=run.pk).update(**fields)
        (obstacle,) = ranking(cup).obstacles
        assert (ranking(cup).problem, run.name in obstacle.cause) == (str(obstacle), True)
        found.append(obstacle)
    assert [one.ends_by_itself for one in found] == [False, True, True, False, True]
    assert [one.remedy.startswith("Wait") for one in found] == [False, True, True, False, True]


def test_only_the_first_missing_runs_are_named(course):
    season = past_league()
    runs = [week(season, days, shown_until=HIDDEN) for days in (1, 2, 3, 4)]
    problem = ranking(final(seeded_from=season_key(season.pk))).problem
    assert [run.name in problem for run in runs] == [False, True, True, True]


def test_a_league_gives_seeds_only_from_its_graded_runs(course):
    season = graded(past_league(), first_day=timezone.now().date() - 2 * DAY)
    cup = final(seeded_from=season_key(season.pk))
    assert ranking(cup) == ({}, "", [], [])
    week(season, 3, shown_until=HIDDEN)
    found = ranking(cup)
    assert (keys(found), found.problem) == (["seeds-pilots"], "")
    assert season.name in found.obstacles[0].cause
    week(season, 1, late_until=timezone.now() + HOUR)
    assert keys(ranking(cup)) == ["seeds-late"]


@pytest.mark.parametrize(("days", "warns"), [((0, 0), 1), ((7, 7), 1), ((1, 6), 0), ((8, 30), 0)])
def test_staff_learn_that_the_league_has_graded_runs_after_the_final(course, days, warns):
    season = league(course, 2)
    first, last = (season.first_day + number * DAY for number in days)
    graded(season, first_day=first, last_day=last)
    if not days[0]:
        schedule.end(series=season)
        week(season, 0, state="draft")
        season.nights.update(submissions_close_at=timezone.now() + HOUR, night=first)
    assert len(ranking(final(seeded_from=season_key(season.pk))).warnings) == warns


@pytest.mark.parametrize("why", ["submissions_close_at", "start_asked_at", "started_at"])
@pytest.mark.parametrize(("hours", "is_due"), [(-3, True), (-2, True), (-1, False)])
def test_a_final_awaits_what_was_due_when_its_start_was_requested(course, why, hours, is_due):
    now = timezone.now()
    cup = make_tournament("Final", system="knockout", top=2, start_asked_at=now - 2 * HOUR)
    graded(make_tournament("Qualifier", **{why: now + hours * HOUR}))
    assert keys(ranking(cup)) == ["seeds-unfinished"] * is_due


def test_only_the_later_of_two_knockouts_awaits_the_other_until_that_one_starts(course):
    first, second = (graded(closed(name, system="knockout")) for name in ("Cup", "Plate"))
    unsaved = Tournament(course=course, system="knockout", top=2)
    assert [len(ranking(one).obstacles) for one in (first, second)] == [0, 1]
    assert "Cup, Plate" in ranking(unsaved).obstacles[0].cause
    Tournament.objects.filter(pk=second.pk).update(state="running", started_at=timezone.now())
    assert keys(ranking(first)) == ["seeds-unfinished"]


def test_a_weekly_knockout_does_not_await_its_own_earlier_runs(course):
    season = graded(past_league())
    week(season, 7, system="knockout", shown_until=HIDDEN)
    cup = week(season, 0, state="draft", system="knockout")
    assert keys(ranking(cup)) == []
    other = graded(past_league())
    week(other, 3, shown_until=HIDDEN)
    assert keys(ranking(cup)) == ["seeds-hidden"]


def test_ungraded_results_that_the_leaderboard_lacks_give_only_a_warning(course):
    closed("Friendly", state="finished", shown_until=HIDDEN)
    closed("Planned", shown_until=HIDDEN)
    closed("Public", state="finished")
    found = ranking(final())
    (warning,) = found.warnings
    assert [name in warning for name in ("Friendly", "Planned", "Public")] == [True, False, False]
    assert keys(found) == []


def test_only_new_results_of_this_course_make_the_leaderboard_stale(course):
    cup, run = final(), closed("Week", state="finished")
    Refresh.objects.create(course=course)
    Refresh.objects.create(course=course, tournament=run, state="done")
    Refresh.objects.create(course_id=course.pk + 1, tournament=run)
    assert keys(ranking(cup)) == []
    Refresh.objects.create(course=course, tournament=run)
    assert keys(ranking(cup)) == ["pending-ratings"]
    assert ranking(draft("Open", system="knockout"))[1:] == ("", [], ())


def test_every_knockout_but_that_of_a_repeated_run_is_seeded_by_the_leaderboard(course):
    teams = playing_teams(4)
    qualifier(teams)
    update_ratings()
    cup = final(top=None)
    ranks = ranking(cup).ranks
    assert sorted(ranks, key=ranks.get) == [team.pk for team in teams]
    graded(closed("Hidden", state="finished", shown_until=HIDDEN))
    assert "Hidden" in ranking(cup).warnings[0]
    cup.incremental = True
    assert (ranking(cup).ranks, ranking(cup).warnings, leaderboard_ranks(cup)) == ({}, [], {})


@pytest.mark.parametrize(
    ("on_leaderboard", "top", "agrees"),
    [
        ([1, 2, 3, 4], None, True),
        ([1, 2, 4, 3], 2, True),
        ([1, 2, 4, 3], 3, False),
        ([2, 1, 3, 4], 2, False),
        ([1, 2, 3, 0], None, True),
        ([2, 3, 4, 1], 2, False),
    ],
)
def test_ungraded_results_matter_only_if_they_change_the_places_in_the_final(
    course, monkeypatch, on_leaderboard, top, agrees
):
    """The last team missed the qualifier. 0 means that it has no rank."""
    teams = playing_teams(4)
    graded(qualifier(teams[:3]))
    update_ratings()
    closed("Friendly", state="finished")
    closed("Running", state="running")
    ranks = {team.pk: rank for team, rank in zip(teams, on_leaderboard, strict=True)}
    monkeypatch.setattr(seed_ranking, "leaderboard_ranks", lambda _: ranks)
    found = ranking(graded(final(top=top)))
    assert keys(found) == ["seeds-ungraded"] * (not agrees)
    assert all(
        ("Friendly" in one.cause, "Running" in one.cause) == (1, 0) for one in found.obstacles
    )
