"""The table of what each agent did, with the same wording wherever it is shown."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from pacman_engine.match.analysis.figures import FIGURES
from pacman_engine.match.analysis.history import History, total
from pacman_engine.match.analysis.stalls import Stall


class Column(NamedTuple):
    key: str
    label: str
    explanation: str


class Totals(NamedTuple):
    """An agent's figures, which can be added up over matches. `stuck` is a number of turns."""

    delivered: int
    lost: int
    kills: int
    deaths: int
    stuck: int
    turns: int

    def text(self, column: Column) -> str:
        if column.key == "stuck":
            return percentage(self.stuck, self.turns)
        return str(getattr(self, column.key))


class Row(NamedTuple):
    """An agent's statistics in one match. `moves` has the frames of each column's events."""

    agent: int
    totals: Totals
    moves: dict[str, list[int]]

    @property
    def label(self) -> str:
        return f"Agent {self.agent}"


def _column(key: str, figure: str) -> Column:
    return Column(key, FIGURES[figure].label, FIGURES[figure].explanation)


_CARRIED = (_column("delivered", "food_delivered"), _column("lost", "food_lost"))
_EATEN = (Column("delivered", "Food eaten", "Food that the agent ate, which scores at once"),)
_COMMON = (
    _column("kills", "kills"),
    _column("deaths", "deaths"),
    Column("stuck", "Stuck", "Time spent on the same few cells without progress, except on guard"),
)


def columns(carries_food: bool) -> tuple[Column, ...]:
    return (*(_CARRIED if carries_food else _EATEN), *_COMMON)


def percentage(part: int, whole: int) -> str:
    """Format a share as a percentage, rounded down so that 100% is exact."""
    return f"{100 * part // max(1, whole)}%"


def build_row(history: History, agent: int, stalls: Sequence[Stall]) -> Row:
    scored = [one for one in history.scored if one.agent == agent]
    kills = [one for one in history.deaths if one.killer == agent]
    deaths = [one for one in history.deaths if one.agent == agent]
    totals = Totals(
        delivered=total(scored),
        lost=sum(one.lost for one in deaths),
        kills=len(kills),
        deaths=len(deaths),
        stuck=sum(one.turns for one in stalls),
        turns=len(history.turns(agent)),
    )
    moves = {
        "delivered": [one.move for one in scored],
        "lost": [one.move for one in deaths if one.lost],
        "kills": [one.move for one in kills],
        "deaths": [one.move for one in deaths],
        "stuck": [one.first for one in stalls],
    }
    return Row(agent, totals, moves)
