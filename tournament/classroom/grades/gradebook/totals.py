"""The weighted total of one student's grades, and its explanation.

Weights are relative. A grading's share of the total is its weight divided by the sum of the weights
of all gradings from which the student is not excused.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Protocol

from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.text import format_score, rounded
from tournament.core.number_parsing import format_number

PERCENT = Decimal(100)
_ZERO, _HUNDREDTH = Decimal("0.00"), Decimal("0.01")
_NOISE = Decimal("1e-18")  # far above the error of a division, and far below any real difference


class Marks(Protocol):
    @property
    def value(self) -> Decimal: ...

    @property
    def most(self) -> Decimal: ...


class ExcusableMarks(Marks, Protocol):
    @property
    def is_excused(self) -> bool: ...

    @property
    def is_provisional(self) -> bool: ...


@dataclass(frozen=True, slots=True)
class Part:
    """One grading's part of a total. `share` is in percent. `points` is None without a grade."""

    grading: Grading
    share: Decimal
    grade: ExcusableMarks | None
    points: Decimal | None


@dataclass(frozen=True, slots=True)
class Total:
    """A student's points in the weighted gradings, out of `most`.

    `parts` has the gradings that count so far, and `pending` those that are not graded yet. If
    `parts` is empty, nothing counts for this student, and `value` is not a grade.
    """

    parts: list[Part]
    pending: list[Part]
    excused: list[Grading]
    most: Decimal

    @property
    def value(self) -> Decimal:
        """The sum of the parts that have a grade. Check `is_complete` before you use it."""
        return sum((part.points for part in self.parts if part.points), _ZERO)

    @property
    def missing(self) -> list[Grading]:
        """The gradings in `parts` in which this student has no grade."""
        return [part.grading for part in self.parts if part.grade is None]

    @property
    def is_complete(self) -> bool:
        return bool(self.parts) and not self.missing

    @property
    def provisional(self) -> list[Grading]:
        return [part.grading for part in self.parts if part.grade and part.grade.is_provisional]

    def explanation(self) -> str:
        """Return the feedback for an exported total, in which missing grades count as 0."""
        lines = [f"Term total: {format_score(self.value, self.most)}."]
        for part in self.parts:
            outcome = "no grade, counted as 0"
            if part.grade is not None and part.points is not None:
                score = format_score(part.grade.value, part.grade.most)
                outcome = f"{score} adds {format_number(part.points)}"
                outcome += " (provisional)" * part.grade.is_provisional
            lines.append(_sentence(part, outcome))
        lines += [_sentence(part, "not graded yet, left out") for part in self.pending]
        lines += [f"Excused ({one.name}): the other parts count for more." for one in self.excused]
        return "\n".join(lines)


class Weighting:
    """Each grading's share of the total. Students with the same excusals can use one instance."""

    def __init__(self, counted: Sequence[Grading], whole: Decimal) -> None:
        self.whole = whole
        self.weights = {one.pk: one.weight for one in counted if one.weight}
        self.most = percent_of(weight_sum(counted), whole)
        self._has_exact_shares = all(
            percent_of(weight, whole) * whole == PERCENT * weight
            for weight in self.weights.values()
        )

    def value(self, grades: Mapping[int, Marks]) -> Decimal:
        """Return the weighted total of `grades`. This is faster than summing `points`."""
        return self._sum(self._exact_points(grades).values())

    def points(self, grades: Mapping[int, Marks]) -> dict[int, Decimal]:
        """Return each grade's contribution, rounded to hundredths so that they sum to the total."""
        exact = self._exact_points(grades)
        points = {pk: rounded(one) for pk, one in exact.items()}
        gap = self._sum(exact.values()) - sum(points.values())
        step = _HUNDREDTH.copy_sign(gap)
        closest = sorted(exact, key=lambda pk: (points[pk] - exact[pk]) * step)
        for pk in closest[: int(gap / step)]:
            points[pk] += step
        return points

    def _exact_points(self, grades: Mapping[int, Marks]) -> dict[int, Decimal]:
        # Dividing last keeps a result such as 0.125 exact, so that it is rounded up.
        return {
            pk: PERCENT * weight * grade.value / (grade.most * self.whole) if grade.most else _ZERO
            for pk, weight in self.weights.items()
            if (grade := grades.get(pk)) is not None
        }

    def _sum(self, exact: Iterable[Decimal]) -> Decimal:
        """Add up the parts after rounding each of them, as a student would.

        If the shares are inexact, as thirds are, only the sum is rounded, to avoid 99.99.
        """
        if self._has_exact_shares:
            return sum(map(rounded, exact), _ZERO)
        return rounded(sum(exact, _ZERO).quantize(_NOISE))


def weight_sum(gradings: Iterable[Grading]) -> Decimal:
    return sum((grading.weight for grading in gradings if grading.weight), Decimal())


def percent_of(weight: Decimal, whole: Decimal) -> Decimal:
    return rounded(PERCENT * weight / whole) if whole else _ZERO


def share_of(grading: Grading, gradings: Iterable[Grading]) -> Decimal | None:
    """Return a grading's share of the total in percent, or None if it is not in the total.

    `gradings` are all gradings of the course, including `grading`.
    """
    return percent_of(grading.weight, weight_sum(gradings)) if grading.weight else None


def total_of(
    grades: Mapping[int, ExcusableMarks],
    gradings: Sequence[Grading],
    counted: Sequence[Grading],
    pending: Sequence[Grading] = (),
) -> Total:
    """Return the total of one student's `grades`, which are keyed by grading ID.

    Of the course's `gradings`, `counted` are already graded and `pending` are not.
    """
    excused = [one for one in gradings if one.weight and is_excused(grades, one)]
    whole = weight_sum(gradings) - weight_sum(excused)
    weighting = Weighting([one for one in counted if one not in excused], whole)
    points = weighting.points(grades)
    parts = [
        Part(one, percent_of(one.weight, whole), grades.get(one.pk), points.get(one.pk))
        for one in counted
        if one.weight and one not in excused
    ]
    later = [
        Part(one, percent_of(one.weight, whole), None, None)
        for one in pending
        if one.weight and one not in excused
    ]
    return Total(parts, later, excused, weighting.most)


def is_excused(grades: Mapping[int, ExcusableMarks], grading: Grading) -> bool:
    return grading.pk in grades and grades[grading.pk].is_excused


def fraction(grade: Marks) -> Decimal:
    return grade.value / grade.most if grade.most else Decimal()


def _sentence(part: Part, outcome: str) -> str:
    return f"Weighted part ({part.grading.name}, {format_number(part.share)}%): {outcome}."
