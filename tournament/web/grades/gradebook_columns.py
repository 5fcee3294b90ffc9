"""The gradebook's columns, as headings of its table and as rows of *Columns and weights*."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.forms import BoundField
from django.template.defaultfilters import floatformat

from tournament.classroom.grades.gradebook.cells import Cell
from tournament.classroom.grades.gradebook.table import Gradebook
from tournament.classroom.grades.gradebook.totals import share_of
from tournament.classroom.grades.gradebook.weights import weight_text
from tournament.classroom.grades.models import Grading
from tournament.classroom.lti.status import Progress
from tournament.core.number_parsing import format_number

from .gradebook_cells import url_pattern
from .gradebook_display import Heading


class Link(NamedTuple):
    """A link in the gradebook. Screen readers announce `label` instead of `text`."""

    url: str
    text: str
    label: str


@dataclass(frozen=True)
class TotalColumn:
    book: Gradebook
    heading: Heading

    @property
    def name(self) -> str:
        return "Total so far" if self.book.pending or self.book.unweighted else "Total"

    @property
    def note(self) -> str:
        if not self.book.counted:
            return "nothing graded"
        return f"of {floatformat(self.book.counted_share, -2)}"


class ColumnLinks:
    """Builds the links of all columns.

    `platform` names the connected learning platform, if any. `in_total` has the gradings that are
    sent to it as part of the total.
    """

    def __init__(
        self, *, may_manage: bool, platform: str, in_total: Collection[Grading] = ()
    ) -> None:
        self._may_manage, self._platform, self._in_total = may_manage, platform, in_total
        names = ("detail", "publish", "send", "column")
        self._urls = {name: url_pattern(f"grades:{name}") for name in names}

    def url(self, name: str, grading: Grading) -> str:
        return self._urls[name].format(grading.pk)

    def release(self, column: Column) -> Link | None:
        if not (self._may_manage and column.needs_release):
            return None
        return Link(
            self.url("publish", column.grading), "Release", f"Release {column.grading.name}"
        )

    def actions(self, column: Column) -> list[Link]:
        grading, links = column.grading, []

        def add(name: str, text: str, separator: str = " ") -> None:
            links.append(Link(self.url(name, grading), text, f"{text}{separator}{grading.name}"))

        is_sendable = self._platform and grading not in self._in_total
        if self._may_manage and grading.published_at and is_sendable:
            add("send", f"Send to {self._platform}", ": ")
        if self._may_manage and grading.is_manual:
            add("column", "Edit or import")
        return links


@dataclass(frozen=True)
class Column:
    """A gradebook column. `refused_field` is its weight's input if saving the weights failed."""

    grading: Grading
    book: Gradebook
    cells: Collection[Cell]
    heading: Heading
    links: ColumnLinks
    is_recalculating: bool = False
    sent: Progress | None = None
    refused_field: BoundField | None = None

    @cached_property
    def most(self) -> str:
        return format_number(self.grading.most)

    @property
    def weight(self) -> str:
        return weight_text(self.grading)

    @cached_property
    def share(self) -> str:
        """The grading's percentage of the total, or "" if it has no weight."""
        share = share_of(self.grading, self.book.gradings)
        return "" if share is None else format_number(share)

    @property
    def no_share(self) -> str:
        return "no weight yet" if self.grading.weight is None else "not in the total"

    @property
    def note(self) -> str:
        share = f"{self.share}%" if self.share else self.no_share
        is_provisional = any(cell.is_provisional for cell in self.cells)
        return f"of {self.most} · {share}{' · provisional' * is_provisional}"

    @property
    def is_waiting(self) -> bool:
        """True if the grading has a weight, but too few grades to count towards the total."""
        return bool(self.cells and self.share) and self.grading.pk not in self.book.graded

    @property
    def needs_release(self) -> bool:
        return bool(self._unreleased)

    @property
    def status(self) -> str:
        return self._unreleased or ("Released" if self.cells else "No grades yet")

    @property
    def status_class(self) -> str:
        if self.needs_release:
            return "tone-warn"
        return "tone-good" if self.cells else "soft"

    @property
    def url(self) -> str:
        return self.links.url("detail", self.grading)

    @property
    def release(self) -> Link | None:
        return self.links.release(self)

    @property
    def actions(self) -> list[Link]:
        return self.links.actions(self)

    @cached_property
    def _unreleased(self) -> str:
        counts = {
            "not released": len([cell for cell in self.cells if not cell.is_published]),
            "changed since the release": len([cell for cell in self.cells if cell.is_outdated]),
        }
        text = ", ".join(f"{count} {label}" for label, count in counts.items() if count)
        if self.grading.has_unpublished_changes and not text:
            return "Explanations changed since the release"
        return text
