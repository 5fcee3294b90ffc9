"""Blackboard's Grade Center download."""

from __future__ import annotations

from decimal import Decimal
from functools import cached_property

from tournament.classroom.grades.platform_export.sheet import Sheet
from tournament.classroom.tables.headings import Meaning, meaning_of
from tournament.core.number_parsing import as_thousands, parse_number


class Blackboard(Sheet):
    platform = "Blackboard"
    how_to_import = "To import the file in Blackboard, go to Grade Center → Work Offline → Upload."
    item_pattern = r"\|\d+$"
    # The maximum of a calculated column is a phrase, such as "up to 100".
    computed_pattern = r"^(Weighted )?Total \[|\[[^][:]*: ?[^][\d\s][^][]*\] ?\|\d+$"
    maximum_pattern = r"\[[^][:]*: ?(\d(?:[\d., ]*\d)?)[^][]*\] ?\|\d+$"
    percent_pattern = r"(?i)(percent|prozent|pourcent|porcent)[^][]*\] ?\|\d+$"
    scale_pattern = r"\d (Complete/Incomplete|Text)\] ?\|\d+$"
    encoding = "utf-16-le"
    separator = "\t"
    quotes_all = True

    def is_recognised(self) -> bool:
        has_own_columns = {"lastaccess", "availability"} <= {*self._keys}
        return has_own_columns or bool(self.columns(self.item_pattern))

    def validate(self) -> None:
        # A full export in any language has six columns before its first grade column.
        is_full = min(self.columns(self.item_pattern), default=0) >= 6
        has_login = Meaning.LOGIN in map(meaning_of, self.header)
        self._require(has_login or is_full, "the Username column")
        super().validate()

    @cached_property
    def meanings(self) -> dict[int, Meaning]:
        found = self._meanings_of_headings(range(len(self.header)))
        if Meaning.LOGIN not in found.values():
            found |= {0: Meaning.LAST, 1: Meaning.FIRST, 2: Meaning.LOGIN}
        return found

    def _parse_maximum(self, text: str, column: int) -> Decimal | None:
        """Parse a maximum. A number such as `1,000` is accepted only under an English heading."""
        if (large := as_thousands(text)) is None:
            return parse_number(text)
        if "[Total Pts:" not in self.header[column]:
            return None
        return large if "," in text else parse_number(text)
