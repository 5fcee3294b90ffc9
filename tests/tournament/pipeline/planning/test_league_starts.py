"""Tests of a league's runs that wait for a baseline, or for a selection of teams."""

from dataclasses import replace
from decimal import Decimal

import pytest

from tests.tournament.factories import playing_teams
from tests.tournament.knockouts import qualifier
from tests.tournament.pipeline.planning.guarded_starts import (
    draft,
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
    make_baselines,
    notifications_of,
)
from tournament.classroom.grades import grading_services
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.scheme import Measure, best_baseline, in_proportion
from tournament.classroom.series import services as schedule
from tournament.core.obstacles import Unconfirmed, keys_of
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.selectors import course_todos
from tournament.pipeline.planning.start import start_tournament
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


def retire(team, is_retired=True):
    Team.objects.filter(pk=team.pk).update(retired=is_retired)


def marks_for(*baselines):
    return Grading.fields_for([best_baseline({one.pk: Decimal(one.pk) for one in baselines})])


@pytest.mark.database
@pytest.mark.parametrize("repair", ["baseline", "marks"])
def test_a_run_waits_for_a_baseline_that_its_marks_need(teams, clock, course, ada, repair):
    kept, gone = make_baselines(2)
    season = graded(league(course, 1), **marks_for(kept, gone))
    retire(gone)
    wait(clock, HOUR)
    run, grading = season.nights.get(), season.gradings.get()
    (told,) = notifications_of(ada)
    assert (run.state, gone.name in told, kept.name in told) == ("starting", True, False)
    assert NoticeMail.objects.filter(notice__user=ada).count() == 1
    if repair == "baseline":
        retire(gone, False)
    else:
        grading_services.save(grading=grading, **marks_for(kept))
    wait(clock, HOUR)
    assert (waits_for(run), run.state, gone in seeds(run)) == ([], "finished", repair == "baseline")


def test_staff_confirm_each_missing_baseline_once_for_a_league(teams, clock, course, ada):
    first, second, third = make_baselines(3)
    season = graded(league(course, 4), **marks_for(first, second, third))
    wait(clock, HOUR)
    retire(first)
    qualifier(teams, "Friendly")
    wait(clock, 7 * DAY)
    (waiting,) = season.nights.filter(state="starting")
    start_tournament(tournament=waiting, actor=ada, confirmed=waits_for(waiting))
    wait(clock, 7 * DAY)
    assert season.nights.filter(state="finished").count() == 3
    retire(second)
    _, obstacle = guard(season.nights.get(state="draft"))
    assert (first.name in obstacle.cause, second.name in obstacle.cause) == (False, True)


def test_a_baseline_that_is_added_during_the_wait_plays(teams, clock, course):
    old, kept = make_baselines(2)
    season = graded(league(course, 1), **marks_for(old, kept))
    retire(old)
    wait(clock, HOUR)
    (new,), _ = make_baselines(1, "Boss"), playing_teams(1)
    resubmit([kept])
    grading_services.save(grading=season.gradings.get(), **marks_for(new, kept))
    wait(clock, HOUR)
    played = {one.team: one.agent.version for one in season.nights.get().entries.all()}
    assert played == dict.fromkeys([*teams, kept, new], 1)


def test_a_run_that_waits_for_another_cause_keeps_the_marks_of_its_deadline(teams, clock, course):
    first, second = make_baselines(2)
    season = graded(league(course, 1, needs_teams=True), **marks_for(first))
    wait(clock, HOUR)
    grading_services.save(grading=season.gradings.get(), **marks_for(second))
    terms = season.gradings.get().terms_of(season.nights.get().pk)
    assert terms.scheme.named_baselines == [first.pk]


