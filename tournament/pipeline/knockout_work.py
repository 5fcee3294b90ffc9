"""The changes that make a knockout's jobs match its bracket."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.tournaments.bracket import JobKey
from tournament.domain.tournaments.models import AutomaticAnnulment, Job, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState
from tournament.results.standings.knockout import Knockout


@dataclass(frozen=True)
class KnockoutWork:
    """The changes that a knockout's bracket requires: `needed` jobs and unsaved `changed_jobs`.

    `later` counts the pairings whose teams are not known yet.
    """

    needed: list[JobKey]
    changed_jobs: list[Job]
    later: int
    is_waiting: bool
    is_complete: bool

    @property
    def is_due(self) -> bool:
        return not self.is_waiting and (not self.is_complete or bool(self.changed_jobs))

    @property
    def is_blocked(self) -> bool:
        """True if only an instructor's decision on a failed job can complete the bracket."""
        return not (self.is_waiting or self.is_complete or self.needed)


def knockout_work(tournament: Tournament) -> KnockoutWork:
    """Work out which jobs a knockout must create, annul or restore to match its bracket.

    Nothing changes while a job is unfinished, as its result decides whether later rounds stand.
    """
    knockout = Knockout.of(tournament.in_full())
    pairings, jobs = knockout.bracket.pairings, knockout.jobs.values()
    later = sum(None in one.teams for one in pairings)
    if any(job.state in OPEN_JOB_STATES for job in jobs):
        return KnockoutWork([], [], later, is_waiting=True, is_complete=False)
    in_bracket, changed = knockout.bracket.jobs, []
    active = {entry.pk for entry in knockout.entries.values() if entry.is_active}
    for job in jobs:
        is_outside = job.pk not in in_bracket and {job.first_id, job.second_id} <= active
        is_done = job.state == JobState.DONE
        if is_done and job.annul_while(AutomaticAnnulment.SUPERSEDED, applies=is_outside):
            changed.append(job)
    needed = [one.needs for one in pairings if one.needs]
    return KnockoutWork(
        needed, changed, later, is_waiting=False, is_complete=knockout.bracket.is_complete
    )
