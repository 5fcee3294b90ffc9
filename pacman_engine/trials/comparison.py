"""Schedule and statistics for deciding whether a team's new version is stronger than its old one.

Both versions play against the same opponent with the same layout, side and seed. These two matches
form a *pair*, in which the effects of layout and side cancel out. This module does not play the
matches.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from math import lcm
from typing import Any, NamedTuple

from pacman_engine.match.replay import Replay, fingerprint
from pacman_engine.match.text import format_count
from pacman_engine.teams.faults import Side
from pacman_engine.trials.sprt import (
    MIN_DIFFERENCE,
    MIN_PAIRS,
    SCORES,
    Verdict,
    confidence_interval,
    estimate,
    verdict_of,
)

MAX_PAIRS = 400
TYPICAL_MATCHES = 120
"""Typical number of matches needed to detect the smallest meaningful difference between two team
versions.

The number was measured with `benchmarks ratings`.
"""
OPPONENTS = ("baseline", "tactician")
_MIN_REPEATS_TO_STOP = 12
_LOPSIDED_FRACTION = 0.9
_MIN_AXIS_PAIRS = 20


class Setup(NamedTuple):
    """The conditions under which a team's old and new versions each play one match.

    `opponent` and `board` are indices into the comparison's opponents and layouts. `side` is the
    colour that both versions play.
    """

    opponent: int
    board: int
    side: Side
    seed: str


@dataclass(frozen=True)
class Plan:
    """An endless schedule of match conditions that cycles through the opponents and layouts.

    `opponents` and `boards` are counts. The team's side alternates from one entry to the next.
    """

    opponents: int
    boards: int
    seed: str

    def __getitem__(self, number: int) -> Setup:
        turn, side = divmod(number, 2)
        # Opponent and layout both change after every two entries, yet every opponent gets every
        # layout.
        board = (turn + turn // lcm(self.opponents, self.boards)) % self.boards
        return Setup(turn % self.opponents, board, list(Side)[side], f"{self.seed}-{turn + 1}")

    @property
    def cycle(self) -> int:
        """The number of entries that cover every combination of opponent, layout and side."""
        return 2 * self.opponents * self.boards


class Result(NamedTuple):
    """The result of a match from one team's point of view."""

    score: int
    forfeited: bool
    fingerprint: str

    @classmethod
    def of(cls, replay: Replay, side: Side) -> Result:
        score = replay["score"] if side is Side.RED else -replay["score"]
        forfeited = any(fault["team"] == side for fault in replay["faults"])
        return cls(score, forfeited, fingerprint(replay))

    @property
    def half_points(self) -> int:
        return 1 + (self.score > 0) - (self.score < 0)


Pair = tuple[Result, Result]
"""The results of a team's old and new versions under the same match conditions, in that order."""


