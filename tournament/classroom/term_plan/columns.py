"""The copies of a course's gradings."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from datetime import date

from tournament.classroom.grades import grading_services
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.problems import scheme_problems
from tournament.core.plurals import counted, listed
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.graded_runs import RunKey, Scope, grades

from .dates import Shift, ShiftedDate


@dataclass
class ColumnCopy:
    """A grading's planned copy for the next course. `changes` has the fields that will differ."""

    original: Grading
    is_copied: bool = True
    is_attached: bool = True
    changes: dict[str, object] = field(default_factory=dict)
    dates: list[ShiftedDate] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    @property
    def digest_values(self) -> list[object]:
        original = self.original
        own = (original.pk, original.weight, original.manual_maximum)
        return [
            grading_services.version_of(original),
            own,
            self.is_copied,
            self.changes,
            self.warnings,
        ]

    def unsaved(self, course: Course, baselines: Mapping[int, int]) -> Grading:
        """Return the unsaved copy for `course`, not yet attached to a tournament."""
        if self.original.is_manual:
            grading = Grading(course=course)
        else:
            grading, _ = grading_services.copy_of(self.original, course, baselines)
        kept = ("name", "weight", "manual_maximum", "is_shown_to_students")
        for name, value in (
            {one: getattr(self.original, one) for one in kept} | self.changes
        ).items():
            setattr(grading, name, value)
        return grading


def copy_column(original: Grading, baselines: Collection[int]) -> ColumnCopy:
    """Plan a grading's copy. `baselines` has the IDs of the baselines that are copied too."""
    column = ColumnCopy(original)
    remaining, lost = grading_services.copy_of(
        original, original.course, {key: key for key in baselines}
    )
    if lost:
        column.is_copied = not scheme_problems(remaining.scheme)
        effect = "loses its marks for" if column.is_copied else "is not copied, because it needs"
        column.warnings.append(
            f"“{original}” {effect} {listed(lost)}. The new course gets only active baselines."
        )
    return column


def copy_league_column(
    original: Grading, baselines: Collection[int], shift: Shift, runs: list[date]
) -> ColumnCopy:
    """Plan the copy of a series' grading. `runs` are the new series' dates.

    Future runs do not exist yet, so a grading of a single run becomes a grading of the series that
    is limited to that run's day.
    """
    column = copy_column(original, baselines)
    first, last, needed = original.first_day, original.last_day, original.best_runs
    if run := original.tournament:
        if original.nights > 1 and original.compares_with_baselines:
            column.is_attached = False
            column.warnings.append(
                f"“{original}” combines {original.nights} runs, so it is copied without a"
                " tournament. Choose its run in the gradebook when that run is next."
            )
            return column
        first, last, needed = run.night, run.night, 1
    start, end = (day and shift.day(day) for day in (first, last))
    column.changes = {"first_day": start, "last_day": end, "best_runs": needed}
    for word, old, new in (("from", first, start), ("until", last, end)):
        if old:
            column.dates.append(ShiftedDate(f"“{original}” grades {word}", old, new))
    graded = sum(grades(Scope(None, 0, start, end), RunKey(None, 0, day)) for day in runs)
    if graded < needed:
        column.warnings.append(
            f"“{original}” needs {counted(needed, 'run')}, but will have {graded}. Change its"
            " marks in the new course."
        )
    return column
