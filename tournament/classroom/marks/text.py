"""The rounding of marks, and phrases for them."""

from __future__ import annotations

from decimal import ROUND_HALF_UP, Decimal

from tournament.core.number_parsing import format_number


def rounded(value: Decimal) -> Decimal:
    return value.quantize(Decimal("0.01"), ROUND_HALF_UP)


def plain(number: Decimal) -> str:
    return format_number(Decimal(number))


def marks(number: Decimal) -> str:
    return f"{plain(number)} mark{'' if number == 1 else 's'}"


def format_score(value: Decimal, maximum: Decimal) -> str:
    return f"{plain(value)} of {plain(maximum)}"


def score(value: Decimal, maximum: Decimal) -> str:
    return f"{plain(value)} of {marks(maximum)}"
