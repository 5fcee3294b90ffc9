"""The guard for releasing grades. `selectors.publication_blocker` has what nobody can confirm."""

from __future__ import annotations

from tournament.core.digests import repr_digest
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted, listed

from .comparison.preview import Preview
from .grading_texts import missing_baselines
from .models import Grading


def grade_obstacles(grading: Grading, chosen: Preview, *, is_reviewed: bool) -> list[Obstacle]:
    """Return what stands in the way of releasing the `chosen` grades.

    `is_reviewed` is true if a person has these grades before them. The *Release* page lists the
    changes, so only a script has to confirm those.
    """
    found = [
        Obstacle(f"baseline-{repr_digest(text)[:8]}", text, "Check the marks first.")
        for text in missing_baselines.warnings(grading)
    ]
    if not is_reviewed and (changes := [row for row in chosen.changes if row.old]):
        names = [f"{row.person} ({row.old} to {row.new or 'no grade'})" for row in changes]
        text = f"This changes {counted(len(changes), 'published grade')}: {listed(names)}."
        found.append(Obstacle("changes", text, "Review them on the Release page."))
    return found
