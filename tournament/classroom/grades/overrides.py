"""Loading staff's manual changes to grades from the database, as `rules.Overrides`."""

from __future__ import annotations

from collections import defaultdict

from django.db.models import F, Q, QuerySet

from .hundredths import from_hundredths, hundredths
from .models import Grading, Override
from .rules import Overrides, Rule

EXCUSED = "EX"
"""The text that stands for an excuse in a cell of the gradebook or of a spreadsheet."""


def of_course(course_id: int, *, person: int | None = None) -> defaultdict[int, Overrides]:
    """Return a course's overrides by the primary key of their grading.

    If `person` is given, the individual overrides of other students are left out.
    """
    found = Override.objects.filter(grading__course=course_id)
    return _load(found.filter(Q(person=person) | Q(person=None)) if person else found)


def of_grading(grading: Grading) -> Overrides:
    return _load(grading.overrides.all())[grading.pk]


def published_overrides(grades: list[int]) -> QuerySet[Override]:
    """Return the individual overrides that are part of the released grades with these keys."""
    return Override.objects.filter(
        person__grades__in=grades,
        grading=F("person__grades__grading"),
        changed_at__lte=F("person__grades__published_at"),
    )


def _load(overrides: QuerySet[Override]) -> defaultdict[int, Overrides]:
    # A team's override has one row for each member.
    numbers = (hundredths(name) for name in ("value", "maximum"))
    keys = ("grading", "grading__series", "person", "team", "members__person")
    rows = overrides.order_by("pk", "members__person_id")
    found: defaultdict[int, Overrides] = defaultdict(Overrides)
    for row in rows.values_list(*keys, "kind", "is_extra_credit", "comment", *numbers):
        pk, series, person, team, member, kind, is_extra_credit, comment, value, most = row
        maximum = None if most is None else from_hundredths(most)
        rule = Rule(kind, from_hundredths(value), maximum, is_extra_credit, comment, team)
        grading = found[pk]
        grading.is_series = series is not None
        if person:
            grading.people[person] = rule
        elif team:
            grading.teams[team] = rule
            if member:
                grading.members[member] = team
    return found
