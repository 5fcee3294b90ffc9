"""The texts of the guide, each read once a process."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from tournament.web.guide.contents import FOLDER, NAMES, PAGES, Reader

if TYPE_CHECKING:
    from tournament.web.guide.document import Text


@cache
def text(name: str) -> Text:
    """One text of the guide; KeyError if it has none of this name."""
    if name not in NAMES:
        raise KeyError(name)
    from tournament.web.guide.markup import read  # workers and masters show no page

    return read((FOLDER / f"{name}.md").read_text(encoding="utf-8"))


@cache
def shelves() -> dict[Reader, list[tuple[str, Text]]]:
    """The whole guide: for whom -> names and texts."""
    return {reader: [(name, text(name)) for name in names] for reader, names in PAGES.items()}