def test_confirming_a_later_run_does_not_start_an_earlier_one(teams, clock, course, ada):
    (gone,) = make_baselines(1)
    season = graded(league(course, 2), **marks_for(gone))
    retire(gone)
    wait(clock, HOUR)
    wait(clock, 7 * DAY)
    first, second = season.nights.order_by("night")
    start_tournament(tournament=second, actor=ada, confirmed=waits_for(second))
    wait(clock, HOUR)
    assert (len(waits_for(first)), first.state) == (1, "starting")


def test_a_baseline_is_needed_only_where_its_absence_puts_marks_out_of_reach(teams):
    first, second = make_baselines(2)
    share = in_proportion(Measure.MATCHES, Decimal(10))
    against_second = replace(share, baselines=(second.pk,))
    runs = [
        graded(draft("Each"), **marks_for(first, second)),
        graded(draft("Second"), **Grading.fields_for([against_second])),
        graded(draft("Any"), **Grading.fields_for([share])),
        draft("Friendly"),
    ]
    Agent.objects.filter(team=first).update(state="checking")
    Check.objects.create(agent=first.agents.get())
    assert list(map(obstacles, runs)) == [[UNCHECKED]] * 3 + [[]]
    retire(first)
    before = list(map(obstacles, runs))
    assert list(map(len, before)) == [1, 0, 0, 0]
    retire(second)
    after = list(map(obstacles, runs))
    assert list(map(len, after)) == [1, 1, 1, 0]
    assert len({*before[0], *after[0], *after[1], *after[2]}) == 4, "Each needs its confirmation."
    assert f"{first.name}, {second.name}" in guard(runs[0])[0].cause
    assert "a baseline" in guard(runs[2])[0].cause


def test_a_copied_league_for_selected_teams_waits_for_one_answer(teams, clock, course, ada):
    season = league(course, 2, needs_teams=True)
    assert [one.url for one in course_todos(FIRST)] == [f"/series/{season.pk}/settings/"]
    wait(clock, HOUR)
    first, second = season.nights.order_by("night")
    assert (waits_for(first), len(notifications_of(ada))) == (["unselected-teams"], 1)
    start_tournament(tournament=first, actor=ada, confirmed=waits_for(first))
    assert (obstacles(second), course_todos(FIRST)) == ([OPEN_DEADLINE], [])


@pytest.mark.database
def test_selecting_a_copied_leagues_teams_starts_the_runs_that_wait(teams, clock, course, ada):
    season = league(course, 3, needs_teams=True)
    wait(clock, HOUR)
    wait(clock, 7 * DAY)
    schedule.change(series=season, actor=ada, name="Renamed")
    assert len(course_todos(FIRST)) == 3
    schedule.change(series=season, actor=ada, teams=[team.pk for team in teams[:2]])
    wait(clock, 7 * DAY)
    assert [set(seeds(run)) for run in season.nights.all()] == [set(teams[:2])] * 3
    assert course_todos(FIRST) == []


def test_a_copied_league_does_not_wait_once_it_has_its_teams(teams, clock, course, ada):
    season = league(course, 2, needs_teams=True)
    schedule.change(series=season, actor=ada, teams=[team.pk for team in teams[:2]])
    wait(clock, HOUR)
    assert set(seeds(season.nights.earliest("night"))) == set(teams[:2])
    schedule.change(series=season, actor=ada, teams=[])
    assert obstacles(season.nights.latest("night")) == [OPEN_DEADLINE]


def test_the_clock_does_not_wait_for_what_was_confirmed(teams):
    (gone,) = make_baselines(1)
    retire(gone)
    run = graded(draft("Week", 1), **marks_for(gone))
    deadline, baseline = guard(run)
    run.confirmed = keys_of([deadline]).split()
    assert clock_obstacles(run, plan_of(run)) == [baseline]
    run.confirmed = keys_of([deadline, baseline]).split()
    assert clock_obstacles(run, plan_of(run)) == []
    with pytest.raises(Unconfirmed) as refusal:
        start_tournament(tournament=run, actor=None)
    assert all(str(one) in str(refusal.value) for one in (deadline, baseline))
