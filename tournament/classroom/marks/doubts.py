"""Warnings about percentages that are probably mistakes, such as 0.5 for 50%.

They are not errors, because earlier versions accepted such values.
"""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal

from .scheme import WITH_TABLE, Measure, Part, Scheme
from .text import plain

_ABOVE_TWO_THIRDS = Decimal(67)
_TWO_THIRDS = "Two wins in three are 66.67%, which falls short of 67%. To include them, use 66.67."


def scheme_doubts(scheme: Scheme) -> list[str]:
    return list(dict.fromkeys(text for part in scheme.parts for text in _part_doubts(part) if text))


def penalty_doubts(daily: Decimal | None, cap: Decimal | None) -> list[str]:
    found = _as_fraction("late penalty", daily), _as_fraction("highest late penalty", cap)
    return list(filter(None, found))


def _part_doubts(part: Part) -> Iterator[str]:
    has_shares = part.measure in WITH_TABLE and part.measure is not Measure.RANK
    thresholds = [row.at for row in part.rows] if has_shares else []
    # Beside higher thresholds, 1% is the usual way to say "at least one win".
    for at in thresholds:
        yield _as_fraction("threshold", at) if at < 1 or at == thresholds[-1] else ""
    condition = part.condition.win_rate if part.condition else None
    yield _as_fraction("condition", condition)
    if _ABOVE_TWO_THIRDS in (condition, part.win_rate, *([] if part.has_lines else thresholds)):
        yield _TWO_THIRDS


def _as_fraction(name: str, number: Decimal | None) -> str:
    if not number or number > 1:
        return ""
    typed, meant = plain(number), plain(100 * number)
    return f"The {name} is a percentage, so {typed} means {typed}%. For {meant}%, enter {meant}."
