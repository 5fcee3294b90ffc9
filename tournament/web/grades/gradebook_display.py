"""The gradebook page's query parameters, column headings, cells and chart."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

from django.http import QueryDict
from django.urls import reverse
from django.utils.safestring import SafeString

from tournament.classroom.grades.gradebook.histogram import histogram_of
from tournament.classroom.grades.gradebook.listing import NAME, TOTAL, Summary
from tournament.classroom.grades.gradebook.table import (
    KEPT,
    OUTDATED,
    OVERRIDDEN,
    UNPUBLISHED,
    Cell,
    Gradebook,
    Row,
)
from tournament.classroom.grades.models import Grading
from tournament.core.number_parsing import format_number

MISSING, LEFT = "missing", "left"
_MARKS = {
    label: f'<span role="img" aria-label="{label}" class="mark-{name}"></span>'
    for label, name in (
        (UNPUBLISHED, "draft"),
        (OVERRIDDEN, "override"),
        (OUTDATED, "old"),
        (KEPT, "kept"),
    )
}
_ID_PLACEHOLDER = 987_654_321_987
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
    detail, export = _url_pattern("grades:detail"), _url_pattern("grades:fill")
    return [
        {
            "name": scheme.name,
            "key": str(scheme.pk),
            "most": format_number(scheme.most),
            "weight": format_number(scheme.weight) if scheme.weight else "",
            "counts": _counts(summary.cells(scheme).values()),
            "is_recalculating": scheme.pk in recalculating,
            "detail_url": detail.format(scheme.pk),
            "export_url": export.format(scheme.pk),
            **options.heading(str(scheme.pk)),
        }
        for scheme in summary.book.schemes
    ]


def _counts(cells: Collection[Cell]) -> dict[str, int]:
    return {
        "grades": len(cells),
        "unpublished": sum(not cell.is_published for cell in cells),
        "outdated": sum(cell.is_outdated for cell in cells),
    }


def rows(book: Gradebook, found: Sequence[Row]) -> list[dict[str, Any]]:
    """Return the table's rows with their cells as HTML, because a template would be too slow."""
    url = _url_pattern("grades:override", arguments=2)
    return [
        {
            "name": str(row.person),
            "team": row.team,
            "cells": SafeString(
                _total_cell(row)
                + "".join(
                    _cell(book, one, row.cells.get(one.pk), url.format(one.pk, row.person.pk))
                    for one in book.schemes
                )
            ),
        }
        for row in found
    ]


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


def _url_pattern(name: str, arguments: int = 1) -> str:
    """Return a URL with `{}` in place of each ID, which is much faster to fill than `reverse`."""
    return reverse(name, args=[_ID_PLACEHOLDER] * arguments).replace(str(_ID_PLACEHOLDER), "{}")


# The two functions below do not escape their output, so it must not include text from users.


def _cell(book: Gradebook, scheme: Grading, cell: Cell | None, url: str) -> str:
    if cell is None and scheme.pk in book.graded:
        return f'<td><a href="{url}" class="tone-warn">missing</a></td>'
    if cell is None:
        return f'<td><a href="{url}" aria-label="not graded yet" class="soft">\N{EN DASH}</a></td>'
    marks = "".join(_MARKS[label] for label in cell.labels)
    other_maximum = "" if cell.most == scheme.most else f" of {format_number(cell.most)}"
    return f'<td><a href="{url}">{marks}{cell.value:.2f}{other_maximum}</a></td>'


def _total_cell(row: Row) -> str:
    if row.total is None:
        return ""
    if row.total.missing:
        return '<td class="total"><span class="tone-warn">incomplete</span></td>'
    cells = [row.cells[part.scheme.pk] for part in row.total.parts]
    marks = "" if all(cell.is_published for cell in cells) else _MARKS[UNPUBLISHED]
    marks += _MARKS[OUTDATED] if any(cell.is_outdated for cell in cells) else ""
    return f'<td class="total">{marks}{row.total.value:.2f}</td>'
