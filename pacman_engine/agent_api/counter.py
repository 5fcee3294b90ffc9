"""`util.Counter`: a dictionary of numbers in which missing keys default to 0."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import Placeholder, partial
from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases


class Counter(SnakeCaseAliases, dict[Any, Any]):
    """A `dict` of numbers for feature vectors, weights and probability distributions.

    Reading a missing key with `[]` stores 0 under that key and returns 0. `get()` does not add the
    key.
    """

    # Unlike a method, this needs no Python call frame. It is a hot path, because belief
    # distributions and feature vectors start out with every key missing.
    __missing__ = partial(dict.setdefault, Placeholder, Placeholder, 0)

    def incrementAll(self, keys: Iterable[Any], count: Any) -> None:
        """Add `count` to the value of each key in `keys`."""
        for key in keys:
            self[key] += count

    def argMax(self) -> Any:
        """Return the first key with the largest value, or None if the counter is empty."""
        value: Any = super().get
        return max(self, key=value) if self else None

    def sortedKeys(self) -> list[Any]:
        """Return the keys sorted by value, largest first. Keys with equal values keep
        their order.
        """
        value: Any = super().get
        return sorted(self, key=value, reverse=True)

    def totalCount(self) -> Any:
        """Return the sum of all values."""
        return sum(self.values())

    def normalize(self) -> None:
        """Scale the values in place so that they sum to 1. Do nothing if they sum to 0."""
        total = float(self.totalCount())
        if total:
            self._scale(total)

    def divideAll(self, divisor: Any) -> None:
        """Divide every value by `divisor`."""
        self._scale(float(divisor))

    def _scale(self, divisor: float) -> None:
        for key, value in self.items():
            value /= divisor
            self[key] = value

    def copy(self) -> Counter:
        """Return a shallow copy as a `Counter`."""
        return Counter(self)

    def __mul__(self, other: Mapping[Any, Any]) -> Any:
        """Return the dot product with another `Counter` or dictionary."""
        shorter, longer = (other, self) if len(self) > len(other) else (self, other)
        total: Any = 0
        for key in shorter:
            if key in longer:
                total += shorter[key] * longer[key]
        return total

    def __radd__(self, other: Mapping[Any, Any]) -> None:
        """Add the values of `other` to this counter in place.

        Unlike a normal `__radd__`, this method returns None, to match Berkeley's original
        `Counter`.
        """
        for key, value in other.items():
            self[key] += value

    def __add__(self, other: Mapping[Any, Any]) -> Counter:
        """Return a new `Counter` with the sum for each key in either operand."""
        result = Counter(
            {key: value + other[key] if key in other else value for key, value in self.items()}
        )
        result.update((key, other[key]) for key in other if key not in self)
        return result

    def __sub__(self, other: Mapping[Any, Any]) -> Counter:
        """Return a new `Counter` with the difference for each key in either operand."""
        result = Counter(
            {key: value - other[key] if key in other else value for key, value in self.items()}
        )
        result.update((key, -1 * other[key]) for key in other if key not in self)
        return result
