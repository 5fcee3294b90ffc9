"""What jobs and faults add up to now.

A job counts when it is done, was not annulled, and neither of its entries was withdrawn or
disqualified. What a tournament withholds is left out, unless it is asked `in_full`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping

from django.db.models import Count, Q

from tournament.domain.tournaments.models import Entry, Fault, Job, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.domain.tournaments.visibility import shown, shown_of
from tournament.results.standings.points import Place, Played, Tally, rank, tally_of

# Exactly the done jobs have an outcome. Asked for their state, a database may go through all jobs
# there ever were in that state, instead of those of a tournament or a team.
VALID = Q(outcome__gt="", annulled="")
COUNTED = VALID & Q(first__state=EntryState.ACTIVE, second__state=EntryState.ACTIVE)
COUNTED_FAULTS = Q(match__job__annulled="", match__ruling="")
_PLAYED = ("first", "second", "outcome", "score", "first_wins", "second_wins", "round", "one_sided")


def played(*tournaments: Tournament) -> list[Played]:
    """The jobs of these tournaments that count. Two queries, without a join: a database may begin
    one with all entries there ever were."""
    entries = Entry.objects.filter(tournament__in=tournaments, state=EntryState.ACTIVE)
    active = set(entries.order_by().values_list("pk", flat=True))
    done = Job.objects.filter(VALID, shown_of(*tournaments)).order_by()
    jobs = (Played(*row) for row in done.values_list(*_PLAYED))
    return [job for job in jobs if job.first in active and job.second in active]


def played_of(job: Job) -> Played:
    return Played(*map(job.serializable_value, _PLAYED))


def against(entries: Collection[int]) -> Iterator[tuple[int, Tally]]:
    """The other team, and what the job was worth to ours, for each job of these entries that
    counts. Two queries."""
    counted = Job.objects.filter(COUNTED, shown()).order_by()
    for first, own, other in ((True, "first", "second"), (False, "second", "first")):
        rows = counted.filter(**{f"{own}__in": entries})
        for opponent, *row in rows.values_list(f"{other}__team", *_PLAYED):
            yield opponent, tally_of(Played(*row), first=first)


def tallies(jobs: Iterable[Played]) -> dict[int, Tally]:
    """What each entry collected in these jobs."""
    found: defaultdict[int, Tally] = defaultdict(Tally)
    for job in jobs:
        found[job.first] += tally_of(job, first=True)
        if not job.one_sided:
            found[job.second] += tally_of(job, first=False)
    return dict(found)


def places(
    entries: Iterable[Entry], table: Mapping[int, Tally], *, by_average: bool = False
) -> list[Place]:
    """The entries that take part, with their teams, in order of their ranks; no query."""
    found = (
        Place(
            key=entry.pk,
            name=entry.team.name,
            tally=table.get(entry.pk, Tally()),
            is_baseline=entry.team.is_baseline,
        )
        for entry in entries
        if entry.is_active
    )
    return rank(found, by_average=by_average)


def fault_counts(tournament: Tournament) -> dict[int, int]:
    """How many faults each entry had, but for annulled jobs. One query."""
    faults = Fault.objects.filter(COUNTED_FAULTS, entry__tournament=tournament)
    if tournament.cutoff:
        faults = faults.filter(shown("match__job__"))
    rows = faults.order_by().values_list("entry")
    return dict(rows.annotate(number=Count("pk")))
