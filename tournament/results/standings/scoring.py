"""A tournament's choice of what ranks its teams: pairings, matches or the average score."""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction
from typing import TYPE_CHECKING, NamedTuple

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.core.exact_numbers import Exact, exact, to_hundredths, to_text
from tournament.domain.tournaments.formats import DRAW_POINTS, WIN_POINTS, RankedBy

if TYPE_CHECKING:
    from tournament.domain.tournaments.models import Tournament
    from tournament.results.standings.points import Tally


class Record(NamedTuple):
    """A team's results in pairings or in matches. `played` is the sum of the other fields."""

    played: int
    won: int
    drawn: int
    lost: int
    void: int


@dataclass(frozen=True)
class Scoring:
    """The rule that turns a tally into points. With `RankedBy.SCORE`, points are the mean score."""

    ranked_by: str = RankedBy.PAIRINGS
    win: Exact = WIN_POINTS
    draw: Exact = DRAW_POINTS

    @classmethod
    def of(cls, tournament: Tournament) -> Scoring:
        points = exact(tournament.win_points), exact(tournament.draw_points)
        return cls(str(tournament.ranked_by), *points)

    @property
    def counts_pairings(self) -> bool:
        return self.ranked_by == RankedBy.PAIRINGS

    @property
    def is_by_score(self) -> bool:
        return self.ranked_by == RankedBy.SCORE

    def record(self, tally: Tally) -> Record:
        if self.counts_pairings:
            return Record(tally.jobs, tally.won, tally.drawn, tally.lost, tally.void)
        played = MATCHES_PER_JOB * tally.jobs - tally.matches_annulled
        won, lost, void = tally.matches_won, tally.matches_lost, MATCHES_PER_JOB * tally.void
        return Record(played, won, played - won - lost - void, lost, void)

    def points(self, tally: Tally) -> Exact:
        if self.counts_pairings:
            return self.win * tally.won + self.draw * tally.drawn
        record = self.record(tally)
        if self.is_by_score:
            return Fraction(tally.score, record.played or 1)
        return self.win * record.won + self.draw * record.drawn

    def possible(self, tally: Tally) -> Exact:
        return self.win * self.record(tally).played

    def average(self, tally: Tally) -> Exact:
        """Return the points per pairing or per match, whichever this scoring counts."""
        points = self.points(tally)
        return points if self.is_by_score else Fraction(points, self.record(tally).played or 1)

    @property
    def heading(self) -> str:
        return "Average score" if self.is_by_score else "Points"

    @property
    def unit(self) -> str:
        """The word for what this scoring counts, "pairings" or "matches"."""
        return "pairings" if self.counts_pairings else "matches"

    def text(self, points: Exact) -> str:
        return f"{to_hundredths(points):+}" if self.is_by_score else to_text(points)

    def phrase(self, points: Exact) -> str:
        noun = "on average" if self.is_by_score else "point" if points == 1 else "points"
        return f"{self.text(points)} {noun}"


BY_PAIRINGS = Scoring()


class Scored:
    """Mixin that derives points from a `tally` and a `scoring`."""

    tally: Tally
    scoring: Scoring

    @property
    def points(self) -> Exact:
        return self.scoring.points(self.tally)

    @property
    def points_text(self) -> str:
        return self.scoring.text(self.points)

    @property
    def points_phrase(self) -> str:
        return self.scoring.phrase(self.points)

    @property
    def record(self) -> Record:
        return self.scoring.record(self.tally)
