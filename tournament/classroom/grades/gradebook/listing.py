"""The gradebook's rows in the order of one column, for a course of any size.

Sorting and the histogram need a number for every student, so these numbers are cached. The rows
that a page displays are always read from the database.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from django.db.models import Count, F, FloatField, Max, Q, Sum

from tournament.classroom.grades.models import Grade
from tournament.core.cache import cached
from tournament.domain.courses.models import Course

from .table import Columns, Gradebook, load_cells, students
from .totals import share

NAME, TOTAL = "name", "total"


@dataclass
class Numbers:
    """A column's values by enrolment ID, and how many of them need the instructor's attention."""

    values: dict[int, float] = field(default_factory=dict)
    unpublished: int = 0
    outdated: int = 0


@dataclass(frozen=True)
class Summary:
    """The numbers in all columns, keyed by `TOTAL` or by a scheme's ID as a string.

    The total's column has complete totals only.
    """

    columns: dict[str, Numbers]
    graded: frozenset[int]  # IDs of the schemes in which anyone has a grade


def summary_of(columns: Columns) -> Summary:
    return cached(f"gradebook-{columns.course.pk}", _version(columns), lambda: _summarise(columns))


def find_students(course: Course, *, has_left: bool = False, search: str = "") -> list[int]:
    """Return the enrolment IDs of the students whose details or team match, ordered by name."""
    found = students(course, has_left=has_left)
    if search:
        by_details = students(course, has_left=has_left, search=search)
        by_team = found.filter(Q(team_name__icontains=search))
        matches = {*by_details.values_list("pk", flat=True), *by_team.values_list("pk", flat=True)}
        return [pk for pk in found.values_list("pk", flat=True) if pk in matches]
    return list(found.values_list("pk", flat=True))


def with_missing_grades(people: Sequence[int], summary: Summary) -> list[int]:
    """Return the people who have no grade in a scheme in which others have one."""
    columns = [summary.columns[str(pk)].values.keys() for pk in summary.graded]
    complete = set(people).intersection(*columns)
    return [pk for pk in people if pk not in complete]


def sort(people: Sequence[int], values: Mapping[int, float], *, descending: bool) -> list[int]:
    """Sort people by their value. Ties keep their order, and people without a value come last."""
    valued = sorted(filter(values.__contains__, people), key=values.__getitem__, reverse=descending)
    return valued + [pk for pk in people if pk not in values]


def _summarise(source: Columns) -> Summary:
    schemes, cells = source.schemes, load_cells(source)
    book = Gradebook.of(schemes, cells)
    columns = {key: Numbers() for key in (TOTAL, *(str(one.pk) for one in schemes))}
    for scheme in schemes:
        column, most = columns[str(scheme.pk)], scheme.most
        for person, own in cells.items():
            if cell := own.get(scheme.pk):
                # A grade may have been published before the scheme's maximum changed.
                value = cell.value if cell.most == most else share(cell) * most
                column.values[person] = float(value)
                column.unpublished += not cell.is_published
                column.outdated += cell.is_outdated
    for person, own in cells.items():
        if (total := book.total(own)) and not total.missing:
            columns[TOTAL].values[person] = float(total.value)
    return Summary(columns, book.graded)


def _version(columns: Columns) -> list[object]:
    """Return a value that changes with the schemes, their overrides and their stored grades."""
    version: list[object] = [
        (one.pk, one.weight, one.most, one.calculated_from, one.published_at)
        for one in columns.schemes
    ]
    for own in columns.overrides.values():
        version.append(own.members)
        version += [
            (key, one.pk, one.value, one.changed_at)
            for key, one in (*own.people.items(), *own.teams.items())
        ]
    # Published grades are also changed one at a time, and moved when accounts are merged.
    published = Grade.objects.filter(grading__in=columns.schemes)
    checksum = Sum(F("value") * F("person"), output_field=FloatField())
    return [*version, published.aggregate(Count("id"), Max("id"), checksum=checksum)]