class Comparison:
    """Accumulates the results of a team's old and new versions, and decides which is stronger.

    Add the pairs in schedule order. Adding them as they finish would favour short matches.
    """

    def __init__(
        self,
        plan: Plan,
        names: Sequence[str],
        pairs: Iterable[Pair] = (),
        max_pairs: int = MAX_PAIRS,
    ) -> None:
        self.plan, self.max_pairs = plan, max_pairs
        self.old, self.new = names
        self.pairs: list[Pair] = []
        self.counts = [0] * len(SCORES)
        # The interval's lower end, the mean score and the upper end, by the number of pairs played.
        self._history: dict[int, tuple[float, float, float]] = {}
        self._seen: set[tuple[object, ...]] = set()
        self._repeats_in_a_row = 0
        for pair in pairs:
            self.add(pair)

    def add(self, pair: Pair) -> None:
        """Add the old and new versions' results for the next match in the plan.

        A pair that repeats an earlier pair move for move is not counted.
        """
        (old, new), setup = pair, self.plan[len(self.pairs)]
        self.pairs.append(pair)
        same = (setup.opponent, setup.side, old.fingerprint, new.fingerprint)
        self._repeats_in_a_row = self._repeats_in_a_row + 1 if same in self._seen else 0
        if same not in self._seen:
            self._seen.add(same)
            self.counts[2 + new.half_points - old.half_points] += 1
        if interval := confidence_interval(self.counts):
            self._history[len(self.pairs)] = (interval[0], estimate(self.counts)[0], interval[1])

    @property
    def verdict(self) -> Verdict | None:
        return verdict_of(self.counts)

    @property
    def is_over(self) -> bool:
        return bool(self.verdict) or self._is_exhausted or len(self.pairs) >= self.max_pairs

    @property
    def _is_exhausted(self) -> bool:
        return self._repeats_in_a_row >= max(_MIN_REPEATS_TO_STOP, self.plan.cycle)

    @property
    def share(self) -> float:
        """The estimated progress of the comparison, from 0 to 1."""
        played = 2 * len(self.pairs)
        return 1.0 if self.is_over else played / max(TYPICAL_MATCHES, played + TYPICAL_MATCHES / 4)

    def document(self) -> dict[str, Any]:
        """Return the state of the comparison as JSON, with display texts and plot data.

        Until enough matches have been played for an estimate, `interval` and `plot` are None and
        `estimate` is empty.
        """
        mean, margin = estimate(self.counts)
        return {
            "verdict": self.verdict,
            "is_over": self.is_over,
            "share": self.share,
            "matches": 2 * len(self.pairs),
            "score": mean,
            "margin": margin,
            "interval": confidence_interval(self.counts),
            "new": self.new,
            "headline": self._headline(),
            "estimate": self._estimate(),
            "summary": self._summary(),
            "lines": [*self._records(), *self._caveats()] if self.pairs else [],
            "plot": self._plot(),
        }

    def _headline(self) -> str:
        if self.verdict is Verdict.EQUAL:
            return (
                f"There is no meaningful difference between {self.new} and {self.old} on these "
                "layouts."
            )
        if self.verdict:
            return f"{self.new} is {self.verdict} than {self.old} on these layouts."
        if self._is_exhausted:
            return (
                "The comparison is undecided, because these teams keep playing identical "
                "matches. Use more layouts."
            )
        if self.is_over:
            return (
                "The comparison is still undecided after reaching the limit of "
                f"{2 * len(self.pairs)} matches."
            )
        return f"Is {self.new} better than {self.old}? Not decided yet."

    def _estimate(self) -> str:
        if not self._history:
            return ""
        low, mean, high = (round(100 * share) for share in self._history[len(self.pairs)])
        return f"{mean}% (likely {low}% to {high}%)"

    def _summary(self) -> str:
        played = f"{2 * len(self.pairs)} matches"
        if not self._history:
            return f"No score after {played}. A score needs {2 * MIN_PAIRS} different matches."
        return (
            f"{self.new} has a relative score of {self._estimate()} after {played}. "
            f"50% means that it is as strong as {self.old}."
        )

    def _records(self) -> Iterator[str]:
        for name, index in ((self.new, 1), (self.old, 0)):
            ends = Counter(pair[index].half_points for pair in self.pairs)
            errors = sum(pair[index].forfeited for pair in self.pairs)
            lost = f"{ends[0]} lost" + (f" ({errors} by forfeit)" if errors else "")
            played = format_count(len(self.pairs), "match", "matches")
            yield f"{name} played {played}: {ends[2]} won, {ends[1]} drawn, {lost}."

    def _caveats(self) -> Iterator[str]:
        if repeats := len(self.pairs) - sum(self.counts):
            yield f"{2 * repeats} matches were exact repeats of earlier ones and are not counted."
        if self.verdict is Verdict.EQUAL:
            ends = Counter(result.half_points for pair in self.pairs for result in pair)
            for end, did, wanted in ((2, "won", "stronger"), (0, "lost", "weaker")):
                if ends[end] >= _LOPSIDED_FRACTION * ends.total():
                    yield f"Both versions {did} nearly every match. Try {wanted} opponents."
            if all(old == new for old, new in self.pairs):
                yield "Both versions made exactly the same moves in every match."
            low, high = (round(50 + 100 * way) for way in (-MIN_DIFFERENCE, MIN_DIFFERENCE))
            yield (
                f"If the score is between {low}% and {high}%, the two versions are considered "
                "equally strong."
            )

    def _plot(self) -> dict[str, Any] | None:
        """Return SVG points for the mean score and its confidence band, or None if too early.

        The points are in a 100 x 100 box, with a score of 100% at the top.
        """
        if not self._history:
            return None
        axis = max(len(self.pairs), 1 if self.is_over else _MIN_AXIS_PAIRS)
        low, mean, high = (
            [f"{100 * n / axis:.1f},{100 - 100 * at[i]:.1f}" for n, at in self._history.items()]
            for i in range(3)
        )
        return {"band": " ".join([*high, *low[::-1]]), "line": " ".join(mean), "matches": 2 * axis}
