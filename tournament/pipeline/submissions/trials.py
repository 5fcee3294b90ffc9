"""The queue of trials, which give each accepted submission a level.

The master plays them (`pipeline/trial_matches/`), because it has the cores and the lab machines.
"""

from __future__ import annotations

from collections.abc import Collection

from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.core.background import work
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, TournamentState

from .trial_ladder import next_trial

KIND = "trials"
NICE = 10


def queue(*, agent: Agent) -> None:
    Trial.objects.create(agent=agent, report=next_trial(agent.team))


def startable_trials(waiting: QuerySet[Trial]) -> QuerySet[Trial]:
    """Return the `waiting` trials that may play now.

    Trials of replaced submissions and of the demo's samples wait while tournaments have jobs.
    """
    is_sample = Q(agent__uploaded_by__is_demo=True, agent__version=1)
    return waiting.exclude((is_sample | _is_replaced()) & Exists(_tournaments_with_jobs()))


def playable(claimed: Collection[int]) -> dict[int, bool]:
    """Return `{trial ID: is_replaced}` for the trials that this process may play.

    `is_replaced` means the team has a newer submission. `claimed` has the IDs this process holds.
    """
    unfinished = Trial.objects.filter(state__in=(work.WorkState.QUEUED, work.WorkState.RUNNING))
    rows = startable_trials(unfinished).only("state", "owner", "lease_until")
    return {
        row.pk: row.is_replaced
        for row in rows.annotate(is_replaced=_is_replaced())
        if row.state == work.WorkState.QUEUED or row.pk in claimed or work.is_abandoned(row)
    }


def has_tournament_jobs() -> bool:
    """Return True if a running tournament has work to do, and is not just waiting for a team."""
    return _tournaments_with_jobs().exists()


def is_superseded(agent: Agent) -> bool:
    """Return True if the team has a newer accepted submission, whose trial has priority."""
    return newer_submissions(agent.team_id, agent.version).exists()


def newer_submissions(team: int | OuterRef, version: int | OuterRef) -> QuerySet[Agent]:
    return Agent.objects.filter(team=team, version__gt=version, state=AgentState.READY)


def _is_replaced() -> Exists:
    return Exists(newer_submissions(OuterRef("agent__team"), OuterRef("agent__version")))


def _tournaments_with_jobs() -> QuerySet[Tournament]:
    jobs = Job.objects.filter(tournament=OuterRef("pk"), state__in=OPEN_JOB_STATES)
    return Tournament.objects.filter(
        Q(unpaired__gt=0) | Exists(jobs), state=TournamentState.RUNNING
    )
