"""The results of practice matches, from the point of view of the team that requested them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from tournament.classroom.practice.models import PracticeMatch
from tournament.classroom.practice.selectors import Row
from tournament.core.plurals import counted


@dataclass(frozen=True)
class MatchResult:
    match: PracticeMatch

    @property
    def text(self) -> str:
        match = self.match
        if match.forfeited:
            return "Forfeited"
        if match.opponent_forfeited:
            return "Won by forfeit"
        if not match.score:
            return "Draw"
        verb = "Won" if match.score > 0 else "Lost"
        return f"{verb} by {counted(abs(match.score), 'point')}"

    @property
    def tone(self) -> str:
        if not self.match.score:
            return "soft"
        return "good" if self.match.score > 0 else "bad"


def with_results(rows: Iterable[Row]) -> list[tuple[Row, list[MatchResult | None]]]:
    """Pair each row with the results of its matches. A match that is unplayed has None."""
    return [(row, [MatchResult(one) if one else None for one in row.matches]) for row in rows]
