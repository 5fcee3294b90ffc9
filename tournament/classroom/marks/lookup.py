"""Looking up a rank or a percentage in a part's table, with a sentence that can be checked."""

from __future__ import annotations

from collections.abc import Iterable
from fractions import Fraction
from typing import NamedTuple

from pacman_engine.match.text import ordinal
from tournament.core.exact_numbers import Exact, exact, to_hundredths, to_places
from tournament.core.number_parsing import format_number

from .scheme import LAST, Part
from .text import marks

_MAX_PLACES = 6


class Found(NamedTuple):
    marks: Exact
    sentence: str


class _Step(NamedTuple):
    """A row in which a higher `position` is always the better result."""

    position: Exact
    marks: Exact
    text: str


def by_percent(part: Part, percent: Fraction, phrase: str) -> Found:
    steps = [
        _Step(exact(at), exact(worth), f"{format_number(at)}% ({marks(worth)})")
        for at, worth in part.rows
    ]
    shown = percent_text(percent, (step.position for step in steps))
    return _look_up(part, steps, percent, f"{phrase} ({shown})")


def by_rank(part: Part, rank: int, teams: int) -> Found:
    """The row for the last rank is left out if another row already covers that rank."""
    rows = {int(at): worth for at, worth in part.rows if at != LAST}
    if part.rows[-1].at == LAST and teams > max(rows, default=0):
        rows[teams] = part.rows[-1].marks
    steps = [
        _Step(-at, exact(worth), f"{ordinal(at)} ({marks(worth)})") for at, worth in rows.items()
    ]
    return _look_up(part, steps[::-1], -rank, f"{ordinal(rank)} of {teams}")


def percent_text(percent: Fraction, thresholds: Iterable[Exact]) -> str:
    """Use one decimal, or as many as it takes to be on the true side of every threshold."""
    sides = [(one, percent >= one) for one in thresholds]
    for places in range(1, _MAX_PLACES + 1):
        shown = to_places(percent, places)
        if all((exact(shown) >= one) == is_reached for one, is_reached in sides):
            break
    return f"{format_number(shown)}%"


def _look_up(part: Part, steps: list[_Step], position: Exact, subject: str) -> Found:
    reached = sum(step.position <= position for step in steps)
    if not reached:
        return _found(0, f"{subject} falls short of {steps[0].text}")
    lower = steps[reached - 1]
    if reached == len(steps) or position == lower.position:
        return _found(lower.marks, f"{subject} reaches {lower.text}")
    upper = steps[reached]
    if not part.has_lines:
        return _found(lower.marks, f"{subject} reaches {lower.text}, but not {upper.text}")
    along = Fraction(position - lower.position, upper.position - lower.position)
    value = lower.marks + along * (upper.marks - lower.marks)
    return _found(value, f"{subject} lies between {lower.text} and {upper.text}")


def _found(value: Exact, clause: str) -> Found:
    return Found(value, f"{clause}: {to_hundredths(value)}.")
