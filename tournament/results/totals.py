"""Keeping what finished tournaments come to.

A tournament's own totals are written anew from its rows; those of its teams and its course change
by the difference.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from operator import add, sub
from typing import Any

from django.db import transaction

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.visibility import SETTLED
from tournament.results.ratings import queue
from tournament.results.standings import aggregates, systems
from tournament.results.standings.models import (
    EntryTotals,
    SiteTotals,
    TeamTotals,
    TournamentTotals,
)
from tournament.results.standings.points import Tally, tally_of
from tournament.results.standings.statistics import Statistics, count_matches

BATCH = 100
NOTHING = Tally().numbers
Numbers = dict[str, Any]


@transaction.atomic
def keep_totals(tournament: Tournament) -> None:
    """Keeps what the tournament comes to if it is finished and public, and forgets it if it is not.

    Call it at the end of every transaction that changes what counts of a tournament, which it must
    hold locked. Calling it again changes nothing.
    """
    # Read anew: a change within a change has moved on from the caller's row.
    finished = Tournament.objects.filter(SETTLED, pk=tournament.pk).first()
    kept = TournamentTotals.objects.filter(tournament=tournament)
    if not finished and not kept.exists():
        return
    site = SiteTotals.locked()
    before = _forget(tournament)
    after = _entries(finished) if finished else []
    EntryTotals.objects.bulk_create(after, batch_size=BATCH)
    _change_teams(before, after, counts=tournament.counts)
    course = str(tournament.course_id)
    total = Statistics.of(site.statistics.get(course, {}))
    for row in kept:
        total -= Statistics.of(row.statistics)
    kept.delete()
    if finished:
        matches = count_matches(finished)
        TournamentTotals.objects.create(tournament=tournament, statistics=matches.document())
        total += matches
    site.statistics[course] = total.document()
    site.save()
    queue.after_results(tournament)


def keep_missing() -> int:
    """Keeps the totals of finished tournaments that have none; returns how many they were.

    Such are those of a version that kept none, or rows that were brought over from one.
    """
    missing = Tournament.objects.filter(SETTLED, totals=None)
    numbers = list(missing.order_by("pk").values_list("pk", flat=True))
    for number in numbers:
        with transaction.atomic():
            keep_totals(Tournament.objects.select_for_update().get(pk=number))
    return len(numbers)


def _forget(tournament: Tournament) -> list[EntryTotals]:
    """Deletes the totals of the tournament's entries, and returns them."""
    kept = EntryTotals.objects.filter(entry__tournament=tournament)
    before = list(kept.select_related("entry"))
    EntryTotals.objects.filter(pk__in=[row.pk for row in before]).delete()
    return before


def _entries(tournament: Tournament) -> list[EntryTotals]:
    """The totals of the tournament's entries, as its rows are now."""
    entries = {entry.pk: entry for entry in tournament.entries.select_related("team")}
    jobs = aggregates.played(tournament)
    places = {p.key: p for p in systems.places(tournament, [*entries.values()], jobs)}
    against: defaultdict[int, Numbers] = defaultdict(dict)
    for job in jobs:
        first, second = entries[job.first], entries[job.second]
        _merge(against[first.pk], {str(second.team_id): tally_of(job, first=True).numbers}, add)
        _merge(against[second.pk], {str(first.team_id): tally_of(job, first=False).numbers}, add)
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


def _change_teams(
    before: Iterable[EntryTotals], after: Iterable[EntryTotals], *, counts: bool
) -> None:
    """Takes what was kept of a tournament out of its teams' totals and puts in what is."""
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
    TeamTotals.objects.bulk_create(teams.values(), batch_size=BATCH)


def _merge(table: Numbers, other: Mapping[str, Any], change: Any) -> None:
    """Adds tallies by team to the `table`, or takes them away; who has no job left goes."""
    for key, numbers in other.items():
        table[key] = list(map(change, table.get(key, NOTHING), numbers))
        if not table[key][0]:
            del table[key]
