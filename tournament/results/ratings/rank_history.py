"""The leaderboard's ranks after earlier tournaments, for showing movement and trends.

The ranks are derived from the results that are public now, not recorded as they were shown. A
tournament that is hidden or corrected later therefore leaves no trace in them.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from hashlib import sha256

from django.db.models import Sum

from tournament.domain.tournaments.models import Tournament
from tournament.results.standings.models import TALLY, EntryTotals
from tournament.results.standings.points import RankedTeam, Tally, rank

from .models import TournamentRating, VersionRating

MAX_TREND = 8
"""The number of tournaments that a trend covers, including the latest."""


@dataclass(frozen=True)
class RatedTournaments:
    """A course's rated tournaments, oldest first, and their stored outcomes by tournament ID."""

    tournaments: Sequence[Tournament]
    outcomes: Mapping[int, TournamentRating]

    def first(self, count: int) -> RatedTournaments:
        return RatedTournaments(self.tournaments[:count], self.outcomes)


def latest_by_team(versions: Iterable[VersionRating]) -> dict[int, VersionRating]:
    """Return the rating of each team's most recently played submission, keyed by team ID."""
    return {one.agent.team_id: one for one in sorted(versions, key=lambda one: one.last)}


def earlier_ranks(
    rated: RatedTournaments,
    current: list[VersionRating],
    fit: Callable[[RatedTournaments], list[VersionRating]],
) -> dict[int, list[int]]:
    """Return each team's ranks after the tournaments before the latest, keyed by team ID.

    Each list is ordered oldest first, and has 0 where the team had no rank. `fit` rates the
    submissions from the given tournaments, and `current` is its result for all of them. Fitting is
    slow, so each result is cached until one of its tournaments changes.
    """
    total, digest = len(rated.tournaments), sha256()
    ranks = []
    for count, tournament in enumerate(rated.tournaments, start=1):
        row = rated.outcomes[tournament.pk]
        digest.update(json.dumps([row.pk, row.pairs]).encode())
        if count <= total - MAX_TREND:
            continue
        if row.ratings_key != digest.hexdigest():
            versions = current if count == total else fit(rated.first(count))
            row.ratings = {str(key): one.points for key, one in latest_by_team(versions).items()}
            row.ratings_key = digest.hexdigest()
            row.save(update_fields=["ratings", "ratings_key"])
        if count < total:
            ranks.append(_ranks(rated.tournaments[:count], row.ratings or {}))
    return {team: [one.get(team, 0) for one in ranks] for team in latest_by_team(current)}


def _ranks(tournaments: Sequence[Tournament], ratings: Mapping[str, int]) -> dict[int, int]:
    """Rank the teams as the leaderboard would if only `tournaments` had been played."""
    totals = EntryTotals.objects.filter(entry__tournament__in=tournaments, rank__gt=0).order_by()
    sums = totals.values_list("entry__team").annotate(*(Sum(name) for name in TALLY))
    places = [RankedTeam(team, Tally(*map(int, numbers))) for team, *numbers in sums]
    strengths = {int(team): points for team, points in ratings.items()}
    return {place.key: place.rank for place in rank(places, by_average=True, strengths=strengths)}
