"""Sakai's gradebook export."""

from __future__ import annotations

import re
from functools import cached_property

from tournament.classroom.grades.platform_export.sheet import Sheet
from tournament.classroom.tables.headings import Meaning


class Sakai(Sheet):
    platform = "Sakai"
    how_to_import = "To import the file in Sakai, go to Gradebook → Import / Export."
    item_pattern = r"^[^*#].*\[[\d.,]+\]$"
    maximum_pattern = r"\[([\d.,]+)\]$"
    percent_pattern = ""  # any column, because the export does not state this gradebook setting
    misread_title_pattern = r"^[*#]|[\[\]]"
    new_heading = "{title} [{most}]"
    feedback_heading = "* {title}"
    sets_new_maximum = True
    encoding = "utf-8-sig"
    quotes_all = True
    unit_help = "See Gradebook → Settings → Grade Entry in Sakai."

    def is_recognised(self) -> bool:
        starts = (["studentid", "studentname"], ["studentid", "name"])
        return bool(self.columns(self.item_pattern)) or self._keys[:2] in starts

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        return {0: Meaning.LOGIN, 1: Meaning.NAME}

    @cached_property
    def copied_columns(self) -> list[int]:
        return [0, 1]

    def _feedback_column(self, column: int) -> int | None:
        return next(iter(self.columns(rf"^\* ?{re.escape(self.title(column))}$")), None)

    def _punctuation(self) -> tuple[str, str]:
        """Sakai expects the same decimal mark and separator that it used in its export."""
        return (",", ";") if self.has_semicolons else super()._punctuation()
