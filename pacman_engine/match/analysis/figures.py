"""The figures that are counted for each side of a match, and the habits that they average to.

This is the only description of them. Pages, exports and the API follow `FIGURES` and `HABITS`.
"""

from __future__ import annotations

from typing import NamedTuple

from pacman_engine.match.analysis.history import History, agents_of, total
from pacman_engine.teams.faults import Side


class Figure(NamedTuple):
    key: str
    label: str
    explanation: str


FIGURES = {
    one.key: one
    for one in (
        Figure("turns", "Turns", "Moves made"),
        Figure("attack_turns", "Turns in attack", "Moves that ended in the opponent's half"),
        Figure("food_delivered", "Food delivered", "Food that scored"),
        Figure("food_conceded", "Food conceded", "Food with which the opponent scored"),
        Figure("trips", "Trips home", "Times that food was brought home"),
        Figure("food_lost", "Food lost", "Food that was dropped on being eaten"),
        Figure("capsules", "Capsules", "Capsules eaten"),
        Figure("kills", "Kills", "Opponents eaten"),
        Figure("deaths", "Deaths", "Times eaten by an opponent"),
    )
}
"""Sites store the figures of a side as a list in this order, so a change needs a migration."""


class Habit(NamedTuple):
    """An average that describes how a team plays: a `figure` per match, or `per` another figure.

    `more` and `less` complete "The team …". A habit that `is_score` is a part of the score, so it
    is no news that it goes with winning.
    """

    label: str
    figure: str
    more: str
    less: str
    per: str = ""
    is_share: bool = False
    is_score: bool = False


HABITS = (
    Habit("Turns in attack", "attack_turns", "attacks more", "attacks less", "turns", True),
    Habit(
        "Food per trip", "food_delivered", "carries more per trip", "carries less per trip", "trips"
    ),
    Habit("Food delivered", "food_delivered", "scores more", "scores less", is_score=True),
    Habit("Food conceded", "food_conceded", "concedes more", "concedes less", is_score=True),
    Habit("Capsules", "capsules", "eats more capsules", "eats fewer capsules"),
    Habit("Deaths", "deaths", "is eaten more often", "is eaten less often"),
)
"""Kills and lost food are no habits, because they depend more on the opponent than on the team."""


def count_figures(history: History, side: Side) -> dict[str, int]:
    """Return the `FIGURES` of a side. Where food scores at once, it makes no trips."""
    agents, scored, deaths = agents_of(side), history.scored_by(side), history.deaths_of(side)
    eaters = (one.agent_moved for one in history.states if one.capsule_eaten)
    return {
        "turns": sum(len(history.turns(agent)) for agent in agents),
        "attack_turns": sum(len(history.attacking_turns(agent)) for agent in agents),
        "food_delivered": total(scored),
        "food_conceded": total(history.scored_by(side.other)),
        "trips": len(scored) if history.rules.carries_food else 0,
        "food_lost": sum(one.lost for one in deaths),
        "capsules": sum(agent in agents for agent in eaters),
        "kills": len(history.deaths) - len(deaths),
        "deaths": len(deaths),
    }
