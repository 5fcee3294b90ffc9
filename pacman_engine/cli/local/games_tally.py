"""The running totals of `play --games`, as a table and as JSON."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from math import ceil, hypot, sqrt
from typing import Any

from pacman_engine.cli.local.match_player import Played
from pacman_engine.cli.tables import format_table
from pacman_engine.teams.faults import Side
from pacman_engine.trials.comparison import Setup

_STAGES = 4
_MIN_STAGE_LENGTH = 10
_Z = 1.96
_HEADINGS = ("", "Matches", "Won", "Drawn", "Lost", "Win rate", "Margin", "Mean score", "Errors")


@dataclass
class Totals:
    """Totals for a group of matches. `errors` counts only the team's own forfeits."""

    games: int = 0
    wins: int = 0
    draws: int = 0
    losses: int = 0
    score: int = 0
    errors: int = 0
    opponent_errors: int = 0

    def add(self, played: Played) -> None:
        score = played.result.score
        self.games += 1
        self.wins += score > 0
        self.draws += score == 0
        self.losses += score < 0
        self.score += score
        self.errors += played.result.forfeited
        self.opponent_errors += played.faults[1] is not None

    @property
    def win_rate(self) -> float:
        return self.wins / self.games

    @property
    def margin(self) -> float:
        """The distance from the win rate to the farther end of its 95% Wilson interval.

        Many win rates are near 0% or 100%, where the normal approximation that `compare` uses is
        too narrow.
        """
        rate, shift = self.win_rate, _Z**2 / self.games
        spread = sqrt(shift * rate * (1 - rate) + shift**2 / 4)
        return (shift * abs(rate - 0.5) + spread) / (1 + shift)

    def document(self) -> dict[str, Any]:
        return {
            **asdict(self),
            "win_rate": self.win_rate if self.games else None,
            "margin": self.margin if self.games else None,
            "mean_score": self.score / self.games if self.games else None,
        }

    def cells(self) -> list[object]:
        counts = (self.games, self.wins, self.draws, self.losses)
        mean_score = f"{self.score / self.games:+.1f}"
        return [*counts, f"{self.win_rate:.0%}", f"±{self.margin:.0%}", mean_score, self.errors]


class Tally:
    """Totals of matches by opponent, layout and colour.

    If the team `trains`, consecutive matches are also totalled in stages, to show its progress.
    """

    def __init__(
        self, opponents: Sequence[str], layouts: Sequence[str], games: int, *, trains: bool
    ) -> None:
        self.total = Totals()
        self._opponents = [(name, Totals()) for name in opponents]
        self._layouts = [(name, Totals()) for name in layouts]
        self._sides = {side: Totals() for side in Side}
        self._stages: list[Totals] | None = [] if trains else None
        # Each stage has the same mix of opponents and colours, so that stages can be compared.
        cycle = len(Side) * len(opponents)
        self._stage_length = ceil(max(games / _STAGES, _MIN_STAGE_LENGTH) / cycle) * cycle

    def add(self, setup: Setup, played: Played) -> None:
        """Count the next match. Matches must be added in the order of the schedule."""
        groups = [self._opponents[setup.opponent][1], self._layouts[setup.board][1]]
        if self._stages is not None:
            if self.total.games % self._stage_length == 0:
                self._stages.append(Totals())
            groups.append(self._stages[-1])
        for totals in (*groups, self._sides[setup.side], self.total):
            totals.add(played)

    @property
    def trend(self) -> str | None:
        """Whether the win rate "rose" or "fell" during training, or "unclear"."""
        if not self._stages:
            return None
        first, *later = self._stages
        last = next((one for one in reversed(later) if one.games >= _MIN_STAGE_LENGTH), first)
        change = last.win_rate - first.win_rate
        if abs(change) <= hypot(first.margin, last.margin):
            return "unclear"
        return "rose" if change > 0 else "fell"

    def table(self) -> list[str]:
        rows = [[label, *totals.cells()] for label, totals in self._rows() if totals.games]
        return format_table([_HEADINGS, *rows], left={0})

    def _rows(self) -> Iterator[tuple[str, Totals]]:
        for word, groups in (("vs", self._opponents), ("on", self._layouts)):
            if len(groups) > 1:
                yield from ((f"{word} {name}", totals) for name, totals in groups)
        if self._stages is None:
            yield from ((f"as {side}", totals) for side, totals in self._sides.items())
        for number, totals in enumerate(self._stages or ()):
            before = number * self._stage_length
            first, last = before + 1, before + totals.games
            yield f"matches {first} to {last}" if first < last else f"match {last}", totals
        yield "Total", self.total

    def document(self) -> dict[str, Any]:
        return {
            **self.total.document(),
            "opponents": [{"name": name, **one.document()} for name, one in self._opponents],
            "layouts": [{"name": name, **one.document()} for name, one in self._layouts],
            "sides": {str(side): one.document() for side, one in self._sides.items()},
            "stages": [one.document() for one in self._stages or ()],
            "trend": self.trend,
        }
