"""A preview of a tournament's start, with its entrants, number of jobs and estimated duration."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from django.db.models import Q

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.teams.limits import TimeLimits
from tournament.core.sandbox_backends import backend_status, missing_numpy, request_numpy
from tournament.core.sentences import (
    mention,
)
from tournament.domain.agents.models import Agent, Team
from tournament.domain.tournaments.entrants import Entrant, NotPlayingReason, agents_of, entrants_of
from tournament.domain.tournaments.formats import Schedule
from tournament.domain.tournaments.models import Backend, Tournament
from tournament.domain.tournaments.time_estimates import (
    Estimate,
    estimate_duration,
)
from tournament.pipeline.errors import backend_unavailable_message, size_error
from tournament.pipeline.planning.seeding import Seeding, seed_teams
from tournament.pipeline.planning.worst_case import WorstCase
from tournament.pipeline.submissions.checks import HAD_NUMPY


@dataclass(frozen=True)
class Plan:
    """The entrants, size and cost of a tournament if it started without waiting for checks."""

    entrants: list[Entrant]
    schedule: Schedule
    estimate: Estimate
    worst_case: WorstCase
    backend_problem: str
    seeding: Seeding

    @cached_property
    def agents(self) -> list[Agent]:
        """The submissions that would play, ordered by team name, or in a knockout by seed."""
        return agents_of(self.entrants)

    @cached_property
    def entering(self) -> list[Entrant]:
        return [entrant for entrant in self.entrants if entrant.agent]

    @cached_property
    def awaited(self) -> list[Entrant]:
        """The teams whose newest submission is still being checked."""
        return [entrant for entrant in self.entrants if entrant.is_awaited]

    @cached_property
    def left_out(self) -> list[Entrant]:
        return [entrant for entrant in self.entrants if entrant.agent is None]

    @property
    def native_only(self) -> int:
        """The number of teams whose newest submission cannot play, as it needs `native`."""
        return sum(entrant.reason == NotPlayingReason.NATIVE for entrant in self.entrants)

    @property
    def jobs(self) -> int:
        return self.worst_case.jobs

    @property
    def matches(self) -> int:
        return self.jobs * MATCHES_PER_JOB

    @property
    def problem(self) -> str:
        """The reason why the tournament cannot start even if all pending checks pass, or ""."""
        newcomers = [entrant for entrant in self.awaited if entrant.agent is None]
        return self._problem_with(self.entering + newcomers)

    @property
    def problem_now(self) -> str:
        """The reason why the tournament cannot start without waiting for checks, or ""."""
        return self._problem_with(self.entering)

    def _problem_with(self, entrants: list[Entrant]) -> str:
        size_problem = size_error(self.schedule, *_count_teams(entrants))
        return size_problem or self.seeding.problem or self.backend_problem


def _count_teams(entrants: list[Entrant]) -> tuple[int, int]:
    baselines = len([entrant for entrant in entrants if entrant.team.is_baseline])
    return len(entrants) - baselines, baselines


def plan_of(tournament: Tournament) -> Plan:
    entrants, seeding = entrants_of(tournament), Seeding([])
    if tournament.is_knockout:
        seeding = seed_teams(tournament, [one.team for one in entrants if one.agent])
        entrants = seeding.arrange(entrants)
    jobs = tournament.schedule.jobs(
        *_count_teams([entrant for entrant in entrants if entrant.agent])
    )
    return Plan(
        entrants=entrants,
        schedule=tournament.schedule,
        estimate=estimate_duration(jobs=jobs, length=tournament.length),
        worst_case=WorstCase.of(
            jobs=jobs,
            length=tournament.length,
            limits={**TimeLimits().document(), **tournament.limits},
        ),
        backend_problem=_backend_problem(tournament) or _numpy_problem(tournament, entrants),
        seeding=seeding,
    )


def _backend_problem(tournament: Tournament) -> str:
    found = backend_status(tournament.backend)
    return "" if found.complete else backend_unavailable_message(found)


def _numpy_problem(tournament: Tournament, entrants: list[Entrant]) -> str:
    """Return an error message if a submission needs numpy and numpy is unavailable, or else "".

    In the error case, also request a build of the runtime image that includes numpy.
    """
    if tournament.backend != Backend.WASM or not missing_numpy():
        return ""
    playing = [entrant.agent.pk for entrant in entrants if entrant.agent]
    needs = Q(**{f"check_row__report__{HAD_NUMPY}": True}) | Q(recheck__needs_numpy=True)
    used = Agent.objects.filter(needs, pk__in=playing)
    team = Team.objects.filter(agents__in=used).first()
    if not team:
        return ""
    request_numpy()
    return "The submission of " + mention(team) + f" needs numpy. {missing_numpy()}"
