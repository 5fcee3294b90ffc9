"""A minimal object mapper between database tables and the dataclasses in `rows`."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Sequence
from dataclasses import fields
from enum import IntEnum
from typing import Any, Generic, TypeVar, get_type_hints

from pymw_bridge.boinc.rows import AppFile, AppVersion, Host, InputFile, Result, Workunit
from pymw_bridge.boinc.states import ErrorMask
from pymw_bridge.boinc.store.database import Convert, Database, Row

__all__ = ["StoreMixin", "Table", "Tables", "columns", "update_statement"]

T = TypeVar("T")

_REFERENCES = {"owner", "device", "host", "app_version"}


class Table(Generic[T]):
    """The table for a dataclass. Every field except `files` is a column."""

    def __init__(self, database: Database, kind: type[T], *, order: str = "id") -> None:
        hints = get_type_hints(kind)
        names = [field.name for field in fields(kind)]  # type: ignore[arg-type]
        self._files = names.index("files") if "files" in names else None
        self._database = database
        self._kind = kind
        self._order = order
        self._columns = columns(kind)
        self._new = columns(kind, "id")
        self._selected = f"{', '.join(self._columns)} FROM {kind.__name__}"
        readers = [(index, _reader(name, hints[name])) for index, name in enumerate(self._columns)]
        self._readers = [(index, reader) for index, reader in readers if reader]
        self._writers = {
            name: json.dumps
            if hints[name] == tuple[int, ...]
            else database.converter_for(kind, name)
            for name in self._columns
        }

    def find(
        self,
        condition: str,
        parameters: Sequence[Any] = (),
        *,
        among: Collection[Any] | None = None,
        index: str = "",
    ) -> list[T]:
        """Return the objects that match an SQL condition, using the named `index` if given."""
        by = f" INDEXED BY {index}" if index else ""
        query = f"SELECT {self._selected}{by} WHERE {condition}"
        return [self._read(row) for row in self._database.rows(query, parameters, among)]

    def first(self, condition: str, parameters: Sequence[Any], lock: str = "") -> T | None:
        """Return the first object that matches an SQL condition, or None."""
        return next(iter(self.find(f"{condition} LIMIT 1{lock}", parameters)), None)

    def grouped(self, by: str, keys: Collection[int]) -> dict[int, list[T]]:
        """Return the objects whose column `by` is in `keys`, grouped by key, in table order."""
        found: dict[int, list[T]] = {}
        query = f"SELECT {by}, {self._selected} WHERE {by} IN () ORDER BY {self._order}"
        for key, *row in self._database.rows(query, among=keys):
            found.setdefault(key, []).append(self._read(row))
        return found

    def insertion(self, *more: str) -> str:
        """Return an INSERT statement for one row of this table.

        The statement's parameters are the extra columns named in `more`, followed by the output of
        the `values` method.
        """
        names = [*more, *self._new]
        placeholders = ", ".join("?" * len(names))
        return f"INSERT INTO {self._kind.__name__} ({', '.join(names)}) VALUES ({placeholders})"

    def values(self, item: T, names: Iterable[str] = ()) -> list[Any]:
        """Return the object's database values for the named columns, by default all but `id`."""
        writers = self._writers
        return [
            writer(getattr(item, name)) if (writer := writers[name]) else getattr(item, name)
            for name in names or self._new
        ]

    def _read(self, row: Row | list[Any]) -> T:
        values = list(row)
        for index, reader in self._readers:
            values[index] = reader(values[index])
        if self._files is not None:
            values.insert(self._files, ())
        return self._kind(*values)


class Tables:
    """The `Table` objects of a project. Create one instance per database."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.hosts = Table(database, Host)
        self.app_versions = Table(database, AppVersion)
        self.app_files = Table(database, AppFile)
        self.workunits = Table(database, Workunit)
        self.input_files = Table(database, InputFile, order="place")
        self.results = Table(database, Result)


class StoreMixin:
    """Base class for the mixins that make up `Store`."""

    def __init__(self, tables: Tables) -> None:
        self._tables = tables
        self._db = tables.database


def columns(kind: type, *exclude: str) -> tuple[str, ...]:
    """Return the column names of a row class, without those in `exclude`."""
    return tuple(field.name for field in fields(kind) if field.name not in {"files", *exclude})


def update_statement(kind: type, names: Iterable[str]) -> str:
    return f"UPDATE {kind.__name__} SET {', '.join(f'{name} = ?' for name in names)} WHERE id = ?"


def _reader(name: str, hint: Any) -> Convert | None:
    if name in _REFERENCES:
        return lambda value: value or 0
    if hint == tuple[int, ...]:
        return lambda text: tuple(json.loads(text))
    if isinstance(hint, type) and issubclass(hint, IntEnum):
        # A dictionary look-up is ten times faster than calling the enum class.
        return {member.value: member for member in hint}.__getitem__
    return hint if hint is bool or hint is ErrorMask else None
