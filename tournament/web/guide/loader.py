"""Loading of the guide's pages from `docs/`. Each page is parsed once per process."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from tournament.web.guide.contents import FOLDER, NAMES, PAGES, Reader

if TYPE_CHECKING:
    from tournament.web.guide.document import GuidePage


@cache
def load_page(name: str) -> GuidePage:
    """Return the parsed guide page called `name`. Raise `KeyError` if there is no such page."""
    if name not in NAMES:
        raise KeyError(name)
    from tournament.web.guide.markdown_parser import (
        parse_page,  # only web processes need the parser
    )

    return parse_page((FOLDER / f"{name}.md").read_text(encoding="utf-8"))


@cache
def pages_by_reader() -> dict[Reader, list[tuple[str, GuidePage]]]:
    return {reader: [(name, load_page(name)) for name in names] for reader, names in PAGES.items()}
