"""The first items of a list that may be too long for a page."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Generic, TypeVar

Item = TypeVar("Item")


@dataclass(frozen=True)
class Excerpt(Generic[Item]):
    """An iterable over the first `limit` of `items`, which also counts the omitted items."""

    items: Sequence[Item]
    limit: int

    def __iter__(self) -> Iterator[Item]:
        return iter(self.items[: self.limit])

    def __len__(self) -> int:
        return min(self.total, self.limit)

    @property
    def total(self) -> int:
        return len(self.items)

    @property
    def omitted(self) -> int:
        return self.total - len(self)
