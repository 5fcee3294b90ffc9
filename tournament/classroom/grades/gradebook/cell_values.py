"""Reading what staff type or import into one cell of the gradebook."""

from __future__ import annotations

from decimal import Decimal
from typing import NamedTuple

from django.utils.text import Truncator

from tournament.classroom.grades.models import Override
from tournament.classroom.grades.overrides import EXCUSED
from tournament.classroom.grades.rules import ZERO
from tournament.classroom.marks.text import rounded
from tournament.core.errors import Refusal
from tournament.core.number_parsing import as_thousands, format_number, parse_score

MAX_MARKS = 9999
_EXCUSES = (EXCUSED.lower(), "excused")


class CellValue(NamedTuple):
    kind: str
    value: Decimal

    def __str__(self) -> str:
        return "Excused" if self.kind == Override.Kind.EXCUSE else format_number(self.value)


EXCUSE = CellValue(Override.Kind.EXCUSE, ZERO)


def is_cell_value(text: str) -> bool:
    return text.lower() in _EXCUSES or parse_score(text) is not None


def parse_cell(
    text: str,
    maximum: Decimal,
    *,
    out_of: Decimal | None = None,
    is_extra_credit: bool = False,
    rounds: bool = False,
) -> CellValue | None:
    """Parse a cell's marks, or `EX` for an excused student. Return None if the cell is empty.

    `85%` and `17/20` are proportions of `maximum`, and so is a plain number if `out_of` is given.
    Invalid text raises Refusal. So do over two decimals (as from a formula), unless `rounds` is
    set.
    """
    if not (text := text.strip()):
        return None
    if text.lower() in _EXCUSES:
        return EXCUSE
    if (score := parse_score(text)) is None:
        shown = Truncator(text).chars(30)
        raise Refusal(
            f"“{shown}” is not a grade. Enter a number from 0 to {format_number(maximum)}, a"
            f" percentage, or {EXCUSED} to excuse the student."
        )
    scale = score.out_of or out_of or maximum
    if (large := as_thousands(text)) and large <= scale:
        small = format_number(rounded(score.number))
        raise Refusal(f"{text} is ambiguous. Enter {small} or {large}.")
    value = score.number * maximum / scale
    if value > MAX_MARKS or (rounded(value) > maximum and not is_extra_credit):
        raise Refusal(f"{text} is above the maximum of {format_number(out_of or maximum)}.")
    if value != rounded(value) and not (rounds or score.out_of):
        raise Refusal(f"{text} has more than two decimal places.")
    return CellValue(Override.Kind.SET, rounded(value))
