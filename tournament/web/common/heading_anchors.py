"""Anchors for the headings of a Markdown document, as GitHub generates them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator


def anchors(headings: Iterable[str]) -> Iterator[str]:
    """Yield the anchor that GitHub would generate for each heading of a page, in order."""
    seen: dict[str, int] = {}
    for heading in headings:
        plain = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        repeats = seen[plain] = seen.get(plain, -1) + 1
        yield f"{plain}-{repeats}" if repeats else plain
