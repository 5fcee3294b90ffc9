"""Which texts of docs/ the guide has, and for whom."""

from __future__ import annotations

from functools import cache

from django.conf import settings

FOLDER = settings.PAGES / "docs"
FOR_AUTHORS = ("students", "recipes", "api", "agents")
SHELVES = {
    "Write an agent": (*FOR_AUTHORS, "ratings"),
    "Run tournaments": ("instructors", "term", "operators", "machines", "volunteers"),
    "Look behind it": ("pymw", "sandbox", "figures", "developers"),
}
"""For whom -> the names of their texts, the one to begin with first."""
NAMES = tuple(name for names in SHELVES.values() for name in names)


@cache
def title(name: str) -> str:
    """What a text calls itself, in its first line."""
    with (FOLDER / f"{name}.md").open(encoding="utf-8") as text:
        return text.readline().removeprefix("# ").strip()
