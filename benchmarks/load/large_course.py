"""Test data for a large course: students in teams, a term of runs, and a gradebook.

Each run has an eighth of a round robin's pairings, plus all pairings with a baseline.
"""

from __future__ import annotations

from decimal import Decimal

from django.db import transaction
from django.db.models import F
from django.utils import timezone

from benchmarks.load import tournament_history
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.simulated_term import make_baselines
from tournament.classroom.grades import calculated, team_members
from tournament.classroom.grades.calculation import graded_tournaments
from tournament.classroom.grades.models import Grade, Grading, Override
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.domain.tournaments.models import HIDDEN, Entry, Job, Participant, Tournament

TEAM_SIZE, BASELINES = 4, 3
WITHOUT_TEAM = 0.04  # the share of students
MILESTONES, PERIODS = 4, 4
LEAGUE_PARTS = [
    {"measure": "matches", "against": "all", "lines": [[0, 0], [25, 20], [50, 35], [90, 50]]},
    {"measure": "rank", "steps": [[1, 5], [10, 2]], "extra_credit": True},
    {"measure": "participation", "marks": 10},
]
OVERRIDES_PER_SCHEME = 5


def create(students: int, runs: int) -> None:
    """Create the course, with `runs` finished runs of one series and ten gradings."""
    teams = int(students * (1 - WITHOUT_TEAM)) // TEAM_SIZE
    tournament_history.create_teams_and_users(teams)
    _add_students(students - teams)
    baselines = make_baselines(BASELINES)
    tournament_history.create_daily_series()
    tournament_history.add_finished_tournaments(runs, is_played=_is_played)
    _copy_participants()
    _add_schemes(baselines)


def _is_played(job: Job) -> bool:
    return job.pk % 8 == 0 or job.first.team.is_baseline or job.second.team.is_baseline


@transaction.atomic
def _add_students(number: int) -> None:
    places = list(Team.objects.all()) * (TEAM_SIZE - 1)
    for index in range(number):
        names = {"first_name": f"Given{index}", "last_name": f"Family{index * 37 % number}"}
        user = User.objects.create(username=f"s{index}", email=f"s{index}@example.org", **names)
        if index < len(places):
            Membership.objects.create(team=places[index], user=user)


def _copy_participants() -> None:
    members: dict[int, list[Membership]] = {}
    for one in Membership.objects.all():
        members.setdefault(one.team_id, []).append(one)
    recorded = Participant.objects.values("entry")
    Participant.objects.bulk_create(
        Participant(entry=entry, user_id=one.user_id, is_lead=one.is_lead, joined_at=one.joined_at)
        for entry in Entry.objects.exclude(pk__in=recorded)
        for one in members.get(entry.team_id, [])
    )


def _add_schemes(baselines: list[Team]) -> None:
    """Create milestones, the best runs of each period, the whole league and an unplayed final."""
    course = Course.objects.get()
    runs = list(Tournament.objects.exclude(finished_at=None).order_by("night"))
    Grading.objects.all().delete()
    Tournament.objects.filter(pk=runs[-2].pk).update(shown_until=HIDDEN)  # one run to release
    steps = {team.pk: 50 + 20 * number for number, team in enumerate(baselines)}
    for number in range(1, MILESTONES + 1):
        run = runs[(len(runs) - 1) * number // MILESTONES]
        grading = course.gradings.create(
            name=f"Milestone {number}",
            tournament=run,
            parts=parts_of(thresholds=steps, participation=10),
            weight=10,
        )
        _grade(grading, is_published=True)
    for number in range(PERIODS):
        first, last = (runs[(len(runs) - 1) * edge // PERIODS] for edge in (number, number + 1))
        grading = course.gradings.create(
            name=f"Best runs {number + 1}",
            series=first.series,
            first_day=first.night,
            last_day=last.night,
            best_runs=3,
            parts=parts_of(points=20),
            absent_get_zero=True,
            weight=5,
        )
        _grade(grading, is_published=number < PERIODS - 1)
    league = course.gradings.create(
        name="League", series=runs[0].series, best_runs=5, parts=LEAGUE_PARTS, weight=10
    )
    _grade(league, is_published=True)
    league.grades.update(value=F("value") - 1)  # as if later runs had raised every grade
    calculated.refresh(course.gradings.create(name="Final", parts=parts_of(points=100), weight=30))


def _grade(grading: Grading, *, is_published: bool) -> None:
    grades = calculated.refresh(grading)
    if is_published:
        runs = [run.pk for run in graded_tournaments(grading)]
        for one in grades:
            one.team, one.runs, one.published_at = (
                one.entry and one.entry.team,
                runs,
                timezone.now(),
            )
        Grade.objects.bulk_create(grades)
        Grading.objects.filter(pk=grading.pk).update(published_at=timezone.now())
    people = Enrolment.objects.filter(role=CourseRole.STUDENT)[grading.pk :][:OVERRIDES_PER_SCHEME]
    change = {"kind": Override.Kind.ADJUST, "value": Decimal(2), "comment": "Regraded"}
    Override.objects.bulk_create(Override(grading=grading, person=one, **change) for one in people)
    team = Team.objects.all()[grading.pk]
    shared = Override.objects.create(grading=grading, team=team, **change)
    for person in team_members.recipients(grading, team, None):
        shared.members.create(grading=grading, person=person)
