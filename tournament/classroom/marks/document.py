"""A scheme's parts as plain data, for course files, the REST API and the database.

The three differ only in how they refer to a baseline: by its name, its slug or its ID.
"""

from __future__ import annotations

import difflib
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from decimal import Decimal
from enum import StrEnum
from typing import Any, TypeVar

from tournament.core.exact_numbers import exact, to_plain
from tournament.core.number_parsing import parse_number

from .scheme import (
    LAST,
    SHARES,
    WITH_TABLE,
    Against,
    Condition,
    Measure,
    Part,
    Row,
    best_baseline,
    in_proportion,
    table,
)

Document = dict[str, Any]
FindBaseline = Callable[[Any], int]
"""Returns a baseline's ID, or raises DocumentError."""
Choice = TypeVar("Choice", bound=StrEnum)

_TABLES = ("steps", "lines")
_SHARE_KEYS = (*_TABLES, "against", "baseline", "win", "draw")
_KEYS = {
    Measure.BASELINES: ("steps",),
    Measure.MATCHES: _SHARE_KEYS,
    Measure.OPPONENTS: (*_SHARE_KEYS, "win_rate"),
    Measure.POINTS: _TABLES,
    Measure.RANK: _TABLES,
    Measure.PARTICIPATION: ("marks",),
    Measure.BASELINES_BEATEN: ("marks", "baselines"),
}


class DocumentError(Exception):
    """`str()` is a message for the instructor."""


def read_parts(documents: Any, find: FindBaseline) -> tuple[Part, ...]:
    """Parse the parts, checking only their structure. `scheme_problems` checks the values."""
    if not isinstance(documents, list):
        raise DocumentError("parts must be a list. Start each part with the line [[marks.parts]].")
    parts = []
    for number, document in enumerate(documents, 1):
        try:
            parts.append(_read_part(document, find))
        except DocumentError as error:
            raise DocumentError(f"Part {number}: {error}") from error
    return tuple(parts)


def write_parts(parts: Iterable[Part], refer: Callable[[int], Any]) -> list[Document]:
    return [_write_part(part, refer) for part in parts]


def read_keys(document: Any, known: Collection[str], needed: Collection[str] = ()) -> Document:
    """Validate the keys of the mapping `document`, and return it with underscores for hyphens."""
    if not isinstance(document, Mapping):
        raise DocumentError(f"Give a table with the keys {', '.join(map(hyphenated, known))}.")
    found = {key.replace("-", "_"): value for key, value in document.items()}
    if len(found) < len(document):
        raise DocumentError("A key is given twice, with a hyphen and with an underscore.")
    for key in sorted(found.keys() - set(known)):
        similar = difflib.get_close_matches(key, known, 1)
        advice = f" Did you mean {hyphenated(similar[0])}?" if similar else ""
        raise DocumentError(f"The key {hyphenated(key)} does not belong here.{advice}")
    for key in sorted(set(needed) - found.keys()):
        raise DocumentError(f"The key {hyphenated(key)} is missing.")
    return found


def read_number(value: Any, name: str) -> Decimal:
    """Parse a number with at most two decimals. Text such as "57,14" or "25%" is accepted too."""
    number = None
    if isinstance(value, int | float | str) and not isinstance(value, bool):
        number = parse_number(str(value).strip().removesuffix("%"))
    if number is None or (Decimal(100) * number) % 1:
        raise DocumentError(f"{name} must be 0 or more, with at most two decimals.")
    return number


def read_switch(value: Any, name: str) -> bool:
    if not isinstance(value, bool):
        raise DocumentError(f"{name} must be true or false.")
    return value


def write_number(number: Decimal) -> int | float:
    return to_plain(exact(number))


def hyphenated(key: str) -> str:
    return key.replace("_", "-")


