"""A knockout's bracket, loaded from its entries and from the jobs that the caller may see."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property

from django.db.models import Q

from tournament.domain.tournaments import bracket
from tournament.domain.tournaments.bracket import Bracket, JobKey, Pairing, Played
from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import JobState, JobWinner
from tournament.domain.tournaments.visibility import visible_jobs_of


@dataclass(frozen=True)
class Knockout:
    """A knockout tournament, with its `entries` keyed by seed and its `jobs` keyed by ID."""

    tournament: Tournament
    entries: dict[int, Entry]
    jobs: dict[int, Job]

    @classmethod
    def of(cls, tournament: Tournament, *, with_revealed: bool = False) -> Knockout:
        """Load the visible results. `with_revealed` adds those shown in the projector view."""
        entries = tournament.entries.select_related("team")
        if not tournament.is_knockout:
            return cls(tournament, {}, {})
        shown = visible_jobs_of(tournament)
        if with_revealed:
            shown |= Q(tournament=tournament, revealed_at__isnull=False)
        jobs = Job.objects.filter(shown).defer("spec", "former", "hosts")
        return cls(tournament, {one.number: one for one in entries}, jobs.in_bulk())

    @cached_property
    def bracket(self) -> Bracket:
        """The bracket, which is empty before the start or if the tournament is not a knockout."""
        if not self.entries:
            return Bracket(range(0), (), [])
        seeds = {entry.pk: seed for seed, entry in self.entries.items()}
        results = dict(
            _result(job, seeds[job.first_id], seeds[job.second_id]) for job in self.jobs.values()
        )
        return bracket.build(
            len(self.entries),
            results,
            removed={seed for seed, entry in self.entries.items() if not entry.is_active},
            third_place=self.tournament.third_place,
        )

    def entry(self, seed: int | None) -> Entry | None:
        return self.entries.get(seed or 0)

    def effects_of(self, changed: Job | Entry) -> list[str]:
        """Describe each pairing that would change if the job or entry `changed` were saved."""
        if isinstance(changed, Job):
            after = replace(self, jobs=self.jobs | {changed.pk: changed})
        else:
            after = replace(self, entries=self.entries | {changed.number: changed})
        both = zip(self.bracket.pairings, after.bracket.pairings, strict=True)
        return [
            f"{new.stage}: {after._describe(new)}."
            for old, new in both
            if (old.teams, old.winner, old.needs) != (new.teams, new.winner, new.needs)
        ]

    def _describe(self, pairing: Pairing) -> str:
        teams = self._names(pairing.teams)
        if pairing.winner == bracket.NOBODY:
            return "no team is left"
        if pairing.winner:
            (winner,) = self._names([pairing.winner])
            if not pairing.played:
                return f"{winner} wins without playing"
            return f"{winner} beats {self._names([pairing.loser])[0]}"
        if len(teams) < 2:
            unknown = "depends on the new results"
            return f"the opponent of {teams[0]} {unknown}" if teams else unknown
        further = " in three further matches" if pairing.needs and pairing.played else ""
        return f"{teams[0]} plays {teams[1]}{further}"

    def _names(self, seeds: Iterable[int | None]) -> list[str]:
        return [entry.team.name for seed in seeds if (entry := self.entry(seed))]


def _result(job: Job, first: int, second: int) -> tuple[JobKey, Played]:
    """Return a job's key and result for the bracket, given its teams' seeds.

    A job whose pairing is no longer in the bracket keeps its result, in case its teams meet again.
    """
    is_annulled = bool(job.annulled) and not job.is_superseded
    winners: dict[str, int] = {JobWinner.FIRST: first, JobWinner.SECOND: second}
    has_result = job.state == JobState.DONE and not is_annulled
    return JobKey(job.round, first, second), Played(
        job.pk,
        is_over=has_result or is_annulled,
        winner=winners.get(job.outcome) if has_result else None,
        wins={first: job.first_wins, second: job.second_wins} if has_result else {},
    )
