"""The gradebook page's query parameters and cells."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple
from urllib.parse import urlencode

from django.http import QueryDict
from django.utils.safestring import SafeString

from tournament.classroom.grades import override_services
from tournament.classroom.grades.gradebook.listing import NAME, TOTAL
from tournament.classroom.grades.gradebook.table import Gradebook, Row, row_of
from tournament.domain.courses.models import Enrolment

from .gradebook_cells import RowWriter

MISSING, LEFT = "missing", "left"


class Heading(NamedTuple):
    """A column's `aria-sort` value, and the link that sorts by it or reverses it."""

    order: str
    url: str


@dataclass(frozen=True)
class Options:
    """The page's validated query parameters. Each is "" if it has its default value."""

    q: str
    show: str
    sort: str  # a column's key, preceded by "-" for descending order
    chart: str

    @classmethod
    def of(cls, given: QueryDict, book: Gradebook) -> Options:
        keys = [str(one.pk) for one in book.gradings] + ([] if book.total_obstacle else [TOTAL])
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

    @property
    def kept_by_search(self) -> list[tuple[str, str]]:
        return self._without("q")

    @property
    def kept_by_chart(self) -> list[tuple[str, str]]:
        return self._without("chart")

    def _without(self, own: str) -> list[tuple[str, str]]:
        """Return the non-default query parameters as hidden fields, except the one named `own`."""
        return [(name, value) for name, value in vars(self).items() if value and name != own]

    def query(self, **changes: str) -> str:
        return urlencode({name: value for name, value in (vars(self) | changes).items() if value})

    def heading(self, key: str) -> Heading:
        order, descend = "", key != NAME
        if key == self.sort_key:
            order = "descending" if self.is_descending else "ascending"
            descend = not self.is_descending
        return Heading(order, "?" + self.query(sort=f"-{key}" if descend else key))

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


def rows(book: Gradebook, found: Sequence[Row]) -> SafeString:
    versions = override_services.versions_of(book.gradings, [row.person.pk for row in found])
    return SafeString("\n".join(map(RowWriter(book, versions).row, found)))


def edited_cell(grading_id: int, person: Enrolment) -> dict[str, str]:
    """Return the HTML of a cell and of its row's total, for the page's script."""
    book, row = row_of(person)
    writer = RowWriter(book, override_services.versions_of(book.gradings, [person.pk]))
    return {"cell": writer.cell(row, grading_id), "total": writer.total(row)}
