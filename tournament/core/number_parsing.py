"""Parsing and formatting of numbers that have a point or a comma as the decimal sign."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import NamedTuple

_GROUPED = re.compile(
    r"(?P<whole>[1-9][0-9]{0,2}(?P<sign>[.,' ])[0-9]{3}(?:(?P=sign)[0-9]{3})*)"
    r"(?:(?!(?P=sign))[.,](?P<fraction>[0-9]+))?"
)


_PLAIN = re.compile(r"[0-9]+[.,]?[0-9]*|[.,][0-9]+")


_AMBIGUOUS = re.compile(r"[1-9][0-9]{0,2}[.,][0-9]{3}")


_PROPORTION = re.compile(
    r"(?i)(?P<number>[^%/a-z]+)(?:[%\uff05]|(?:/|out of|of|von|sur)(?P<out_of>[^%/a-z]+))"
)


_MAX_LENGTH = 30


class Score(NamedTuple):
    number: Decimal
    out_of: Decimal | None  # None for a number without a unit


def parse_number(text: str) -> Decimal | None:
    """Return the non-negative number in `text`, or None if there is none.

    A single point or comma is the decimal sign, so `25.000` is 25. Thousands separators are
    accepted where they cannot be a decimal sign, as in `1,000.50` and `1 000`.
    """
    text = " ".join(text.split())
    if len(text) > _MAX_LENGTH:
        return None
    if _PLAIN.fullmatch(text):
        return Decimal(text.replace(",", "."))
    if found := _GROUPED.fullmatch(text):
        whole = found["whole"].replace(found["sign"], "")
        return Decimal(f"{whole}.{found['fraction'] or ''}")
    return None


def parse_score(text: str) -> Score | None:
    """Return the score in text such as `17`, `85%` or `17/20`, or None if there is none."""
    if not (found := _PROPORTION.fullmatch(text.strip())):
        number = parse_number(text)
        return None if number is None else Score(number, None)
    number, out_of = parse_number(found["number"]), parse_number(found["out_of"] or "100")
    return Score(number, out_of) if number is not None and out_of else None


def as_thousands(text: str) -> Decimal | None:
    """Parse an ambiguous number such as `1,200` or `1.200` as 1200.

    Returns None for text of any other form, such as `1,2` or `1200`.
    """
    return Decimal(re.sub("[.,]", "", text)) if _AMBIGUOUS.fullmatch(text) else None


def format_number(number: Decimal) -> str:
    """Return the number without trailing zeros or an exponent."""
    return f"{number.normalize():f}"
