"""Looking up a rank or a percentage in a part's table, and explaining the resulting marks."""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal
from fractions import Fraction
from typing import NamedTuple

from pacman_engine.match.text import ordinal
from tournament.core.exact_numbers import Exact, exact, to_hundredths, to_places
from tournament.core.number_parsing import format_number

from .scheme import LAST, Part, Scheme
from .text import marks

_MAX_PLACES = 6


class Found(NamedTuple):
    marks: Exact
    sentence: str


class _Step(NamedTuple):
    """A table row. Ranks are negated, so a higher `position` is always the better result."""

    position: Exact
    marks: Exact
    text: str
    is_reached: bool


def by_percent(part: Part, scheme: Scheme, percent: Fraction, phrase: str) -> Found:
    reached = {at: scheme.reaches(percent, at) for at, _ in part.rows}
    steps = [
        _Step(exact(at), exact(worth), f"{format_number(at)}% ({marks(worth)})", reached[at])
        for at, worth in part.rows
    ]
    return _look_up(part, steps, percent, f"{phrase} ({percent_text(percent, reached)})")


def by_rank(part: Part, rank: int, teams: int) -> Found:
    """Look up a rank's marks. The row for last place is ignored if a numbered row covers it."""
    rows = {int(at): worth for at, worth in part.rows if at != LAST}
    if part.rows[-1].at == LAST and teams > max(rows, default=0):
        rows[teams] = part.rows[-1].marks
    steps = [
        _Step(-at, exact(worth), f"{ordinal(at)} ({marks(worth)})", rank <= at)
        for at, worth in rows.items()
    ]
    return _look_up(part, steps[::-1], -rank, f"{ordinal(rank)} of {teams}")


def percent_text(percent: Fraction, reached: Mapping[Decimal, bool]) -> str:
    """Format a percentage, with enough decimals to show which thresholds it has `reached`."""
    for places in range(1, _MAX_PLACES + 1):
        shown = to_places(percent, places)
        if all((shown >= at) == is_reached for at, is_reached in reached.items()):
            break
    return f"{format_number(shown)}%"


def _look_up(part: Part, steps: list[_Step], position: Exact, subject: str) -> Found:
    reached = [number for number, step in enumerate(steps) if step.is_reached]
    if not reached:
        return _found(0, f"{subject} falls short of {steps[0].text}")
    lower, *higher = steps[reached[-1] :]
    if not higher or position <= lower.position:
        return _found(lower.marks, f"{subject} reaches {lower.text}")
    upper = higher[0]
    if not part.has_lines:
        return _found(lower.marks, f"{subject} reaches {lower.text}, but not {upper.text}")
    along = Fraction(position - lower.position, upper.position - lower.position)
    value = lower.marks + along * (upper.marks - lower.marks)
    return _found(value, f"{subject} lies between {lower.text} and {upper.text}")


def _found(value: Exact, clause: str) -> Found:
    return Found(value, f"{clause}: {to_hundredths(value)}.")
