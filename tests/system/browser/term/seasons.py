"""Leagues in mid-term, with made-up results. Import this module after `django.setup`."""

from __future__ import annotations

import random
from datetime import date, time
from functools import partial

from tests.seed_site import PASSWORD
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.job_results import made_up_result
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    make_baselines,
    play_jobs,
    play_quickly,
    play_to_completion,
)
from tests.tournament.web.season.league import submit
from tournament.classroom import accounts, release
from tournament.classroom.grades import calculated, selectors
from tournament.classroom.series import run_extensions
from tournament.classroom.series.models import Series
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.classroom.series.services import create_series
from tournament.classroom.teams.membership import create_team
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline.dispatch.claims import claim_jobs
from tournament.pipeline.dispatch.result_storage import Claim, assimilate

TEAMS = ("Alder", "Birch", "Cedar", "Dogwood", "Elm", "Hazel", "Larch", "Maple")
FIRST_DAY = date(2027, 3, 4)


def play_half_a_season(clock) -> None:
    """Six of twelve weeks are played, and the last of them is hidden. Larch joins in week 2."""
    teams = {}
    for name in TEAMS:
        user = accounts.sign_up(username=name, email=f"{name}@home.example", password=PASSWORD)
        teams[name] = create_team(user=user, name=name, course=FIRST)
        if name != "Larch":
            submit(teams[name])
    series = _league([3], FIRST_DAY + 77 * DAY, rounds=1, late_hours=48)
    ada, chance = User.objects.get(username="ada"), random.Random(4)
    for week, day in enumerate(series.days[:6], 1):
        clock.move_to(series.moment(day) + HOUR)
        if week == 4:
            play_to_completion(play_jobs, crashes=[teams["Cedar"]])
        play_to_completion(partial(_play_by_chance, chance))
        if week == 6:
            extra = {"team": teams["Hazel"], "hours": 72, "reason": "Ill", "actor": ada}
            run_extensions.extend(run=FutureRun(series, day + 7 * DAY), **extra)
        elif late := {1: "Larch", 3: "Birch", 5: "Maple"}.get(week):
            clock.shift(2 * DAY * (week == 1))
            submit(teams[late], late=True)
        clock.move_to(series.moment(day) + 3 * DAY)
        play_to_completion(partial(_play_by_chance, chance))
        if week < 6:
            _release(series, ada)
    calculated.refresh(series.gradings.get())


def play_a_large_season(clock) -> None:
    """120 teams have 62 daily runs against a baseline, and have played the first two."""
    make_baselines(1)
    make_teams(120)
    Team.objects.filter(is_baseline=False).update(plays_without_members=True)
    series = _league([*range(7)], FIRST_DAY + 61 * DAY, rounds=1, system="baselines")
    for day in series.days[:2]:
        clock.move_to(series.moment(day) + HOUR)
        play_to_completion(play_quickly)
    calculated.refresh(series.gradings.get())


def _league(weekdays: list[int], last_day: date, **pattern: object) -> Series:
    course = Course.objects.get(pk=FIRST)
    dates = {"at": time(23, 59), "first_day": FIRST_DAY, "last_day": last_day, "weekdays": weekdays}
    series = create_series(
        course=course, name="Weekly league", shown_until=HIDDEN, pattern=pattern, **dates
    )
    marks = {"parts": parts_of(points=70, participation=30), "best_runs": 3, "late_penalty": 10}
    course.gradings.create(name="League", series=series, weight=1, **marks)
    course.gradings.create(name="Report", manual_maximum=20, weight=1)
    return series


def _play_by_chance(chance: random.Random) -> None:
    for job in claim_jobs(owner="here", limit=100):
        winner = int(chance.random() < 0.5 + 0.06 * (job.first.team_id - job.second.team_id))
        sign = -1 if winner else 1
        result = made_up_result(job, winner=winner, scores=(3 * sign, -sign, 2 * sign))
        assert assimilate(claim=Claim.of(job), result=result, seconds=1)


def _release(series: Series, actor: User) -> None:
    release.release(runs=list(release.hidden_runs(series)), actor=actor)
    grading = series.gradings.get()
    seen = selectors.preview_of(grading, calculated.refresh(grading)).digest
    release.release(runs=[], actor=actor, grading=grading, seen=seen)
