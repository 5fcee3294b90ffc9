"""A table of habits that compares two submissions, with every team as a dot on each row's scale."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from statistics import median
from typing import NamedTuple

from pacman_engine.match.analysis.figures import FIGURES, HABITS, Habit
from tournament.results.statistics.findings import clear_differences
from tournament.results.statistics.overview import TeamStatistics
from tournament.web.statistics.cards import percent
from tournament.web.statistics.text import habit_unit, habit_value, joined

_MAX_NAMED = 3


class Strip(NamedTuple):
    """A habit. `own`, `other` and `dots` are positions in percent, or empty if unknown."""

    label: str
    unit: str
    explanation: str
    values: Sequence[str]
    own: str
    other: str
    dots: Sequence[str]
    is_finding: bool


@dataclass(frozen=True)
class StyleStrips:
    """`names` are the headings for `own` and `other`. The class's median is over `teams`."""

    names: tuple[str, str]
    own: TeamStatistics
    other: TeamStatistics | None
    teams: Sequence[TeamStatistics] = ()

    template = "statistics/_style_strips.html"

    @property
    def strips(self) -> list[Strip]:
        clear = clear_differences(self.own, self.other) if self.other else []
        return [strip for habit in HABITS if (strip := self._strip(habit, habit in clear))]

    def _strip(self, habit: Habit, is_finding: bool) -> Strip | None:
        pair = [self.own.mean(habit), self.other.mean(habit) if self.other else None]
        peers = (one.mean(habit) for one in self.teams if not one.team.is_baseline)
        everyone = [value for value in peers if value is not None]
        known = [value for value in (*pair, *everyone) if value is not None]
        if not known:
            return None
        highest = max(known) or 1
        own, other = ("" if value is None else percent(value / highest) for value in pair)
        values = pair[: 2 if self.other else 1]
        values += [median(everyone) if everyone else None] if self.teams else []
        return Strip(
            *(habit.label, habit_unit(habit), FIGURES[habit.figure].explanation),
            [habit_value(habit, value) for value in values],
            *(own, other, sorted({percent(round(value / highest, 2)) for value in everyone})),
            is_finding,
        )


def differences_text(one: TeamStatistics, other: TeamStatistics) -> str:
    """Return the clear differences, such as "attacks less (20% against 46%)", or "".

    Habits come before the parts of the score, because they say what to change.
    """
    parts = []
    for habit in sorted(clear_differences(one, other), key=lambda habit: habit.is_score):
        own, others = one.habits[habit].mean, other.habits[habit].mean
        values = habit_value(habit, own), habit_value(habit, others)
        if values[0] != values[1]:
            numbers = f"{values[0]} against {values[1]} {habit_unit(habit)}".strip()
            parts.append(f"{habit.more if own > others else habit.less} ({numbers})")
    return joined(parts[:_MAX_NAMED]) if parts else ""
