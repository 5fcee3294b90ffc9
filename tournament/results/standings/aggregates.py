"""Teams' wins, losses and forfeits, computed from the current jobs and not from stored totals.

A job is one pairing of two teams. It counts if it is done, was not annulled, and neither team was
withdrawn or disqualified. Hidden results are left out unless the tournament object came from
`Tournament.in_full()`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import fields, replace
from fractions import Fraction
from operator import attrgetter

from django.db.models import Count, F, Q

from tournament.domain.tournaments.models import Entry, Fault, Job, ReplacedSubmission, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.domain.tournaments.visibility import public_jobs, visible_jobs_of
from tournament.results.standings.points import JobResult, RankedTeam, Tally, rank, tally_of
from tournament.results.standings.scoring import Scoring

# A job has an outcome exactly when it is done. Filtering by state could make the database scan
# every finished job instead of only those of one tournament or team.
VALID = Q(outcome__gt="", annulled="")
COUNTED = VALID & Q(first__state=EntryState.ACTIVE, second__state=EntryState.ACTIVE)
OWN_FAULTS = Q(
    Q(match__job__first_replaced=None) | Q(entry=F("match__job__second")),
    Q(match__job__second_replaced=None, match__job__extra=0) | Q(entry=F("match__job__first")),
)
"""Filter that leaves out the faults of replaced submissions and of a late entry's opponents."""
COUNTED_FAULTS = OWN_FAULTS & Q(match__job__annulled="", match__ruling="")
COUNTS_FOR = {
    "first": ~Q(first_replaced__isnull=False),
    "second": ~Q(second_replaced__isnull=False) & Q(one_sided=False),
}
"""Filters for the jobs that belong to the results of their first and of their second team.

The double negation is deliberate. For a plain `IS NULL`, SQLite uses the column's index, which
matches almost every job of the site.
"""
RESULT_FIELDS = tuple(field.name for field in fields(JobResult))
_COLUMNS = {field.name: field.attname for field in Job._meta.concrete_fields}
_played_values = attrgetter(*(_COLUMNS[name] for name in RESULT_FIELDS))


def counted_results(*tournaments: Tournament) -> list[JobResult]:
    """Return the results of the jobs that count towards the given tournaments' standings.

    Jobs and entries are read separately, because a join could make the database scan the entries of
    every tournament.
    """
    entries = Entry.objects.filter(tournament__in=tournaments, state=EntryState.ACTIVE)
    active = set(entries.order_by().values_list("pk", flat=True))
    done = Job.objects.filter(VALID, visible_jobs_of(*tournaments)).order_by()
    jobs = (JobResult(*row) for row in done.values_list(*RESULT_FIELDS))
    found = [job for job in jobs if job.first in active and job.second in active]
    for earlier in filter(None, (one.restored for one in tournaments)):
        found = [_as_restored(job, earlier) for job in found]
    return found


def counts_for(side: str, tournament: Tournament) -> Q:
    """Return a filter for the jobs that count for the team on `side`, "first" or "second".

    If `tournament.restored` is an earlier submission, its jobs replace its team's current jobs.
    """
    if (earlier := tournament.restored) is None:
        return COUNTS_FOR[side]
    own = (
        Q(first_replaced=earlier)
        if side == "first"
        else Q(second_replaced=earlier, one_sided=False)
    )
    return own | (COUNTS_FOR[side] & ~Q(**{side: earlier.entry_id}))


def _as_restored(job: JobResult, earlier: ReplacedSubmission) -> JobResult:
    """Return the job's result as if the replaced submission `earlier` counted again."""
    exchanged = {None: earlier.pk, earlier.pk: None}
    if job.first == earlier.entry_id:
        return replace(job, first_replaced=exchanged.get(job.first_replaced, job.first_replaced))
    if job.second == earlier.entry_id:
        return replace(job, second_replaced=exchanged.get(job.second_replaced, job.second_replaced))
    return job


def job_result(job: Job) -> JobResult:
    return JobResult(*_played_values(job))


def against(entries: Collection[int]) -> Iterator[tuple[int, Tally]]:
    """Yield `(opponent's team ID, the entry's tally)` for each finished pairing of the entries.

    Annulled pairings, hidden results and pairings with a removed team are left out.
    """
    counted = Job.objects.filter(COUNTED, public_jobs()).order_by()
    for first, own, other in ((True, "first", "second"), (False, "second", "first")):
        rows = counted.filter(COUNTS_FOR[own], **{f"{own}__in": entries})
        for opponent, *row in rows.values_list(f"{other}__team", *RESULT_FIELDS):
            yield opponent, tally_of(JobResult(*row), first=first)


def tallies(jobs: Iterable[JobResult]) -> dict[int, Tally]:
    """Sum each team's results over `jobs`, and return the tallies keyed by tournament entry ID."""
    found: defaultdict[int, Tally] = defaultdict(Tally)
    for job in jobs:
        if job.counts_for(first=True):
            found[job.first] += tally_of(job, first=True)
        if job.counts_for(first=False):
            found[job.second] += tally_of(job, first=False)
    return dict(found)


def rank_entries(
    scoring: Scoring,
    entries: Iterable[Entry],
    table: Mapping[int, Tally],
    *,
    by_average: bool = False,
) -> list[RankedTeam]:
    """Rank the teams that are still in a tournament by their tallies in `table`.

    A team that joined late meets every other team, so it can have more pairings than they have. Its
    tally is then scaled to their number of pairings.
    """
    active = [entry for entry in entries if entry.is_active]
    played = {entry.pk: table.get(entry.pk, Tally()).jobs for entry in active}
    regular = max((played[entry.pk] for entry in active if not entry.joined_late), default=0)
    found = (
        RankedTeam(
            key=entry.pk,
            name=entry.team.name,
            tally=table.get(entry.pk, Tally()),
            is_baseline=entry.team.is_baseline,
            weight=Fraction(regular, played[entry.pk]) if 0 < regular < played[entry.pk] else 1,
            scoring=scoring,
        )
        for entry in active
    )
    return rank(found, by_average=by_average)


def fault_counts(tournament: Tournament) -> dict[int, int]:
    """Return the number of agent errors that forfeited a match, keyed by tournament entry ID.

    Errors in annulled jobs and in matches with an instructor's ruling are not counted.
    """
    faults = Fault.objects.filter(COUNTED_FAULTS, entry__tournament=tournament)
    if tournament.cutoff:
        faults = faults.filter(public_jobs("match__job__"))
    rows = faults.order_by().values_list("entry")
    return dict(rows.annotate(number=Count("pk")))
