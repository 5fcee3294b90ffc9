"""The scoring and ranking rules, as pure functions that do not use the database.

A job is a pairing of two teams for three matches. By default, its winner gets three points, and a
draw gives each team one point. `scoring.py` has the other choices.

A job is void if both teams' code failed to load in all three matches. A void job gives no points,
unlike a draw. Otherwise a team could earn more by not playing than by losing.

Forfeits need no rule in this module, because a match's recorded score already reflects them. A team
that forfeits is recorded with a score of -1, or with its actual score if that is lower.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from fractions import Fraction
from itertools import groupby
from math import inf

from tournament.core.exact_numbers import Exact
from tournament.results.standings.scoring import BY_PAIRINGS, Scored, Scoring


@dataclass
class Tally:
    """A team's results, summed over its pairings.

    `jobs` is the number of pairings. `score` sums the match scores from the team's point of view.
    """

    jobs: int = 0
    won: int = 0
    drawn: int = 0
    void: int = 0
    matches_won: int = 0
    matches_lost: int = 0
    score: int = 0
    matches_annulled: int = 0

    @property
    def points(self) -> Exact:
        """The leaderboard points for this tally. For a tournament's points, use its `Scoring`."""
        return BY_PAIRINGS.points(self)

    @property
    def lost(self) -> int:
        return self.jobs - self.won - self.drawn - self.void

    @property
    def numbers(self) -> tuple[int, ...]:
        """The field values in declaration order, so that `Tally(*numbers)` recreates the tally."""
        return tuple(vars(self).values())

    @property
    def average(self) -> float:
        """The average points per pairing, from 0 to 3, or 0 if the team has not played."""
        return float(BY_PAIRINGS.average(self))

    def __add__(self, other: Tally) -> Tally:
        return Tally(
            jobs=self.jobs + other.jobs,
            won=self.won + other.won,
            drawn=self.drawn + other.drawn,
            void=self.void + other.void,
            matches_won=self.matches_won + other.matches_won,
            matches_lost=self.matches_lost + other.matches_lost,
            score=self.score + other.score,
            matches_annulled=self.matches_annulled + other.matches_annulled,
        )

    def __sub__(self, other: Tally) -> Tally:
        return self + Tally(*(-number for number in other.numbers))


@dataclass(frozen=True)
class JobResult:
    """The result of one finished pairing between the tournament entries `first` and `second`.

    `outcome` is "first", "second", "draw" or "void". `score` is from the first team's point of
    view.
    """

    first: int
    second: int
    outcome: str
    score: int
    first_wins: int = 0
    second_wins: int = 0
    round: int = 1
    one_sided: bool = False
    extra: int = 0
    # The IDs of the `ReplacedSubmission` rows, for a team that has replaced its submission since.
    first_replaced: int | None = None
    second_replaced: int | None = None
    annulled_matches: int = 0

    def counts_for(self, *, first: bool) -> bool:
        """Return True if the result counts for the team that `first` selects.

        `first=True` asks about the pairing's first team, and `first=False` about its second.
        """
        return not (self.first_replaced if first else self.one_sided or self.second_replaced)


@dataclass
class RankedTeam(Scored):
    """A team's row in a ranking. Teams that tie on every criterion share a rank.

    Baseline teams are not ranked and have rank 0.
    """

    key: int
    tally: Tally
    name: str = ""
    rank: int = 0
    extra: dict[str, object] = field(default_factory=dict)
    is_baseline: bool = False
    opponents: Exact = 0  # The opponents' total points, for the Swiss tie-break.
    # Scales the tally of a late team that has more pairings than the others, for ranking only.
    weight: Exact = 1
    scoring: Scoring = BY_PAIRINGS


def tally_of(played: JobResult, *, first: bool) -> Tally:
    """Return one job's tally for its first team, or for its second team if `first` is False."""
    won = played.outcome == ("first" if first else "second")
    return Tally(
        jobs=1,
        won=int(won),
        drawn=int(played.outcome == "draw"),
        void=int(played.outcome == "void"),
        matches_won=played.first_wins if first else played.second_wins,
        matches_lost=played.second_wins if first else played.first_wins,
        score=played.score if first else -played.score,
        matches_annulled=0 if played.outcome == "void" else played.annulled_matches,
    )


def rank(
    places: Iterable[RankedTeam],
    *,
    by_average: bool = False,
    strengths: Mapping[int, int] | None = None,
) -> list[RankedTeam]:
    """Sort the teams from best to worst, set their `rank` and return them.

    `strengths`, if given, maps each team's `key` to its rating, and ratings are compared first. The
    remaining criteria are, in order:

    - By default: points, the total points of the team's opponents, wins, score difference and
      matches won. Wins are pairings or matches, whichever the team's `scoring` counts.
    - With `by_average`, or by average score: the averages of points, wins and score difference.

    Tied teams share a rank and are ordered by name. The ranks after a tie are skipped, as in 1, 2,
    2, 4.
    """

    def sort_key(place: RankedTeam) -> tuple[float | Fraction, ...]:
        tally, strength = place.tally, (strengths or {}).get(place.key, -inf)
        played, won, *_ = place.record
        if by_average or place.scoring.is_by_score:
            average, each = float(place.scoring.average(tally)), played or 1
            return (strength, played > 0, average, place.opponents, won / each, tally.score / each)
        totals = (place.points, place.opponents, won, tally.score, tally.matches_won)
        return (strength, *(place.weight * total for total in totals))

    ordered = sorted(places, key=lambda place: (place.name.casefold(), place.key))
    ordered.sort(key=sort_key, reverse=True)
    position = 1
    for _, group in groupby(ordered, key=sort_key):
        tied = [place for place in group if not place.is_baseline]
        for place in tied:
            place.rank = position
        position += len(tied)
    return ordered
