"""The rows of an export. One description of a table's columns gives its header and its cells."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

type Row = dict[str, Any]
type Columns[T] = Mapping[str, Callable[[T], Any]]
"""Maps each column's name, in the table's order, to the function that reads it from an item."""


@dataclass(frozen=True)
class Rows[T]:
    """A table with a row for each item. `items` may be an iterator, which is read only once."""

    columns: Columns[T]
    items: Iterable[T]

    @property
    def header(self) -> list[str]:
        return list(self.columns)

    def __iter__(self) -> Iterator[Row]:
        return (row_of(self.columns, item) for item in self.items)


def row_of[T](columns: Columns[T], item: T) -> Row:
    return {name: read(item) for name, read in columns.items()}


def columns_of_part[T, Part](columns: Columns[Part], part: Callable[[T], Part]) -> Columns[T]:
    """Adapt `columns` to a table of larger items. `part` returns the object that they read."""

    def adapt(read: Callable[[Part], Any]) -> Callable[[T], Any]:
        return lambda item: read(part(item))

    return {name: adapt(read) for name, read in columns.items()}
