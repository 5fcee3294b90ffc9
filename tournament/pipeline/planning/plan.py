"""What starting a tournament would mean: who takes part, how many jobs, how long."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from pacman_engine.teams.limits import TimeLimits
from tournament.core.sandbox_backends import await_numpy, missing_numpy, standing
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.entrants import Place, Reason, agents_of, places_of
from tournament.domain.tournaments.estimate import MATCHES_PER_JOB, Estimate, before_start
from tournament.domain.tournaments.formats import Schedule
from tournament.domain.tournaments.models import Backend, Tournament
from tournament.pipeline.errors import not_here, wrong_size
from tournament.pipeline.planning.worst_case import WorstCase
from tournament.pipeline.submissions.checks import HAD_NUMPY


@dataclass(frozen=True)
class Plan:
    """What starting a tournament now would mean, if it waited for no check."""

    places: list[Place]
    schedule: Schedule
    estimate: Estimate
    worst_case: WorstCase
    backend_problem: str

    @cached_property
    def agents(self) -> list[Agent]:
        """The versions that play, by team name. One query."""
        return agents_of(self.places)

    @cached_property
    def entering(self) -> list[Place]:
        """The teams that would take part."""
        return [place for place in self.places if place.agent]

    @cached_property
    def awaited(self) -> list[Place]:
        """The teams whose newest version has no verdict yet."""
        return [place for place in self.places if place.is_awaited]

    @cached_property
    def left_out(self) -> list[Place]:
        """The teams that would not take part."""
        return [place for place in self.places if place.agent is None]

    @property
    def native_only(self) -> int:
        """How many teams' newest version is passed over because it plays only natively."""
        return sum(place.reason == Reason.NATIVE for place in self.places)

    @property
    def jobs(self) -> int:
        return self.worst_case.jobs

    @property
    def matches(self) -> int:
        return self.jobs * MATCHES_PER_JOB

    @property
    def problem(self) -> str:
        """Why it cannot start, whatever the checks will say; or an empty string."""
        newcomers = [place for place in self.awaited if place.agent is None]
        return self._problem_with(self.entering + newcomers)

    @property
    def problem_now(self) -> str:
        """Why it cannot start without waiting, or an empty string."""
        return self._problem_with(self.entering)

    def _problem_with(self, places: list[Place]) -> str:
        return wrong_size(self.schedule, *_sizes(places)) or self.backend_problem


def _sizes(places: list[Place]) -> tuple[int, int]:
    """How many are teams, and how many baselines."""
    baselines = len([place for place in places if place.team.is_baseline])
    return len(places) - baselines, baselines


def plan_of(tournament: Tournament) -> Plan:
    """The teams, the number of jobs and the time it would take. A fixed number of queries."""
    places = places_of(tournament)
    jobs = tournament.schedule.jobs(*_sizes([place for place in places if place.agent]))
    return Plan(
        places=places,
        schedule=tournament.schedule,
        estimate=before_start(jobs=jobs, length=tournament.length),
        worst_case=WorstCase.of(
            jobs=jobs,
            length=tournament.length,
            limits={**TimeLimits().document(), **tournament.limits},
        ),
        backend_problem=_lacks_backend(tournament) or _lacks_numpy(tournament, places),
    )


def _lacks_backend(tournament: Tournament) -> str:
    found = standing(tournament.backend)
    return "" if found.complete else not_here(found)


def _lacks_numpy(tournament: Tournament, places: list[Place]) -> str:
    """Why the tournament would lack the numpy that one of its agents was checked with."""
    if tournament.backend != Backend.WASM or not missing_numpy():
        return ""
    playing = [place.agent.pk for place in places if place.agent]
    used = Agent.objects.filter(pk__in=playing, **{f"check_row__report__{HAD_NUMPY}": True})
    team = used.order_by().values_list("team__name", flat=True).first()
    if not team:
        return ""
    await_numpy()
    return f"The submission of {team} needs numpy. {missing_numpy()}"
