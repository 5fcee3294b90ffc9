"""The leaderboard's ranks after earlier tournaments, for showing movement and trends.

The ranks are derived from the results that are public now, not recorded as they were shown. A
tournament that is hidden or corrected later therefore leaves no trace in them.

Each earlier rank needs its own fit, which is slow. The ratings after each tournament are therefore
cached until one of the tournaments that they were fitted to changes.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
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

    @cached_property
    def cache_keys(self) -> list[str]:
        """For each tournament, a digest of its outcomes and those of all earlier tournaments."""
        digest, keys = sha256(), []
        for tournament in self.tournaments:
            row = self.outcomes[tournament.pk]
            digest.update(json.dumps([row.pk, row.pairs]).encode())
            keys.append(digest.hexdigest())
        return keys

    def outdated(self) -> RatedTournaments | None:
        """Return the tournaments up to the first whose cached ratings are stale, or None.

        Only the most recent tournaments, those in `in_trend`, are checked.
        """
        for count, tournament in self.in_trend:
            if self.outcomes[tournament.pk].ratings_key != self.cache_keys[count - 1]:
                return self.first(count)
        return None

    @property
    def in_trend(self) -> list[tuple[int, Tournament]]:
        """The last `MAX_TREND` tournaments, as (position among all from 1, tournament) pairs."""
        return list(enumerate(self.tournaments, start=1))[-MAX_TREND:]


def latest_by_team(versions: Iterable[VersionRating]) -> dict[int, VersionRating]:
    """Return the rating of each team's most recently played submission, keyed by team ID.

    If a team replaced its submission during its last tournament, the newer one is returned.
    """
    ordered = sorted(versions, key=lambda one: (one.last, one.agent.version))
    return {one.agent.team_id: one for one in ordered}


def cache_ratings(rated: RatedTournaments, versions: Iterable[VersionRating]) -> None:
    """Cache the submission ratings `versions` as those after the last tournament in `rated`."""
    if not rated.tournaments:
        return
    row = rated.outcomes[rated.tournaments[-1].pk]
    row.ratings = {str(key): one.points for key, one in latest_by_team(versions).items()}
    row.ratings_key = rated.cache_keys[-1]
    row.save(update_fields=["ratings", "ratings_key"])


def earlier_ranks(rated: RatedTournaments, teams: Iterable[int]) -> dict[int, list[int]] | None:
    """Return each team's ranks after the tournaments before the latest, keyed by team ID.

    Each list is ordered oldest first, and has 0 where the team had no rank. Returns None while any
    of the cached ratings is outdated.
    """
    if rated.outdated():
        return None
    ranks = [
        _ranks(rated.tournaments[:count], rated.outcomes[tournament.pk].ratings or {})
        for count, tournament in rated.in_trend[:-1]
    ]
    return {team: [one.get(team, 0) for one in ranks] for team in teams}


def _ranks(tournaments: Sequence[Tournament], ratings: Mapping[str, int]) -> dict[int, int]:
    """Rank the teams as the leaderboard would if only `tournaments` had been played."""
    totals = EntryTotals.objects.filter(entry__tournament__in=tournaments, rank__gt=0).order_by()
    sums = totals.values_list("entry__team").annotate(*(Sum(name) for name in TALLY))
    places = [RankedTeam(team, Tally(*map(int, numbers))) for team, *numbers in sums]
    strengths = {int(team): points for team, points in ratings.items()}
    return {place.key: place.rank for place in rank(places, by_average=True, strengths=strengths)}
