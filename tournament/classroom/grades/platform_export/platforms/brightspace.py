"""Brightspace's grade export."""

from __future__ import annotations

from functools import cached_property

from tournament.classroom.grades.platform_export.sheet import IDENTIFYING, Sheet
from tournament.classroom.tables.cells import column_of, values_in
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.table_reader import cell_text

_END_OF_LINE = "endoflineindicator"


class Brightspace(Sheet):
    platform = "Brightspace"
    how_to_import = "To import the file in Brightspace, go to Grades → Import."
    item_pattern = r" Points Grade( <.*>)?$| <[^<>:]+: ?\d[^<>]*>$"
    # In every language, the maximum is the first detail after the item's type.
    maximum_pattern = r" <[^<>:]+: ?(\d[\d.,]*(?: \d{3}\b[\d.,]*)?)[^<>]*>$"
    scale_pattern = r"(?i) <(Pass/?Fail|Select ?Box)\b[^<>]*>$"
    new_heading = "{title} Points Grade"
    above_maximum = "Brightspace would lower this grade to the maximum."
    key_meaning = None

    def is_recognised(self) -> bool:
        return self._closing_column is not None or bool(self.columns(self.item_pattern))

    def validate(self) -> None:
        self._require(self._closing_column is not None, "the End-of-Line Indicator column")
        has_ids = {"username", "orgdefinedid"} & {*self._keys} or self._marked_columns
        self._require(bool(has_ids), "a Username or OrgDefinedId column")
        super().validate()

    @cached_property
    def _closing_column(self) -> int | None:
        """The index of the End-of-Line Indicator column, whose cells are all `#`."""
        if _END_OF_LINE in self._keys:
            return self._keys.index(_END_OF_LINE)
        last = len(self.header) - 1
        return last if set(values_in(column_of(self.rows, last))) == {"#"} else None

    @cached_property
    def _marked_columns(self) -> list[int]:
        """The student number and username columns. They come first, and start with `#`."""
        first = range(min(2, len(self.header) - 1))
        columns = (values_in(column_of(self.rows, at)) for at in first)
        return [at for at, cells in enumerate(columns) if {text[0] for text in cells} == {"#"}]

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        found, marked = self._meanings_of_headings(range(len(self.header))), self._marked_columns
        order = (Meaning.NUMBER, Meaning.LOGIN)[2 - len(marked) :]
        for at, meaning in zip(marked, order, strict=True):
            if found.get(at) not in IDENTIFYING:
                found[at] = meaning
        return found

    def row_problem(self, cells: list[str]) -> str:
        if cell_text(cells, self.copied_columns[-1]) != "#":
            return "This row does not end with #, so Brightspace would reject it."
        return ""