def _read_part(document: Any, find: FindBaseline) -> Part:
    given = document.get("measure") if isinstance(document, Mapping) else None
    measure = _choice(Measure, given, "measure")
    needed = _KEYS[measure] if measure not in WITH_TABLE else _KEYS[measure][len(_SHARE_KEYS) :]
    values = read_keys(document, (*_KEYS[measure], "measure", "condition", "extra_credit"), needed)
    part = _read_measure(measure, values, find)
    if "condition" in values:
        keys = ("baseline", "win_rate")
        condition = read_keys(values["condition"], keys, keys)
        rate = read_number(condition["win_rate"], "The condition's win-rate")
        part = replace(part, condition=Condition(find(condition["baseline"]), rate))
    is_extra_credit = read_switch(values.get("extra_credit", False), "extra-credit")
    return replace(part, is_extra_credit=is_extra_credit)


def _read_measure(measure: Measure, values: Document, find: FindBaseline) -> Part:
    if measure is Measure.BASELINES:
        pairs = [(find(name), worth) for name, worth in _read_pairs(values["steps"])]
        if len(dict(pairs)) < len(pairs):
            raise DocumentError("A baseline is listed twice.")
        return best_baseline({team: worth for team, worth in pairs if worth})
    if measure not in WITH_TABLE:
        if not isinstance(names := values.get("baselines", []), list):
            raise DocumentError("baselines must be a list.")
        part = in_proportion(measure, read_number(values["marks"], "marks"))
        return replace(part, baselines=tuple(map(find, names)))
    if len(joins := values.keys() & _TABLES) != 1:
        raise DocumentError("Give the table as either steps or lines.")
    rows = (Row(_read_threshold(at), worth) for at, worth in _read_pairs(values[min(joins)]))
    part = Part(measure, table(measure, rows), has_lines="lines" in joins)
    if measure not in SHARES:
        return part
    if len(values.keys() & {"against", "baseline"}) != 1:
        raise DocumentError("Give the opponents as either against or baseline.")
    keys = values.keys() & {"win", "draw", "win_rate"}
    numbers: Document = {key: read_number(values[key], hyphenated(key)) for key in keys}
    if len(keys & {"win", "draw"}) == 1:
        raise DocumentError("Give the points for both a win and a draw.")
    if "baseline" in values:
        return replace(part, baselines=(find(values["baseline"]),), **numbers)
    return replace(part, against=_choice(Against, values["against"], "against"), **numbers)


def _read_pairs(rows: Any) -> list[tuple[Any, Decimal]]:
    if not (isinstance(rows, list) and all(isinstance(r, list) and len(r) == 2 for r in rows)):
        raise DocumentError("A table is a list of [threshold, marks], such as [[50, 1], [75, 2]].")
    return [(at, read_number(worth, "Marks")) for at, worth in rows]


def _read_threshold(value: Any) -> Decimal:
    return LAST if str(value).strip().lower() == "last" else read_number(value, "A threshold")


def _choice(choices: type[Choice], value: Any, name: str) -> Choice:
    try:
        return choices(hyphenated(str(value).strip().lower()))
    except ValueError:
        offered = ", ".join(one for one in choices if one is not Measure.BASELINES_BEATEN)
        raise DocumentError(f"{name} must be one of {offered}.") from None


def _write_part(part: Part, refer: Callable[[int], Any]) -> Document:
    document: Document = {"measure": part.measure.value}
    if part.measure in SHARES:
        if part.baselines:
            document["baseline"] = refer(part.baselines[0])
        else:
            document["against"] = part.against.value
        document |= {"win": write_number(part.win), "draw": write_number(part.draw)}
    if part.measure is Measure.OPPONENTS:
        document["win_rate"] = write_number(part.win_rate)
    if part.measure in WITH_TABLE:
        document["lines" if part.has_lines else "steps"] = [
            ["last" if at == LAST else write_number(at), write_number(worth)]
            for at, worth in part.rows
        ]
    elif part.measure is Measure.BASELINES:
        steps = part.baseline_marks.items()
        document["steps"] = [[refer(team), write_number(worth)] for team, worth in steps]
    else:
        document["marks"] = write_number(part.most)
    if part.measure is Measure.BASELINES_BEATEN:
        document["baselines"] = list(map(refer, part.baselines))
    if condition := part.condition:
        rate = write_number(condition.win_rate)
        document["condition"] = {"baseline": refer(condition.baseline), "win_rate": rate}
    return document | ({"extra_credit": True} if part.is_extra_credit else {})
