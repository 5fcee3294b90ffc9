"""The gradebook's rows in the order of one column, for a course of any size.

Sorting and the histogram need a number for every student, so these numbers are cached. Each column
has its own version, and is reloaded only when that version changes. The rows that a page displays
are always read from the database.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal

from django.core.cache import cache
from django.db.models import Count, F, FloatField, Max, Sum

from tournament.classroom.grades.models import Grade, Grading
from tournament.core.database import folding
from tournament.domain.agents.enrolled_people import SEARCH_FIELDS
from tournament.domain.courses.models import Course

from .table import Cell, Cells, Columns, Gradebook, load_cells, students
from .totals import points_of, share

NAME, TOTAL = "name", "total"
_CACHE_SECONDS = 3600


@dataclass
class Numbers:
    """A column's values by enrolment ID, and how many of them need the instructor's attention."""

    values: dict[int, float] = field(default_factory=dict)
    points: dict[int, int] = field(default_factory=dict)  # added to the total, in hundredths
    unpublished: int = 0
    outdated: int = 0


@dataclass(frozen=True)
class Summary:
    """The numbers in all columns, keyed by `TOTAL` or by a scheme's ID as a string.

    The total's column has complete totals only.
    """

    columns: dict[str, Numbers]
    book: Gradebook


def summary_of(columns: Columns, enrolled: Sequence[int]) -> Summary:
    """Return the numbers in all columns. `enrolled` has the current students' enrolment IDs."""
    numbers = _cached_numbers(columns)
    book = Gradebook.of(columns, enrolled, lambda pk, person: person in numbers[pk].values)
    totals = Numbers()
    if not book.total_obstacle:
        parts = [numbers[one.pk].points for one in book.counted]
        complete = set(parts[0]).intersection(*parts)
        totals.values = {pk: sum([part[pk] for part in parts]) / 100 for pk in complete}
    return Summary({TOTAL: totals} | {str(pk): one for pk, one in numbers.items()}, book)


def find_students(course: Course, *, has_left: bool = False, search: str = "") -> list[int]:
    """Return the enrolment IDs of the students whose details or team match, ordered by name."""
    found = students(course, has_left=has_left)
    keys = list(found.values_list("pk", flat=True))
    if not search:
        return keys
    matches = set(folding.search(found, (*SEARCH_FIELDS, "team_name"), search))
    return [pk for pk in keys if pk in matches]


def with_missing_grades(people: Sequence[int], summary: Summary) -> list[int]:
    """Return the people who have no grade in at least one of the graded schemes."""
    columns = [summary.columns[str(pk)].values.keys() for pk in summary.book.graded]
    complete = set(people).intersection(*columns)
    return [pk for pk in people if pk not in complete]


def sort(people: Sequence[int], values: Mapping[int, float], *, descending: bool) -> list[int]:
    """Sort people by their value. Ties keep their order, and people without a value come last."""
    valued = sorted(filter(values.__contains__, people), key=values.__getitem__, reverse=descending)
    return valued + [pk for pk in people if pk not in values]


def _cached_numbers(columns: Columns) -> dict[int, Numbers]:
    """Return the numbers by scheme ID. The columns that have changed are reloaded together."""
    key = f"gradebook-{columns.course.pk}"
    # The versions are read first, so that a column is never older than its version.
    versions = _versions(columns)
    stored: dict[int, tuple[list[object], Numbers]] = cache.get(key, {})
    found = {pk: one for pk, (version, one) in stored.items() if version == versions.get(pk)}
    if changed := [one for one in columns.schemes if one.pk not in found]:
        cells = load_cells(replace(columns, schemes=changed))
        found |= {one.pk: _numbers_of(one, cells) for one in changed}
        cache.set(key, {pk: (versions[pk], one) for pk, one in found.items()}, _CACHE_SECONDS)
    return found


def _numbers_of(scheme: Grading, cells: Cells) -> Numbers:
    column, most, weight = Numbers(), scheme.most, scheme.weight or Decimal()
    known: dict[Cell, tuple[float, int]] = {}  # teammates usually have equal cells
    for person, own in cells.items():
        if cell := own.get(scheme.pk):
            if cell not in known:
                # A grade may have been published before the scheme's maximum changed.
                value = cell.value if cell.most == most else share(cell) * most
                known[cell] = float(value), int(points_of(cell, weight) * 100)
            column.values[person], column.points[person] = known[cell]
            column.unpublished += not cell.is_published
            column.outdated += cell.is_outdated
    return column


def _versions(columns: Columns) -> dict[int, list[object]]:
    """Return a value for each scheme that changes with the scheme, its overrides and its grades."""
    # Published grades are also changed one at a time, and moved when accounts are merged.
    checksum = Sum((F("value") + 1) * F("person"), output_field=FloatField())
    grades = Grade.objects.filter(grading__in=columns.schemes).values_list("grading")
    published = {row[0]: row for row in grades.annotate(Count("id"), Max("id"), checksum=checksum)}
    versions = {}
    for scheme in columns.schemes:
        version: list[object] = [scheme.weight, scheme.most, scheme.calculated_from]
        version += [scheme.published_at, published.get(scheme.pk)]
        if own := columns.overrides.get(scheme.pk):
            version.append(own.members)
            version += [
                (key, one.pk, one.value, one.changed_at)
                for key, one in (*own.people.items(), *own.teams.items())
            ]
        versions[scheme.pk] = version
    return versions
