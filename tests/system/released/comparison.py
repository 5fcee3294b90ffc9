"""Helpers that compare the current code's output with the output that an earlier
release recorded.
"""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from django.apps import apps

HOST = {"host": "127.0.0.1:8000"}
"""The header that names the site on which every release's data was made."""
_RENAMES = json.loads(Path(__file__).with_name("released_renames.json").read_text("utf-8"))
"""Today's name of each recorded field that has changed, or None if a migration has converted it."""


def difference(where: str, new: object, old: object) -> Iterator[str]:
    """Yield a message for each value in `old` that is missing or different in `new`.

    Dicts in `new` may have additional keys.
    """
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from difference(f"{where} {key}", new.get(key), value)
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for number, (new_item, old_item) in enumerate(zip(new, old, strict=True)):
            yield from difference(f"{where}[{number}]", new_item, old_item)
    elif new != old:
        yield f"{where}: {str(new)[:300]} instead of {str(old)[:300]}"


def csv_difference(where: str, new: bytes, old: bytes) -> Iterator[str]:
    """Yield the differences between two CSV files. The new file may have extra columns
    at the end.
    """
    after, before = (list(csv.reader(io.StringIO(one.decode(), newline=""))) for one in (new, old))
    yield from difference(where, [row[: len(before[0])] for row in after], before)


def stored_rows(
    label: str,
    fields: Sequence[str],
    where: dict[str, Any] | None = None,
    order: Sequence[str] | None = None,
) -> list[list[Any]]:
    """Return rows of a model as the JSON values that `expected.json` uses."""
    rows = apps.get_model(label)._base_manager.filter(**where or {}).order_by(*order or ["pk"])
    return json.loads(json.dumps(list(rows.values_list(*fields)), default=str))


def row_differences(label: str, recorded: dict[str, Any]) -> Iterator[str]:
    """Compare a model's rows with the `recorded` ones. A converted field has its own test."""
    names = (_RENAMES.get(f"{label}.{field}", field) for field in recorded["fields"])
    kept = {at: name for at, name in enumerate(names) if name}
    rows = [[row[at] for at in kept] for row in recorded["rows"]]
    yield from difference(f"values of {label}", stored_rows(label, list(kept.values())), rows)


def applies_today(expectation: dict[str, Any]) -> bool:
    """Return True if the current time is within the expectation's optional `from` and `until`
    dates.
    """
    now = datetime.now(UTC).isoformat()
    return expectation.get("from", now) <= now <= expectation.get("until", now)
