"""Exact numbers for points and marks, so that no rank or threshold depends on a rounding error."""

from __future__ import annotations

from decimal import Decimal
from fractions import Fraction
from math import floor

from tournament.core.number_parsing import format_number

Exact = int | Fraction


def exact(number: float | Decimal) -> Exact:
    """Convert a number to a fraction, so that 0.1 is exactly 1/10. Whole numbers become `int`."""
    return int(number) if number == int(number) else Fraction(str(number))


def to_places(number: Exact, places: int) -> Decimal:
    """Round `number` to `places` decimal places, with halves rounded away from zero."""
    digits = floor(abs(number) * 10**places + Fraction(1, 2))
    return Decimal(digits if number >= 0 else -digits).scaleb(-places)


def to_hundredths(number: Exact) -> Decimal:
    return to_places(number, 2)


def to_text(number: Exact) -> str:
    """Return the number with at most two decimals, and no trailing zeros."""
    return str(number) if isinstance(number, int) else format_number(to_hundredths(number))


def to_plain(number: Exact) -> int | float:
    """Return an int, or a float rounded to two decimals, for JSON, TOML or a spreadsheet."""
    return int(number) if number.denominator == 1 else float(to_hundredths(number))
