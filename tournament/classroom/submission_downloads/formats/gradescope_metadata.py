"""Reading the submitters from Gradescope's `submission_metadata.yml`, which Ruby wrote.

The file is read as a stream of parser events, so no tag is evaluated and no alias is expanded.
Every value stays text, which preserves a student ID's leading zeros. Autograder output and
histories can take many megabytes, and are not kept.
"""

from __future__ import annotations

import base64
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

import yaml

from tournament.classroom.submission_downloads.contents import Person
from tournament.classroom.submission_downloads.timestamps import parse_time
from tournament.classroom.submission_downloads.tree import Entry

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_KEPT_KEYS = frozenset({"submitters", "created_at", "name", "sid", "email"})
_MAX_BYTES = 200_000_000
_MAX_DEPTH = 50
_MAX_ITEMS = 50  # per list
_MAX_TEXT = 300
_MAX_RECORDS = 10_000


@dataclass(frozen=True)
class Record:
    people: tuple[Person, ...] = ()
    created_at: datetime | None = None


def read_metadata(file: Entry) -> dict[str, Record]:
    """Return the records by folder name. For a damaged file, return those before the damage."""
    records: dict[str, Record] = {}
    if file.fault or file.open is None or file.size > _MAX_BYTES:
        return records
    # Both the decompressor and the parser can fail. The caller warns about missing records.
    with suppress(Exception), file.open() as stream:
        for name, value in _Reader(yaml.parse(stream, Loader=_LOADER)).top_level():
            if isinstance(value, dict) and len(records) < _MAX_RECORDS:
                records[name] = _record(value)
    return records


def _record(fields: dict[str, object]) -> Record:
    submitters = fields.get("submitters")
    people = (
        Person(_text(one.get("name")), _text(one.get("email")), student_id=_text(one.get("sid")))
        for one in (submitters if isinstance(submitters, list) else ())
        if isinstance(one, dict)
    )
    known = tuple(person for person in people if person != Person())
    return Record(known, parse_time(_text(fields.get("created_at"))))


def _text(value: object) -> str:
    return value if isinstance(value, str) else ""


class _Reader:
    def __init__(self, events: Iterator[yaml.Event]) -> None:
        self._events = events
        self._anchors: dict[str | None, object] = {}

    def top_level(self) -> Iterator[tuple[str, object]]:
        if any(isinstance(event, yaml.MappingStartEvent) for event in self._events):
            yield from self._pairs(0)

    def _items(self, depth: int) -> Iterator[object]:
        if depth > _MAX_DEPTH:
            raise yaml.YAMLError("The nesting is too deep.")
        for event in self._events:
            if isinstance(event, yaml.CollectionEndEvent):
                return
            if isinstance(event, yaml.AliasEvent):
                yield self._anchors.get(event.anchor)
            elif isinstance(event, yaml.NodeEvent):
                value = self._value(event, depth)
                if len(self._anchors) < _MAX_RECORDS * _MAX_ITEMS:
                    self._anchors[event.anchor] = value
                yield value

    def _pairs(self, depth: int) -> Iterator[tuple[str, object]]:
        items = self._items(depth)
        for key in items:
            yield _text(key).removeprefix(":"), next(items, None)

    def _value(self, event: yaml.NodeEvent, depth: int) -> object:
        if isinstance(event, yaml.MappingStartEvent):
            return {key: value for key, value in self._pairs(depth + 1) if key in _KEPT_KEYS}
        if not isinstance(event, yaml.ScalarEvent):
            return [item for at, item in enumerate(self._items(depth + 1)) if at < _MAX_ITEMS]
        text = event.value
        if (event.tag or "").endswith("binary"):
            text = base64.b64decode(text).decode("utf-8", "replace")
        return "" if not event.style and text in ("~", "null") else text[:_MAX_TEXT].strip()
