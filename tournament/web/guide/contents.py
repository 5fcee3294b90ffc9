"""The guide's table of contents: the pages in docs/, grouped by reader."""

from __future__ import annotations

from enum import StrEnum
from functools import cache

from django.conf import settings

FOLDER = settings.PAGES / "docs"


class Reader(StrEnum):
    """The audience of a page. The value is the heading above that audience's pages."""

    STUDENT = "For students"
    INSTRUCTOR = "For instructors"
    OPERATOR = "For operators"
    VOLUNTEER = "For volunteers"
    DEVELOPER = "For developers"


PAGES = {
    Reader.STUDENT: (
        "getting-started",
        "submitting",
        "terminal",
        "rules",
        "api",
        "recipes",
        "troubleshooting",
        "ratings",
        "statistics",
        "faq",
    ),
    Reader.INSTRUCTOR: (
        "course-setup",
        "tournaments",
        "people",
        "final",
        "grading",
        "next-term",
        "instructor-reference",
        "results",
        "learning-platforms",
        "run",
        "rest-api",
    ),
    Reader.OPERATOR: (
        "installation",
        "settings",
        "single-sign-on",
        "machines",
        "maintenance",
        "upgrading",
    ),
    Reader.VOLUNTEER: ("volunteers",),
    Reader.DEVELOPER: ("architecture", "developers", "sandbox", "benchmarks", "pymw"),
}
"""The names of each audience's pages, in reading order."""
NAMES = tuple(name for names in PAGES.values() for name in names)


@cache
def title(name: str) -> str:
    """Return the title of a guide page, which is the first line of its Markdown file."""
    with (FOLDER / f"{name}.md").open(encoding="utf-8") as text:
        return text.readline().removeprefix("# ").strip()
