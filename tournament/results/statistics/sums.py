"""The sums that a summary stores. Each kind can be added up over tournaments, field by field."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from math import sumprod
from typing import Any, NamedTuple


def add_up[T](kind: Callable[..., T], rows: Iterable[Sequence[Any]]) -> T:
    return kind(*map(sum, zip(*rows, strict=True)))


class Record(NamedTuple):
    """A team's results, after any rulings.

    `forfeited` includes the `void` matches, and a part of the `lost` ones. `expected` is the number
    of `points` that the teams' strengths predicted. `deaths` covers the same matches as averages.
    """

    won: int = 0
    drawn: int = 0
    lost: int = 0
    void: int = 0
    forfeited: int = 0
    expected: float = 0.0
    deaths: int = 0

    @property
    def matches(self) -> int:
        return self.won + self.drawn + self.lost + self.void

    @property
    def points(self) -> float:
        return self.won + self.drawn / 2

    def without(self, part: Record) -> Record:
        return Record._make(whole - one for whole, one in zip(self, part, strict=True))


class Outcomes(NamedTuple):
    """The outcomes of matches, after any rulings.

    `forfeited` includes the `void` matches, and a part of those that `red` or `blue` won. The last
    two fields count the wins of the side that moved first and second, where that is known.
    """

    red: int = 0
    blue: int = 0
    drawn: int = 0
    void: int = 0
    forfeited: int = 0
    first_mover: int = 0
    second_mover: int = 0

    @property
    def matches(self) -> int:
        return self.red + self.blue + self.drawn + self.void


class Ratio(NamedTuple):
    """The sums of `x` and `y` over matches, and of their products, for the average `x / y`."""

    matches: int = 0
    x: float = 0
    y: float = 0
    xx: float = 0
    xy: float = 0
    yy: float = 0

    @classmethod
    def of(cls, x: Sequence[float], y: Sequence[float] | None = None) -> Ratio:
        """Sum one `x` for each match. Without `y`, the average is per match."""
        y = y or [1] * len(x)
        return cls(len(x), sum(x), sum(y), sumprod(x, x), sumprod(x, y), sumprod(y, y))

    @property
    def mean(self) -> float:
        return self.x / self.y

    @property
    def variance(self) -> float:
        """The squared standard error of `mean`, which needs at least two matches."""
        squares = self.xx - 2 * self.mean * self.xy + self.mean**2 * self.yy
        return max(0.0, squares) / self.y**2 * self.matches / (self.matches - 1)


class SlowestMove(NamedTuple):
    """A team's slowest move. Of several, `max` gives the slowest. `match` is 0 if pruned."""

    seconds: float
    match: int
    move: int
