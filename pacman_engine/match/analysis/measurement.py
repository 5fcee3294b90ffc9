"""Everything that a site counts in a match once, and keeps for longer than the replay."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from pacman_engine.match.analysis.figures import FIGURES, count_figures
from pacman_engine.match.analysis.history import History, agents_of
from pacman_engine.match.analysis.maps import pack_maps
from pacman_engine.match.analysis.story import Story, story_of
from pacman_engine.match.fuel import FuelDoc, fuel_to_seconds
from pacman_engine.match.log import LogDoc
from pacman_engine.state import State
from pacman_engine.teams.faults import Side

_DIGITS = 6
_POSITIONS = {key: position for position, key in enumerate(FIGURES)}


class TimeUsed(NamedTuple):
    """The seconds that a side used for all its moves, its slowest move and its slower start-up.

    The start-up is known only if fuel was counted. A call that timed out is not included.
    """

    moves: float
    slowest: float
    slowest_move: int
    startup: float | None


class Measurement(NamedTuple):
    """The counts of one match, which are stored as JSON in the order of the fields.

    `figures` has the values of `FIGURES`, and `times` the `TimeUsed`, each for red and then blue.
    """

    starter: int
    figures: Sequence[Sequence[int]]
    story: Story
    times: Sequence[TimeUsed | None]

    @classmethod
    def of(cls, stored: Sequence[Any]) -> Measurement:
        starter, figures, story, times = stored
        return cls(starter, figures, Story(*story), [one and TimeUsed(*one) for one in times])

    def figure(self, side: str, key: str) -> int:
        return self.figures[side == Side.BLUE][_POSITIONS[key]]

    def figures_of(self, side: str) -> dict[str, int]:
        return dict(zip(FIGURES, self.figures[side == Side.BLUE], strict=True))


Measured = tuple[Measurement, str]
"""A match's counts and its packed maps."""


def measure(
    replay: Mapping[str, Any], states: Sequence[State], logs: Mapping[str, LogDoc]
) -> Measured:
    """Count a valid match. `logs`, by side, are read only if the replay has no fuel record."""
    history, fuel = History(replay, states), fuel_record(replay)
    counts = [count_figures(history, side) for side in Side]
    times = [_metered_time(fuel, side) if fuel else _logged_time(logs.get(side)) for side in Side]
    figures = [[own[key] for key in FIGURES] for own in counts]
    return Measurement(replay["starter"], figures, story_of(states), times), pack_maps(history)


def fuel_record(replay: Mapping[str, Any]) -> FuelDoc | None:
    fuel: FuelDoc | None = replay.get("evidence", {}).get("fuel")
    return fuel


def _metered_time(fuel: FuelDoc, side: Side) -> TimeUsed:
    own, startups = fuel[side], [fuel["startup"][agent] for agent in agents_of(side)]
    moves, slowest, startup = (
        round(fuel_to_seconds(one), _DIGITS)
        for one in (own["total"] - sum(startups), own["largest"], max(startups))
    )
    return TimeUsed(moves, slowest, own["largest_move"], startup)


def _logged_time(log: LogDoc | None) -> TimeUsed | None:
    if log is None:
        return None
    seconds = log["seconds"]
    return TimeUsed(seconds["total"], seconds["slowest"], seconds["slowest_move"], None)
