"""Queries for standings and team histories.

Finished tournaments are read from stored totals, and live tournaments are computed from their jobs.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from django.db.models import QuerySet

from tournament.core.database.folding import fold
from tournament.core.exact_numbers import Exact
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, EntryState
from tournament.domain.tournaments.visibility import UNSETTLED, not_hidden
from tournament.results.standings import aggregates, tournament_formats
from tournament.results.standings.models import TeamTotals
from tournament.results.standings.points import JobResult, Tally
from tournament.results.standings.scoring import BY_PAIRINGS, Scored, Scoring

NO_TALLY = Tally()
FINAL_TITLE = "Final"


@dataclass(frozen=True)
class StandingsLine(Scored):
    """One row of a tournament's standings. `rank` is None for a removed or unranked team."""

    entry: Entry
    tally: Tally
    faults: int
    rank: int | None
    opponents: Exact = 0
    scoring: Scoring = BY_PAIRINGS


@dataclass(frozen=True)
class Participation(Scored):
    """A team's result in one tournament. `teams` is the number of ranked teams."""

    entry: Entry
    tally: Tally
    rank: int | None
    teams: int
    scoring: Scoring = BY_PAIRINGS


@dataclass(frozen=True)
class Opponent:
    team: Team
    tally: Tally


def standings(tournament: Tournament) -> list[StandingsLine]:
    """Return a tournament's standings in rank order, with removed teams last."""
    entries, scoring = list(_entries(tournament)), Scoring.of(tournament)
    is_stored = all(map(_has_totals, entries)) and not tournament.restored
    if tournament.system == System.ROUND_ROBIN and is_stored:
        places = aggregates.rank_entries(
            scoring, entries, {entry.pk: entry.totals.tally for entry in entries}
        )
        faults = {entry.pk: entry.totals.faults for entry in entries}
    else:
        places = tournament_formats.rank_entries(
            tournament, entries, aggregates.counted_results(tournament)
        )
        faults = aggregates.fault_counts(tournament)
    by_key = {entry.pk: entry for entry in entries}
    lines = [
        StandingsLine(
            by_key[one.key], one.tally, faults.get(one.key, 0), one.rank, one.opponents, scoring
        )
        for one in places
    ]
    removed = [entry for entry in entries if not entry.is_active]
    return lines + [
        StandingsLine(entry, NO_TALLY, faults.get(entry.pk, 0), None, 0, scoring)
        for entry in removed
    ]


def tables(tournament: Tournament) -> dict[str, list[StandingsLine]]:
    """Return the standings split into the tables that a page shows, keyed by title."""
    lines = standings(tournament)
    if tournament.system == System.ROUND_ROBIN:
        return {"": lines}
    found = stage_tables(tournament, lines) or {"": [line for line in lines if line.rank]}
    found["Baselines"] = [line for line in lines if line.rank == 0]
    for line in (line for line in lines if line.rank is None):
        is_unranked = line.entry.state == EntryState.UNRANKED
        found.setdefault("Unranked" if is_unranked else "Removed", []).append(line)
    return {title: lines for title, lines in found.items() if lines}


def stage_tables(
    tournament: Tournament, lines: list[StandingsLine]
) -> dict[str, list[StandingsLine]]:
    """Split the standings into a table per group and the final. Return {} for other formats."""
    if tournament.system != System.GROUPS:
        return {}
    by_key, entries = {line.entry.pk: line for line in lines}, [line.entry for line in lines]
    stages = tournament_formats.stages(tournament, entries, aggregates.counted_results(tournament))
    return {
        f"Group {number}" if number else FINAL_TITLE: [
            replace(by_key[place.key], tally=place.tally) for place in places
        ]
        for number, places in stages.items()
    }


def group_tallies(tournament: Tournament, entries: list[Entry]) -> dict[int, Tally]:
    """Return each team's group-stage tally by entry ID, or {} if there are no groups."""
    if tournament.system != System.GROUPS:
        return {}
    return tournament_formats.group_tallies(
        tournament, entries, aggregates.counted_results(tournament)
    )


def entries_of(team: Team) -> QuerySet[Entry]:
    """Return a team's entries in started tournaments that are not fully hidden, newest first."""
    entries = Entry.objects.filter(not_hidden(), team=team, tournament__state__in=STARTED_STATES)
    return entries.order_by("-tournament__started_at", "-pk")


def history(entries: QuerySet[Entry]) -> list[Participation]:
    own = list(entries.select_related("tournament", "agent", "totals"))
    live = {entry.tournament for entry in own if not _has_totals(entry)}
    fields: dict[int, list[Entry]] = {one.pk: [] for one in live}
    for entry in Entry.objects.filter(tournament__in=live).select_related("team"):
        fields[entry.tournament_id].append(entry)
    jobs = aggregates.counted_results(*live)
    found = (
        Participation(entry, entry.totals.tally, entry.totals.rank, entry.totals.teams)
        if _has_totals(entry)
        else _live_participation(entry, fields[entry.tournament_id], jobs)
        for entry in own
    )
    return [replace(one, scoring=Scoring.of(one.entry.tournament)) for one in found]


def head_to_head(team: Team) -> list[Opponent]:
    """Return a team's record against each opponent in started tournaments."""
    stored = TeamTotals.objects.filter(team=team).first()
    table = {
        int(key): Tally(*numbers) for key, numbers in (stored.against if stored else {}).items()
    }
    live = Entry.objects.filter(tournament__in=Tournament.objects.filter(UNSETTLED))
    own = set(live.filter(team=team).values_list("pk", flat=True))
    for opponent, tally in aggregates.against(own):
        table[opponent] = table.get(opponent, NO_TALLY) + tally
    opponents = Team.objects.in_bulk(table)
    lines = [Opponent(other, table[pk]) for pk, other in opponents.items()]
    return sorted(lines, key=lambda line: fold(line.team.name))


def _has_totals(entry: Entry) -> bool:
    return hasattr(entry, "totals")


def _live_participation(entry: Entry, field: list[Entry], jobs: list[JobResult]) -> Participation:
    keys = {one.pk for one in field}
    places = tournament_formats.rank_entries(
        entry.tournament, field, [job for job in jobs if job.first in keys]
    )
    ranks = {place.key: place.rank for place in places}
    tally = next((place.tally for place in places if place.key == entry.pk), NO_TALLY)
    return Participation(
        entry=entry, tally=tally, rank=ranks.get(entry.pk), teams=sum(map(bool, ranks.values()))
    )


def _entries(tournament: Tournament) -> QuerySet[Entry]:
    entries = tournament.entries.select_related("team", "agent", "totals")
    return entries.defer("totals__against").order_by("number")
