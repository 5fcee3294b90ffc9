"""The wording of figures that several cards share."""

from __future__ import annotations

from collections.abc import Sequence

from pacman_engine.match.analysis.figures import Habit
from tournament.core.plurals import counted, listed
from tournament.results.statistics.findings import Failure, Weakness
from tournament.results.statistics.overview import Overview
from tournament.results.statistics.sums import Record
from tournament.results.team_matches import RANDOM_MAZES

DASH = "\N{EN DASH}"


def number_of(number: int, noun: str, plural: str = "") -> str:
    """Return `counted`, with thousands separators."""
    return counted(number, noun, plural).replace(str(number), f"{number:,}", 1)


def matches(number: int) -> str:
    return number_of(number, "match", "matches")


def times(number: int) -> str:
    return "once" if number == 1 else f"{number:,} times"


def signed_correlation(value: float) -> str:
    return f"{value:+.2f}".replace("-", "\N{MINUS SIGN}")


def joined(parts: Sequence[str]) -> str:
    return f"{', '.join(parts[:-1])} and {parts[-1]}" if parts[1:] else parts[0]


def layout_label(name: str) -> str:
    return "random mazes" if name == RANDOM_MAZES else name


def habit_value(habit: Habit, value: float | None) -> str:
    if value is None:
        return DASH
    return f"{value:.0%}" if habit.is_share else f"{value:,.1f}"


def habit_unit(habit: Habit) -> str:
    """Return the unit of an average, or "" if the habit's label has it."""
    return "" if habit.per else "per match"


def record_text(record: Record) -> str:
    return f"{record.won:,}{DASH}{record.drawn:,}{DASH}{record.lost:,}"


def weakness_text(weakness: Weakness, where: str, elsewhere: str) -> str:
    own, rest = weakness.record, weakness.rest
    return (
        f"{weakness.team.team} is weak {where}: it lost {own.lost:,} and won {own.won:,} of"
        f" {matches(own.matches)}, but won {rest.won:,} of {rest.matches:,} {elsewhere}."
    )


def weak_layout_text(weakness: Weakness) -> str:
    return weakness_text(weakness, f"on {layout_label(weakness.name)}", "elsewhere")


def failure_text(failure: Failure) -> str:
    own, rest = failure.record, failure.rest
    return (
        f"{failure.team.team} forfeited {own.forfeited:,} of {matches(own.matches)} on"
        f" {listed([*map(layout_label, failure.layouts)], 6)}, but {rest.forfeited:,} of"
        f" {rest.matches:,} elsewhere."
    )


def gaps(overview: Overview) -> list[str]:
    """Return a sentence for each kind of match that the figures lack."""
    counting, lost = (overview.lacking(is_counting=one) for one in (True, False))
    notes = {
        f"Not included yet: {matches(overview.pending)}. Reload in a minute.": overview.pending,
        f"Styles and maps still lack {matches(counting)}, which the site is counting.": counting,
        f"Styles and maps lack {number_of(lost, 'older match', 'older matches')}, for which no"
        " replay was left to count.": lost,
    }
    return [text for text, number in notes.items() if number] + _other_games(overview)


def _other_games(overview: Overview) -> list[str]:
    others = [one.name for one in overview.tournaments if one not in overview.comparable]
    if not others:
        return []
    return [
        f"The teams' figures leave out {listed(others, 3)}, whose rules or match length differ from"
        f" those of {overview.main}."
    ]
