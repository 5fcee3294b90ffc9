"""The table of teams on the *Release* page."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import groupby
from typing import NamedTuple

from django.core.paginator import Paginator
from django.db.models import prefetch_related_objects

from tournament.classroom.grades.comparison.preview import Change, Preview
from tournament.classroom.grades.comparison.steps import Step
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.rules import Mark, rescaled
from tournament.classroom.grades.selectors import Group
from tournament.classroom.marks.text import rounded
from tournament.core.number_parsing import format_number
from tournament.core.plurals import counted

from .reasons import reasons_of
from .selection import Selection
from .team_grades import TeamGrades, team_grades

PER_PAGE = 25  # keeps the page under 150 kB, of which shared styles and scripts take about 100
_NO_OTHERS = (None,)
_TREND_WORDS = {"up": "higher", "down": "lower", "same": "unchanged", "kept": "kept"}


class Box(NamedTuple):
    """A tick box. `state` is "checked", "disabled" or ""."""

    value: str
    label: str
    state: str


@dataclass(frozen=True)
class Line:
    """A team's line, which may have a `box`, or the line of a student below it.

    `trend` is "up", "down", "kept", "same" or "", and is part of a CSS class.
    """

    name: str
    box: Box | None = None
    tag: str = ""
    issues: str = ""
    old: str = ""
    new: str = ""
    trend: str = ""
    reasons: Sequence[Step] = ()
    lower: Box | None = None

    @property
    def trend_word(self) -> str:
        return _TREND_WORDS.get(self.trend, "")


class GradeTable:
    """One page of the *Release* page's table of teams and their grades.

    `other_only` and `other_lower` list the ticked teams and the grades to lower that have no
    checkbox on this page, so that the form can post them again. Unless `has_all_boxes` is set, a
    team has a checkbox only if it has an issue or is left out of the release.
    """

    def __init__(
        self,
        grading: Grading,
        preview: Preview,
        groups: list[Group],
        selection: Selection,
        *,
        has_all_boxes: bool = False,
    ) -> None:
        self._has_all_boxes = has_all_boxes
        self._most, self._selection = rounded(grading.most), selection
        teams = team_grades(grading, sorted(groups, key=_order))
        places = [(team, other) for team in teams for other in team.others or _NO_OTHERS]
        self.page = Paginator(places, PER_PAGE).get_page(selection.page)
        prefetch_related_objects([other[0].person for _, other in self.page if other], "user")
        self.teams = [
            [self._team_line(team), *(self._student_line(*one) for _, one in own if one)]
            for team, own in groupby(self.page, key=lambda place: place[0])
        ]
        shown = {team.group.key for team, _ in self.page}
        boxes = [line.lower for lines in self.teams for line in lines if line.lower]
        only = selection.only - shown
        boxed = {lines[0].box.value for lines in self.teams if lines[0].box}
        lower = selection.lower - {key for box in boxes for key in box.value.split()}
        self.other_only, self.other_lower = (
            " ".join(sorted(one)) for one in (selection.only - boxed, lower)
        )
        self.other_pages = (
            f"Included on other pages: {len(only):,} of {counted(len(groups) - len(shown), 'team')}"
            + (f", and {counted(len(lower), 'grade')} to lower." if lower else ".")
        )
        self.most, self.summary = format_number(self._most), _summary(preview, selection)
        self.lower_all = None
        has_kept_elsewhere = preview.kept and self.page.has_other_pages()
        if len(boxes) > 1 or has_kept_elsewhere or selection.lowers_all:
            label = "Lower all kept grades that are released now"
            self.lower_all = Box("all", label, "checked" if selection.lowers_all else "")

    def _team_line(self, team: TeamGrades) -> Line:
        group = team.group
        is_ticked = group.key in self._selection.only
        state = "disabled" if group.is_blocked else "checked" if is_ticked else ""
        name = group.team.name if group.team else "Students without a team"
        issues = " ".join(f"{issue.label.capitalize()}." for issue in group.issues)
        box = (
            Box(group.key, name, state) if self._has_all_boxes or issues or not is_ticked else None
        )
        return self._line(name, team.shared, box=box, issues=issues)

    def _student_line(self, row: Change, tag: str) -> Line:
        return self._line(str(row.person), [row], tag=tag)

    def _line(
        self, name: str, rows: list[Change], box: Box | None = None, tag: str = "", issues: str = ""
    ) -> Line:
        """Return one line for `rows`, which must all have the same grades."""
        if not rows:
            return Line(name, box, tag, issues)
        row = min(rows, key=lambda one: (one.has_own_override, one.has_moved))
        old, new = (_text(grade, self._most) for grade in (row.old, row.new))
        if row.old and row.new and row.old.most != row.new.most:
            old, new = old + _percentage(row.old), new + _percentage(row.new)
        lower = self._lower_box(rows) if row.is_kept else None
        return Line(name, box, tag, issues, old, new, _trend(row), reasons_of(row), lower)

    def _lower_box(self, rows: list[Change]) -> Box:
        keys, grade = [row.key for row in rows], rows[0].recalculated
        label = f"Lower to {_text(grade, self._most)}" if grade else "Remove the grade"
        is_ticked = self._selection.lower.issuperset(keys)
        return Box(" ".join(keys), label, "checked" if is_ticked else "")


def _order(group: Group) -> tuple[bool, bool, bool]:
    """Sort key: changed grades first. Those that need a decision lead, followed by lowered ones."""
    is_kept = any(row.is_kept for row in group.rows)
    falls = any(row.is_lowered for row in group.rows)
    return not (is_kept or group.changes), not (is_kept or group.issues), not falls


def _text(grade: Mark | None, most: Decimal) -> str:
    if grade is None:
        return "none"
    return str(grade) if grade.is_excused or grade.most != most else f"{grade.value:.2f}"


def _percentage(grade: Mark) -> str:
    if grade.is_excused or not grade.most:
        return ""
    return f" ({format_number(rounded(100 * grade.value / grade.most))}%)"


def _trend(row: Change) -> str:
    old, new = row.old, row.new
    if row.is_kept:
        return "kept"
    if not row.is_changed:
        return "same"
    if row.is_lowered:
        return "down"
    if not (old and new) or old.is_excused or new.is_excused:
        return ""
    return "up" if new.value > rescaled(old.value, old.most, new.most) else ""


def _summary(preview: Preview, selection: Selection) -> str:
    """Count what a release would do with the boxes as they are ticked."""
    chosen = Preview(
        [
            row.without_keeping() if selection.lowers_all or row.key in selection.lower else row
            for row in preview.rows
            if row.group in selection.only
        ]
    )
    counts = {"going down": len(chosen.lowered), "kept": len(chosen.kept)}
    counts["left for later"] = sum(row.group not in selection.only for row in preview.changes)
    others = (f"{number} {label}" for label, number in counts.items() if number)
    rows = [row for row in preview.rows if row.is_changed or not row.person.has_left]
    changes = f"{len(chosen.changes)} of {counted(len(rows), 'grade')} new or changed"
    is_provisional = any(row.new and row.new.is_provisional for row in chosen.rows)
    return (
        ", ".join([changes, *others])
        + ". They are provisional until the last result" * is_provisional
    )
