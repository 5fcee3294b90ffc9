"""The boxes ticked on the *Release* page: teams to release, and grades that may be lowered.

The buttons that change the page post the whole form, so that the boxes stay ticked.
"""

from __future__ import annotations

from dataclasses import dataclass

from django.http import QueryDict

from tournament.classroom.grades.comparison.preview import Preview
from tournament.classroom.grades.selectors import Group
from tournament.classroom.grades.services import ALL

_OUTDATED = (
    "The grades have changed, so this is the first page again, and no grade is ticked to be"
    " lowered."
)


def is_browsing(posted: QueryDict) -> bool:
    """Return True if the user only turned the page or changed which boxes are ticked."""
    return any(name in posted for name in ("page", "select", "preview"))


def posted_keys(posted: QueryDict, name: str) -> list[str]:
    """Return the space-separated keys in the field `name`. Joining keys keeps large forms small."""
    return [key for value in posted.getlist(name) for key in value.split()]


@dataclass(frozen=True)
class Selection:
    """The ticked boxes: teams to release (`only`), and students whose grade may fall (`lower`)."""

    only: set[str]
    lower: set[str]
    lowers_all: bool
    page: str | None
    warning: str

    @classmethod
    def of(
        cls, preview: Preview, groups: list[Group], query: QueryDict, posted: QueryDict
    ) -> Selection:
        select = posted.get("select") or query.get("select")
        if select == "none":
            only = set()
        elif "only" in posted and not select:
            only = {one.key for one in groups}.intersection(posted_keys(posted, "only"))
        elif select:
            only = {one.key for one in groups if not one.is_blocked}
        else:
            only = {one.key for one in groups if one.is_suggested}
        lower = set(posted_keys(posted, "lower"))
        if posted and posted.get("seen") != preview.digest:
            # The grades may differ from those that the user has read and chosen to lower.
            return cls(only, set(), False, None, _OUTDATED if lower or is_browsing(posted) else "")
        students = {row.key for row in preview.kept if row.keys & lower}
        return cls(only, students, ALL in lower, posted.get("page") or query.get("page"), "")
