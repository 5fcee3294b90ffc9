"""Maintenance of the precomputed totals (wins, points, ranks) of finished tournaments.

When a tournament changes, its own totals are recomputed from its results. The overall totals of its
teams are then adjusted by the difference.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from itertools import starmap, zip_longest
from operator import add, sub
from typing import Any

from django.db import transaction

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.visibility import SETTLED
from tournament.results.ratings import queue
from tournament.results.standings import aggregates, tournament_formats
from tournament.results.standings.models import (
    EntryTotals,
    SiteTotals,
    TeamTotals,
    TournamentTotals,
)
from tournament.results.standings.points import Tally, tally_of

BATCH_SIZE = 100
Numbers = dict[str, Any]


@transaction.atomic
def update_totals(tournament: Tournament, *, is_deleted: bool = False) -> None:
    """Store the tournament's totals if it is finished and public; otherwise delete them.

    Call this at the end of every transaction that changes which results count. The caller must hold
    the lock on the tournament. The function is idempotent. Pass `is_deleted` before you delete the
    tournament's entries.
    """
    # Reload the row, because a nested change may have made the caller's instance stale.
    finished = None if is_deleted else Tournament.objects.filter(SETTLED, pk=tournament.pk).first()
    stored = TournamentTotals.objects.filter(tournament=tournament)
    if not finished and not stored.exists():
        return
    SiteTotals.locked()
    before = _delete_entry_totals(tournament)
    after = _compute_entry_totals(finished) if finished else []
    EntryTotals.objects.bulk_create(after, batch_size=BATCH_SIZE)
    _update_team_totals(before, after, counts=tournament.counts)
    stored.delete()
    if finished:
        TournamentTotals.objects.create(tournament=tournament)
    queue.enqueue_for_tournament(tournament)


def store_missing_totals() -> int:
    """Store totals for the finished, public tournaments that lack them, and return their number.

    Totals are missing for data from a release that did not store them, including imported rows.
    """
    missing = Tournament.objects.filter(SETTLED, totals=None)
    pks = list(missing.order_by("pk").values_list("pk", flat=True))
    for pk in pks:
        with transaction.atomic():
            update_totals(Tournament.objects.select_for_update().get(pk=pk))
    return len(pks)


def _delete_entry_totals(tournament: Tournament) -> list[EntryTotals]:
    stored = EntryTotals.objects.filter(entry__tournament=tournament)
    before = list(stored.select_related("entry"))
    EntryTotals.objects.filter(pk__in=[row.pk for row in before]).delete()
    return before


def _compute_entry_totals(tournament: Tournament) -> list[EntryTotals]:
    entries = {entry.pk: entry for entry in tournament.entries.select_related("team")}
    jobs = aggregates.counted_results(tournament)
    places = {
        p.key: p for p in tournament_formats.rank_entries(tournament, [*entries.values()], jobs)
    }
    against: defaultdict[int, Numbers] = defaultdict(dict)
    for job in jobs:
        for first, own, other in ((True, job.first, job.second), (False, job.second, job.first)):
            if job.counts_for(first=first):
                numbers = tally_of(job, first=first).numbers
                _merge(against[own], {str(entries[other].team_id): numbers}, add)
    faults = aggregates.fault_counts(tournament)
    teams = sum(not place.is_baseline for place in places.values())
    rows = []
    for entry in entries.values():
        place = places.get(entry.pk)
        row = EntryTotals(entry=entry, rank=place.rank if place else None, teams=teams)
        row.tally = place.tally if place else Tally()
        row.against, row.faults = against[entry.pk], faults.get(entry.pk, 0)
        rows.append(row)
    return rows


def _update_team_totals(
    before: Iterable[EntryTotals], after: Iterable[EntryTotals], *, counts: bool
) -> None:
    """Update each team's overall totals after its totals in one tournament have changed.

    `counts` is True if the tournament counts towards the leaderboard.
    """
    changes = [(row, sub) for row in before] + [(row, add) for row in after]
    wanted = {row.entry.team_id for row, _ in changes}
    rows = TeamTotals.objects.filter(pk__in=wanted)
    teams = {row.pk: row for row in rows}
    rows.delete()
    for row, change in changes:
        team = teams.setdefault(row.entry.team_id, TeamTotals(team_id=row.entry.team_id))
        _merge(team.against, row.against, change)
        if counts and row.rank is not None:
            team.tournaments = change(team.tournaments, 1)
            team.tally = change(team.tally, row.tally)
    TeamTotals.objects.bulk_create(teams.values(), batch_size=BATCH_SIZE)


def _merge(table: Numbers, other: Mapping[str, Any], change: Any) -> None:
    """Apply `change` (`operator.add` or `sub`) to the per-opponent tallies in `table` and `other`.

    `table` is updated in place, and loses any opponent whose number of pairings drops to 0.
    """
    for key, numbers in other.items():
        table[key] = list(starmap(change, zip_longest(table.get(key, ()), numbers, fillvalue=0)))
        if not table[key][0]:
            del table[key]
