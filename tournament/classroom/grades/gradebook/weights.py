"""Saving the weights with which grading schemes count towards the term's total."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from decimal import Decimal

from django.db import transaction
from django.utils.text import Truncator

from tournament.classroom.grades.models import Grading
from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.audit import MAX_MESSAGE_LENGTH

from .totals import FULL_WEIGHT, weight_sum


def digest(schemes: Iterable[Grading]) -> str:
    """Return a hash of the schemes' IDs and weights, used to detect a concurrent change."""
    weights = sorted((one.pk, format_number(one.weight or Decimal())) for one in schemes)
    return hashlib.sha256(repr(weights).encode()).hexdigest()


@transaction.atomic
def save(*, course: Course, weights: Mapping[int, Decimal | None], seen: str, actor: User) -> None:
    """Replace all of a course's weights. A scheme with no weight, or 0, is left out of the total.

    `weights` is keyed by scheme ID, and `seen` is the `digest` of the schemes that the user saw.
    Raises Refusal if they have changed since, if the weights add up to neither 100 nor 0, or if the
    course is archived.
    """
    lock(course)
    schemes = list(course.gradings.all())
    if digest(schemes) != seen:
        raise Refusal(
            "Someone else changed the weights or the grading schemes after you opened this page."
            " Nothing was saved. Compare your weights with the saved ones, then save again."
        )
    for scheme in schemes:
        scheme.weight = weights.get(scheme.pk) or None
    if (total := weight_sum(schemes)) not in (0, FULL_WEIGHT):
        advice = "Add" if total < FULL_WEIGHT else "Remove"
        raise Refusal(
            f"The weights add up to {format_number(total)}%, but must add up to 100%. Nothing was"
            f" saved. {advice} {format_number(abs(FULL_WEIGHT - total))}% and save again."
        )
    if digest(schemes) == seen:
        return
    Grading.objects.bulk_update(schemes, ["weight"])
    listed = ", ".join(f"“{one}” {format_number(one.weight)}%" for one in schemes if one.weight)
    sentence = f"Set the grade weights: {listed}." if listed else "Removed all grade weights."
    course.events.create(actor=actor, sentence=Truncator(sentence).chars(MAX_MESSAGE_LENGTH))
