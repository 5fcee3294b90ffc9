"""The rows of the gradebook as HTML, because a template would be too slow."""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal
from html import escape

from django.urls import reverse

from tournament.classroom.grades.disqualifications import describe
from tournament.classroom.grades.gradebook.cells import Cell, latest
from tournament.classroom.grades.gradebook.table import Gradebook, Row
from tournament.classroom.grades.gradebook.totals import Total
from tournament.core.number_parsing import format_number

_DRAFT, _OVERRIDE, _OLD, _KEPT, _DISQUALIFIED = (
    f'<span role="img" aria-label="{label}" class="mark-{name}"></span>'
    for label, name in (
        ("not released", "draft"),
        ("overridden", "override"),
        ("changed since the release", "old"),
        ("kept above the recalculated grade", "kept"),
        ("disqualified", "disqualified"),
    )
)
_ID_PLACEHOLDER = 987_654_321_987


def url_pattern(name: str, arguments: int = 1) -> str:
    """Return a URL with `{}` in place of each ID, which is much faster to fill than `reverse`."""
    return reverse(name, args=[_ID_PLACEHOLDER] * arguments).replace(str(_ID_PLACEHOLDER), "{}")


def text_of(cell: Cell | None, implied_most: Decimal | None = None) -> str:
    """Return a grade such as "15.00 of 20", without the maximum if it is `implied_most`."""
    if cell is None:
        return "None"
    return "Excused" if cell.is_excused else _score(cell, implied_most)


class RowWriter:
    """Renders gradebook rows. `versions` maps (grading ID, enrolment ID) to override versions."""

    def __init__(self, book: Gradebook, versions: Mapping[tuple[int, int], str]) -> None:
        self.book, self.versions = book, versions
        self.maxima = {one.pk: one.most for one in book.gradings}
        self.gradings = {one.pk: one for one in book.gradings}
        self.url = url_pattern("grades:override", arguments=2)

    def row(self, row: Row) -> str:
        person = row.person
        name = f'<a href="{person.get_absolute_url()}"><bdi>{escape(str(person))}</bdi></a>'
        team = f"<small><bdi>{escape(row.team)}</bdi></small>" if row.team else ""
        if sanctions := describe(self.book.disqualified.get(person.pk, [])):
            team += f'<small class="tone-bad">{escape(sanctions)}</small>'
        total = f'<td class="total" id="total-{person.pk}">{self.total(row)}</td>'
        cells = "".join(f"<td>{self.cell(row, pk)}</td>" for pk in self.maxima)
        return (
            f'<tr><th scope="row">{name}{team}</th>{total * bool(self.book.weight_sum)}{cells}</tr>'
        )

    def cell(self, row: Row, grading_id: int) -> str:
        """Return a cell as an HTML link. Its text must end in the grade, which JavaScript reads."""
        cell, most = row.cells.get(grading_id), self.maxima[grading_id]
        link = f'<a href="{self.url.format(grading_id, row.person.pk)}"'
        if version := self.versions.get((grading_id, row.person.pk)):
            link += f' data-seen="{version}"'
        if cell is None and grading_id in self.book.graded:
            return f'{link} class="tone-warn">missing</a>'
        if cell is None:
            return f'{link} aria-label="not graded yet" class="soft">\N{EN DASH}</a>'
        marks = _DRAFT * (not cell.is_published) + _OVERRIDE * cell.is_overridden
        marks += _OLD * cell.is_outdated + _KEPT * cell.is_kept
        own = self.book.disqualified.get(row.person.pk, ())
        marks += _DISQUALIFIED * any(one.is_graded_by(self.gradings[grading_id]) for one in own)
        return f"{link}>{marks}{_change(text_of(cell, most), text_of(cell.latest, most))}</a>"

    def total(self, row: Row) -> str:
        if row.total is None:
            return "\N{EN DASH}"
        cells = [row.cells[one.pk] for one in self.book.counted if one.pk in row.cells]
        text = upcoming = self._total_text(row.total)
        marks = _DRAFT * (row.total.is_complete and not all(one.is_published for one in cells))
        if any(cell.is_outdated for cell in cells):
            marks, upcoming = marks + _OLD, self._total_text(self.book.total(latest(row.cells)))
        return marks + _change(text, upcoming)

    def _total_text(self, total: Total | None) -> str:
        if total is None or total.missing:
            return '<span class="tone-warn">incomplete</span>'
        return _score(total, self.book.counted_share) if total.parts else "Excused"


def _score(marks: Cell | Total, implied_most: Decimal | None) -> str:
    most = "" if marks.most == implied_most else f" of {format_number(marks.most)}"
    return f"{marks.value:.2f}{most}"


def _change(released: str, upcoming: str) -> str:
    return released if released == upcoming else f'<span class="was">{released} →</span> {upcoming}'
