"""Saving the relative weights with which gradings count towards the term's total."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from decimal import Decimal

from django.db import transaction
from django.utils.text import Truncator

from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.text import rounded
from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.audit import MAX_MESSAGE_LENGTH

from .totals import share_of, weight_sum

MAX_WEIGHT = Decimal("999.99")
_EQUAL = Decimal(1)


def default_weight(course: Course | int) -> Decimal | None:
    """Return the weight of a new grading: 1 while all gradings have weight 1.

    Otherwise staff have chosen the weights, so only they can choose this one.
    """
    weights = Grading.objects.filter(course=course).values_list("weight", flat=True)
    return _EQUAL if all(weight == _EQUAL for weight in weights) else None


def unanswered(gradings: Sequence[Grading]) -> list[Grading]:
    """Return the gradings whose weight staff have yet to choose, unless the course has no total."""
    return [one for one in gradings if one.weight is None] if weight_sum(gradings) else []


def digest(gradings: Iterable[Grading]) -> str:
    """Return a hash of the gradings' IDs and weights, used to detect a concurrent change."""
    weights = sorted((one.pk, weight_text(one)) for one in gradings)
    return repr_digest(weights)


def weight_text(grading: Grading) -> str:
    return "" if grading.weight is None else format_number(grading.weight)


@transaction.atomic
def save(*, course: Course, weights: Mapping[int, Decimal | None], seen: str, actor: User) -> None:
    """Replace all of a course's weights. A weight of 0 leaves a grading out of the total.

    Clearing a weight sets it to 0, but a grading that never had one still needs an answer.

    `weights` is keyed by grading ID, and `seen` is the `digest` of the gradings that the user saw.
    Raises Refusal if they have changed, a weight is out of range, or the course is archived.
    """
    lock(course)
    gradings = list(course.gradings.all())
    if digest(gradings) != seen:
        raise Refusal(
            "Someone else changed the weights or the columns after you opened this page."
            " Nothing was saved. Compare your weights with the saved ones, then save again."
        )
    if not weights.keys() <= {one.pk for one in gradings}:
        raise Refusal("One of these columns is not in this course. Nothing was saved.")
    for grading in gradings:
        if (weight := weights.get(grading.pk)) is not None or grading.weight:
            grading.weight = weight or Decimal()
        if weight and not (0 < weight <= MAX_WEIGHT and weight == rounded(weight)):
            raise Refusal(
                f"The weight of “{grading}” must be from 0 to {MAX_WEIGHT}, with at most two"
                " decimal places. Nothing was saved."
            )
    if digest(gradings) == seen:
        return
    Grading.objects.bulk_update(gradings, ["weight"])
    shares = ((one, share_of(one, gradings)) for one in gradings)
    listed = ", ".join(
        f"“{one}” {format_number(part)}%" for one, part in shares if part is not None
    )
    sentence = f"Set the grade weights: {listed}." if listed else "Removed all grade weights."
    course.events.create(actor=actor, sentence=Truncator(sentence).chars(MAX_MESSAGE_LENGTH))
