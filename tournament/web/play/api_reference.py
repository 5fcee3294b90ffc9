"""Parser for the tables of the API reference, `docs/api.md`.

The first cell of a row lists names. `Class.name` is a member of a class, and `module.name` is a
top-level name. A name without a qualifier takes the qualifier of the previous name in its cell. If
there is none, a heading such as "Grid: food and walls" provides it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from tournament.web.common.heading_anchors import anchors

_HOOK_COLUMN = "When it is called"
_HEADING = re.compile(r"^#{2,} (.+)$", re.MULTILINE)
_TABLE = re.compile(r"(?:^\|.*\n)+", re.MULTILINE)
_NAME = re.compile(r"`(?:(\w+)\.)?(\w+)(?:\((.*?)\))?`")
_LINK = re.compile(r"\[([^][]+)\]\([^()]+\)")


@dataclass(frozen=True)
class DocumentedName:
    """A name in a table of the API reference, with the text of its row."""

    qualifier: str
    name: str
    parameters: tuple[str, ...]
    """The parameters that are written after the name, if any."""
    paragraphs: tuple[str, ...]
    """The description as plain text, with code in backticks."""
    example: str
    anchor: str
    is_hook: bool
    """True for a function or method that students write and the game calls."""


def documented_names(markdown: str) -> Iterator[DocumentedName]:
    """Yield every name in the first column of the reference's tables."""
    _, *parts = _HEADING.split(markdown)
    titles, bodies = parts[::2], parts[1::2]
    for title, anchor, body in zip(titles, anchors(titles), bodies, strict=True):
        subject = title.partition(":")[0] if ":" in title else ""
        for table in _TABLE.findall(body):
            (_, *columns), _, *rows = (_cells(line) for line in table.splitlines())
            for names, *cells in rows:
                yield from _row(names, dict(zip(columns, cells, strict=True)), subject, anchor)


def _cells(line: str) -> list[str]:
    return [cell.strip() for cell in _LINK.sub(r"\1", line).split("|")[1:-1]]


def _row(
    names: str, cells: dict[str, str], qualifier: str, anchor: str
) -> Iterator[DocumentedName]:
    example = cells.pop("Example", "").strip("`")
    paragraphs = tuple(
        text if column == "Description" else f"{column}: {text}" for column, text in cells.items()
    )
    for written, name, parameters in _NAME.findall(names):
        qualifier = written or qualifier
        yield DocumentedName(
            qualifier=qualifier,
            name=name,
            parameters=tuple(parameters.split(", ")) if parameters else (),
            paragraphs=paragraphs,
            example=example,
            anchor=anchor,
            is_hook=_HOOK_COLUMN in cells,
        )
