"""The gradebook page's query parameters, column headings, cells and chart."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

from django.http import QueryDict
from django.utils.safestring import SafeString

from tournament.classroom.grades import override_services
from tournament.classroom.grades.gradebook.cells import Cell
from tournament.classroom.grades.gradebook.histogram import histogram_of
from tournament.classroom.grades.gradebook.listing import NAME, TOTAL, Summary
from tournament.classroom.grades.gradebook.table import Gradebook, Row, row_of
from tournament.classroom.grades.gradebook.totals import share_of
from tournament.classroom.grades.models import Grading
from tournament.core.number_parsing import format_number
from tournament.domain.courses.models import Enrolment

from .gradebook_cells import RowWriter, text_of, url_pattern

MISSING, LEFT = "missing", "left"
_BAR_HEIGHT, _BASELINE = 100, 120  # in pixels


@dataclass(frozen=True)
class Options:
    """The page's validated query parameters. Each is "" if it has its default value."""

    q: str
    show: str
    sort: str  # a column's key, preceded by "-" for descending order
    chart: str

    @classmethod
    def of(cls, given: QueryDict, book: Gradebook) -> Options:
        keys = [str(one.pk) for one in book.schemes] + ([] if book.total_obstacle else [TOTAL])
        show, sort, chart = (given.get(name, "") for name in ("show", "sort", "chart"))
        return cls(
            q=given.get("q", "").replace("\0", "").strip()[:100],
            show=show if show in (MISSING, LEFT) else "",
            sort=sort if sort.removeprefix("-") in (NAME, *keys) else "",
            chart=chart if chart in keys else "",
        )

    @property
    def sort_key(self) -> str:
        return self.sort.removeprefix("-") or NAME

    @property
    def is_descending(self) -> bool:
        return self.sort.startswith("-")

    def parameters(self) -> list[tuple[str, str]]:
        return [(name, value) for name, value in vars(self).items() if value]

    def query(self, **changes: str) -> str:
        return urlencode({name: value for name, value in (vars(self) | changes).items() if value})

    def heading(self, key: str) -> dict[str, str]:
        """Return a column's `aria-sort` value, and the link that sorts by it or reverses it."""
        order, descend = "", key != NAME
        if key == self.sort_key:
            order = "descending" if self.is_descending else "ascending"
            descend = not self.is_descending
        return {"order": order, "url": "?" + self.query(sort=f"-{key}" if descend else key)}

    def filters(self, *, everyone: int, missing: int) -> list[dict[str, Any]]:
        choices = (
            ("", "All", everyone),
            (MISSING, "Missing a grade", missing),
            (LEFT, "Left the course", None),
        )
        return [
            {
                "url": "?" + self.query(show=key),
                "word": label,
                "count": count,
                "current": key == self.show,
            }
            for key, label, count in choices
        ]


def columns(summary: Summary, options: Options, recalculating: set[int]) -> list[dict[str, Any]]:
    urls = {name: url_pattern(f"grades:{name}") for name in ("detail", "fill", "publish", "column")}
    book, found = summary.book, []
    for scheme in book.schemes:
        share = share_of(scheme, book.schemes)
        found.append(
            {
                "name": scheme.name,
                "key": str(scheme.pk),
                "most": format_number(scheme.most),
                "weight": format_number(scheme.weight) if scheme.weight else "",
                "share": "" if share is None else format_number(share),
                "is_manual": scheme.is_manual,
                "is_recalculating": scheme.pk in recalculating and not scheme.is_manual,
                **_status(
                    scheme, summary.cells(scheme).values(), is_graded=scheme.pk in book.graded
                ),
                **{f"{name}_url": url.format(scheme.pk) for name, url in urls.items()},
                **options.heading(str(scheme.pk)),
            }
        )
    return found


def _status(scheme: Grading, cells: Collection[Cell], *, is_graded: bool) -> dict[str, Any]:
    unreleased = len([cell for cell in cells if not cell.is_published])
    outdated = len([cell for cell in cells if cell.is_outdated])
    counts = {"not released": unreleased, "changed since the release": outdated}
    status = ", ".join(f"{count} {label}" for label, count in counts.items() if count)
    if scheme.has_unpublished_changes and not status:
        status = "Explanations changed since the release"
    return {
        "has_grades": bool(cells),
        "is_provisional": any(cell.is_provisional for cell in cells),
        "needs_release": bool(status),
        "status": status or ("Released" if cells else "No grades yet"),
        "is_waiting": bool(cells) and not is_graded,
    }


def rows(book: Gradebook, found: Sequence[Row]) -> SafeString:
    versions = override_services.versions_of(book.schemes, [row.person.pk for row in found])
    return SafeString("\n".join(map(RowWriter(book, versions).row, found)))


def edited_cell(scheme_id: int, person: Enrolment) -> dict[str, str]:
    """Return the HTML of a cell and of its row's total, for the page's script."""
    book, row = row_of(person)
    writer = RowWriter(book, override_services.versions_of(book.schemes, [person.pk]))
    return {"cell": writer.cell(row, scheme_id), "total": writer.total(row)}


def student_grades(person: Enrolment) -> dict[str, Any]:
    """Return the context of `grades/_student_grades.html`."""
    book, row = row_of(person)
    url, lines = url_pattern("grades:override", arguments=2), []
    for scheme in book.schemes:
        cell = row.cells.get(scheme.pk)
        status = "Missing" if scheme.pk in book.graded else "Not graded yet"
        is_out = any(one.is_graded_by(scheme) for one in book.disqualified.get(person.pk, ()))
        lines.append(
            {
                "name": scheme.name,
                "url": url.format(scheme.pk, person.pk),
                "grade": text_of(cell) if cell else "",
                "status": _cell_status(cell, is_disqualified=is_out) if cell else status,
                "is_released": cell and cell.is_published and not cell.is_outdated,
            }
        )
    return {"student_grades": {"lines": lines, "total": row.total}}


def _cell_status(cell: Cell, *, is_disqualified: bool) -> str:
    status = "Released" if cell.is_published else "Not released"
    if cell.is_outdated:
        status = f"Next release: {text_of(cell.upcoming).lower()}"
    notes = {
        "provisional": cell.is_provisional,
        "overridden": cell.is_overridden,
        "kept above the recalculated grade": cell.is_kept,
        "disqualified": is_disqualified,
    }
    return ", ".join([status, *(note for note, applies in notes.items() if applies)])


def chart(summary: Summary, options: Options, people: Sequence[int]) -> dict[str, Any] | None:
    """Return the histogram of the chosen column, or None if nothing has been graded.

    The default column is the total, or else the newest graded scheme.
    """
    book = summary.book
    if not book.graded:
        return None
    key = options.chart or (str(max(book.graded)) if book.total_obstacle else TOTAL)
    scheme = next((one for one in book.schemes if str(one.pk) == key), None)
    most = scheme.most if scheme else book.counted_share
    known = summary.values(key)
    values = [known[pk] for pk in people if pk in known]
    histogram = histogram_of(values, most)
    bins = histogram.bins if histogram else []
    tallest = max((one.count for one in bins), default=1)
    bars = []
    for number, one in enumerate(bins):
        height = -(-one.count * _BAR_HEIGHT // tallest)  # rounded up, so that every bar is visible
        bars.append({"bin": one, "x": 10 * number, "y": _BASELINE - height, "height": height})
    return {
        "key": key,
        "name": scheme.name if scheme else "Total",
        "most": format_number(most),
        "histogram": histogram,
        "bars": bars,
        "without": len(people) - len(values),
    }
