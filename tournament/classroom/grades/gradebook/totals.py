"""The weighted total of one student's grades, and its explanation."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Protocol

from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.team_marks import format_score, rounded
from tournament.core.number_parsing import format_number

FULL_WEIGHT = Decimal(100)


class Marks(Protocol):
    @property
    def value(self) -> Decimal: ...

    @property
    def most(self) -> Decimal: ...


@dataclass(frozen=True, slots=True)
class Part:
    """One weighted scheme's share of a total. `points` is None if there is no grade."""

    scheme: Grading
    weight: Decimal
    grade: Marks | None
    points: Decimal | None


@dataclass(frozen=True, slots=True)
class Total:
    """A student's points in the weighted schemes.

    `parts` has the schemes that count so far, and `pending` those that are not graded yet.
    """

    parts: list[Part]
    pending: list[Part]

    @property
    def value(self) -> Decimal:
        """The sum of the parts that have a grade. Check `missing` before you use it."""
        return sum((part.points for part in self.parts if part.points), Decimal("0.00"))

    @property
    def most(self) -> Decimal:
        return sum((part.weight for part in self.parts), Decimal())

    @property
    def missing(self) -> list[Grading]:
        """The schemes that count so far and in which this student has no grade."""
        return [part.scheme for part in self.parts if part.grade is None]

    def explanation(self) -> str:
        """Return the feedback for an exported total, in which missing grades count as 0."""
        lines = [f"Term total: {format_score(self.value, self.most)}."]
        for part in self.parts:
            outcome = "no grade, counted as 0"
            if part.grade is not None and part.points is not None:
                score = format_score(part.grade.value, part.grade.most)
                outcome = f"{score} adds {format_number(part.points)}"
            lines.append(_sentence(part, outcome))
        lines += [_sentence(part, "not graded yet, left out") for part in self.pending]
        return "\n".join(lines)


def weight_sum(schemes: Iterable[Grading]) -> Decimal:
    return sum((scheme.weight for scheme in schemes if scheme.weight), Decimal())


def total_of(
    grades: Mapping[int, Marks], counted: Iterable[Grading], pending: Iterable[Grading] = ()
) -> Total:
    """Return the total of one student's `grades`, which are keyed by scheme ID.

    Each part is rounded first, so that the numbers in the explanation add up to the total.
    """
    parts = []
    for scheme in counted:
        if weight := scheme.weight:
            grade = grades.get(scheme.pk)
            points = None if grade is None else points_of(grade, weight)
            parts.append(Part(scheme, weight, grade, points))
    return Total(parts, [Part(one, one.weight, None, None) for one in pending if one.weight])


def points_of(grade: Marks, weight: Decimal) -> Decimal:
    """Return the points that a grade adds to the total."""
    # Dividing last keeps a result such as 0.125 exact, so that it is rounded up.
    return rounded(weight * grade.value / grade.most) if grade.most else Decimal("0.00")


def share(grade: Marks) -> Decimal:
    return grade.value / grade.most if grade.most else Decimal()


def _sentence(part: Part, outcome: str) -> str:
    return f"Weighted part ({part.scheme.name}, {format_number(part.weight)}%): {outcome}."
