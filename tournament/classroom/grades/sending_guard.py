"""The guard for grades that leave the site: in a download, the API's totals or a transfer."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from fractions import Fraction

from tournament.core.digests import repr_digest
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted, listed

from . import selectors
from .gradebook.table import Gradebook
from .models import Grading

OVERLAP = "overlap"
SET_UP = "set-up-"
"""The prefix of the keys of obstacles that staff remove in the platform's own settings."""
_EXCLUDE = "Delete that in the platform, or exclude it from the total there."


def sending_obstacles(
    book: Gradebook,
    grading: Grading | None = None,
    *,
    is_for_staff: bool = False,
    maxima: Sequence[Mapping[int, Decimal]] = (),
    overlaps: Sequence[str] = (),
    foreign: Sequence[str] = (),
    overwritten: Sequence[str] = (),
) -> list[Obstacle]:
    """Return what stands in the way of sending `book`'s totals, or its grades in one `grading`.

    `book` has the very grades to send, as `Gradebook.current` or `released` returns them. Students
    will see them, unless `is_for_staff`.

    The other arguments describe the platform. `maxima` has, for each section, the maximum of each
    grading's column there. `overlaps` names its columns with the same marks, and `foreign` those in
    which students have other grades from this site. `overwritten` lists what a file replaces.
    """
    found = [] if grading else list(map(_unweighted, book.unweighted))
    if not is_for_staff:
        found += _unreleased(book, [grading] if grading else book.counted)
    if overlaps:
        cause = f"The course total would be wrong, because it also counts {listed(overlaps)}."
        found.append(Obstacle(OVERLAP, cause, _EXCLUDE))
    elif grading and book.weight_sum:
        found += _other_shares(book.gradings, maxima)
    if foreign:
        cause = f"The platform's total also counts the students' grades in {listed(foreign)}."
        found.append(Obstacle(SET_UP + repr_digest(foreign)[:8], cause, _EXCLUDE))
    if overwritten:
        cause = f"{counted(len(overwritten), 'existing grade')} will be overwritten:"
        key = f"overwrites-{repr_digest(overwritten)[:8]}"
        found.append(Obstacle(key, f"{cause} {listed(overwritten, 5)}.", "Check the table below."))
    return found


def _unweighted(grading: Grading) -> Obstacle:
    return Obstacle(
        f"weight-{grading.pk}",
        f"“{grading}” has grades but no weight, so the total leaves it out.",
        "Give it a weight in the gradebook, or 0 if it does not count.",
    )


def _unreleased(book: Gradebook, gradings: Sequence[Grading]) -> Iterator[Obstacle]:
    hidden = selectors.hidden(gradings[0].course_id) if gradings else ()
    unseen = {
        pk
        for person, own in book.cells.items()
        for pk, cell in own.items()
        if not cell.is_published or (pk, person) in hidden
    }
    for one in gradings:
        if one.pk in unseen:
            yield Obstacle(
                f"unreleased-{one.pk}",
                f"“{one}” has grades that students have not seen. They may still change, or reveal"
                " hidden results.",
                "Release them first, or export only the released grades.",
            )


def _other_shares(
    gradings: Sequence[Grading], maxima: Sequence[Mapping[int, Decimal]]
) -> Iterator[Obstacle]:
    """Report if a platform that adds up points would give the columns other shares than ours.

    A weighted column that is not there yet is expected to follow, with its own maximum.
    """
    differing = set()
    for section in maxima:
        points = {one.pk: one.most for one in gradings if one.weight} | dict(section)
        worth = tuple(
            (one.pk, Fraction(one.weight or 0) / Fraction(points[one.pk]))
            for one in gradings
            if points.get(one.pk)
        )
        if len({per_point for _, per_point in worth}) > 1:
            differing.add(worth)
    if differing:
        yield Obstacle(
            SET_UP + repr_digest(sorted(differing))[:8],
            "By default, the platform adds up the columns' points and ignores your weights, so its"
            " total would differ from the total here.",
            "Send only the total, or set the same weights in the platform.",
        )
