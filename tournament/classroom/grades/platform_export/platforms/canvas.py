"""Canvas's gradebook export."""

from __future__ import annotations

import re
from functools import cached_property

from tournament.classroom.grades.platform_export.sheet import NEW, Sheet
from tournament.classroom.tables.cells import is_number
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.table_reader import cell_text


class Canvas(Sheet):
    platform = "Canvas"
    how_to_import = "To import the file in Canvas, go to Grades → Import."
    item_pattern = r"\(\d+\)$"
    computed_pattern = r"(Current|Final|Override) (Score|Grade|Points|Status)"
    misread_title_pattern = f"{computed_pattern}|{item_pattern}"
    new_heading = "{title}"
    sets_new_maximum = True
    key_meaning = None

    def is_recognised(self) -> bool:
        keys = self._keys
        return (
            keys[:2] == ["student", "id"]
            or keys[:3] == ["lastname", "firstname", "id"]
            or ("id" in keys[1:3] and "sisloginid" in keys)
        )

    def validate(self) -> None:
        self._require(self._section is not None, "the Section column")
        super().validate()

    @cached_property
    def _section(self) -> int | None:
        """The index of the Section column, the last column that describes a person."""
        keys = self._keys
        if "section" in keys:
            return keys.index("section")
        ids = ("sisloginid", "integrationid", "rootaccount")
        after = max((at + 1 for at, one in enumerate(keys) if one in ids), default=len(keys))
        is_translated = keys[0] not in ("student", "lastname") and after < len(keys)
        return after if is_translated and after not in self.columns(self.item_pattern) else None

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        return self._meanings_of_headings(self.copied_columns)

    @cached_property
    def copied_columns(self) -> list[int]:
        return [*range((self._section or 0) + 1)]

    @cached_property
    def items(self) -> list[int]:
        if found := self.columns(self.item_pattern):  # only assignments have a number
            return [at for at in found if at not in self.copied_columns]
        return self._not_computed(range(self.copied_columns[-1] + 1, len(self.header)))

    def _is_person(self, cells: list[str]) -> bool:
        """Return False for extra header rows, in which the columns after the name are empty."""
        return bool("".join(cells[1 : self.copied_columns[-1]]).strip())

    def _stated_maximum(self, column: int) -> str:
        above = [cells for _, cells in self.rows[:3] if not self._is_person(cells)]
        return next((text for cells in above if is_number(text := cell_text(cells, column))), "")

    def column_problem(self, column: int, title: str) -> str:
        if column != NEW and (found := re.search(self.computed_pattern, self.header[column])):
            return (
                f"Canvas does not import a column with “{found[0]}” in its title. Rename the"
                " assignment in Canvas and export again."
            )
        return super().column_problem(column, title)

    def row_problem(self, cells: list[str]) -> str:
        return "This is Canvas's test student." if cell_text(cells, 0) == "Student, Test" else ""

    def _extra_header_rows(self, column: int, at: int, new_maximum: str) -> list[dict[int, str]]:
        if not self.has_maximum(column):
            return []
        maximum = new_maximum if column == NEW else str(self.most(column))
        return [{0: "    Points Possible", at: maximum}]
