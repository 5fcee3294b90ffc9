"""Finding a course's tournaments and teams by what a user types: a slug, a name or a URL."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any
from unicodedata import normalize

from pacman_engine.client.connection import Connection
from pacman_engine.client.errors import ClientError
from pacman_engine.client.site_urls import is_same_site, parse_url

_MAX_LISTED = 10


def matching(
    items: Sequence[dict[str, Any]], wanted: str, collection: str, site_url: str
) -> dict[str, Any] | None:
    """Return the only item with the slug, name or URL `wanted`, or None.

    `collection` is the path segment before the slug in an item's URL, such as "teams".
    """
    if "://" in wanted and is_same_site(wanted, site_url):
        found = re.search(f"/{collection}/([^/]+)", parse_url(wanted).path)
        wanted = found[1] if found else wanted
    for key in ("slug", "name"):
        matches = [item for item in items if _folded(item[key]) == _folded(wanted)]
        if len(matches) == 1:
            return matches[0]
    return None


def _folded(text: str) -> str:
    return normalize("NFKC", " ".join(text.split())).casefold()


def find_in_course(connection: Connection, course: str, noun: str, wanted: str) -> dict[str, Any]:
    """Return a course's "tournament" or "team". Raise ClientError with the choices if unknown."""
    items = connection.items(f"/courses/{course}/{noun}s")
    if found := matching(items, wanted, f"{noun}s", connection.site_url):
        return found
    if noun == "team":  # baselines are listed only on the leaderboard
        rated = [row["team"] for row in connection.items(f"/courses/{course}/ratings")]
        if found := matching(rated, wanted, "teams", connection.site_url):
            return found
    slugs = [item["slug"] for item in items]
    listed = ", ".join(slugs[:_MAX_LISTED]) + (", ..." if len(slugs) > _MAX_LISTED else ".")
    advice = f"Choose one of: {listed}" if slugs else f"It has no {noun}s to show yet."
    raise ClientError(f"The course {course} has no {noun} {wanted!r}. {advice}", f"unknown-{noun}")
