"""The one comparison by which a column's released grades count as out of date.

It compares the released grades with those that a release would store. Nothing records what has
happened in between, so a change that is undone leaves nothing to release.
"""

from __future__ import annotations

from collections.abc import Sequence

from tournament.domain.agents.models import Membership

from . import overrides, stored_grades
from .models import Grade, Grading
from .preview import Change, compare


def rows(
    grading: Grading, grades: Sequence[Grade] | None = None, *, with_users: bool = False
) -> list[Change]:
    """Compare the released grades with `grades`, which default to the stored calculation."""
    stored = stored_grades.load(grading, with_results=grades is None, with_users=with_users)
    return compare(
        grading,
        stored.published,
        stored.results if grades is None else grades,
        overrides.of_scheme(grading),
        stored.people,
        stored.teams,
        dict(Membership.objects.filter(course=grading.course_id).values_list("user", "team")),
    )


def update_status(grading: Grading) -> None:
    """Store the comparison's outcome, for pages that list many columns.

    Call it with the course locked, after changing a column's calculated grades or overrides.
    """
    if current := Grading.objects.filter(pk=grading.pk).exclude(published_at=None).first():
        grading.has_unpublished_changes = differs = any(row.differs for row in rows(current))
        if differs != current.has_unpublished_changes:
            Grading.objects.filter(pk=grading.pk).update(has_unpublished_changes=differs)
