"""Conditions for the tips on food that was never brought home, or only in small loads."""

from __future__ import annotations

from collections.abc import Iterable

from pacman_engine.match.analysis.loss import Loss, mostly
from pacman_engine.state import AGENTS

_DECIDING_TURNS = 3  # after a raid's last piece of food, in which the agent turns back
_HOMEWARD_STEPS = 3


def carrier(loss: Loss) -> int:
    """Return the team's agent that carries the most food when the match ends."""
    return max(loss.own, key=lambda agent: loss.at(-1, agent).carrying)


def could_deliver(loss: Loss, agent: int, end: int, load: int) -> bool:
    """Return True if the agent could have brought at least half of `load` food home.

    Only its last trip into the opponent's half before frame `end` is considered.
    """
    return any(
        2 * loss.at(turn, agent).carrying >= load and loss.can_get_home(turn, agent)
        for turn in loss.raid(agent, end)
    )


def _has_time(loss: Loss, turn: int, agent: int) -> bool:
    return loss.steps_home(turn, agent) <= len(range(turn, loss.history.moves, AGENTS))


def _last_chance(loss: Loss) -> int | None:
    """Return the last turn on which the carrier had food, and enough moves to bring it home."""
    agent = carrier(loss)
    turns = loss.raid(agent, loss.history.moves)
    chances = (one for one in turns if loss.at(one, agent).carrying and _has_time(loss, one, agent))
    return max(chances, default=None)


def moves_ran_out(loss: Loss) -> bool:
    return not loss.history.states[-1].over


def opponent_ended_the_match(loss: Loss) -> bool:
    final = loss.history.states[-1]
    return final.over and final.agent_moved in loss.enemies


def could_have_finished_first(loss: Loss) -> bool:
    """Return True if the team once held enough food to end the match, and could get it home."""
    history = loss.history

    def is_chance(turn: int) -> bool:
        carriers = (one for one in loss.own if loss.at(turn, one).carrying)
        return loss.has_enough_food(turn) and all(
            loss.steps_home(turn, one) * AGENTS < history.moves - turn
            and loss.can_get_home(turn, one)
            for one in carriers
        )

    return opponent_ended_the_match(loss) and any(map(is_chance, history.turns(carrier(loss))))


def _has_eaten(loss: Loss, turns: Iterable[int]) -> bool:
    return any(loss.history.states[turn + 1].food_eaten for turn in turns)


def _was_kept_from_home(loss: Loss, last_chance: int) -> bool:
    """Return True if a ghost, rather than more food, kept the carrier from getting home.

    The carrier must have met a ghost on its way home, or have stopped eating with a ghost near. It
    is not enough that a ghost could have blocked a route that the carrier never took.
    """
    agent, load = carrier(loss), loss.at(-1, carrier(loss)).carrying
    if loss.can_get_home(last_chance, agent):
        return False
    turns = loss.raid(agent, loss.history.moves)

    def was_turned_away(turn: int) -> bool:
        walk = range(turn - AGENTS * _HOMEWARD_STEPS, turn, AGENTS)
        return (
            loss.steps_home(walk[0], agent) - loss.steps_home(turn, agent) == _HOMEWARD_STEPS
            and not _has_eaten(loss, walk)
            and 2 * loss.at(turn, agent).carrying > load
            and loss.is_ghost_near(turn, agent)
            and not loss.can_get_home(turn, agent)
        )

    late = [one for one in turns if one >= last_chance]
    has_fled = not _has_eaten(loss, late) and mostly(loss.is_ghost_near(one, agent) for one in late)
    in_time = (one for one in turns[_HOMEWARD_STEPS:] if one <= last_chance)
    return has_fled or any(map(was_turned_away, in_time))


def missed_the_last_chance(loss: Loss) -> bool:
    turn = _last_chance(loss)
    return moves_ran_out(loss) and turn is not None and not _was_kept_from_home(loss, turn)


def was_cut_off(loss: Loss) -> bool:
    agent, turn = carrier(loss), _last_chance(loss)
    if not moves_ran_out(loss) or turn is None or not _was_kept_from_home(loss, turn):
        return False
    return could_deliver(loss, agent, turn, loss.at(-1, agent).carrying)


def _threatened_returns(loss: Loss) -> list[bool]:
    """Return, for each trip that scored, whether a ghost was near when the agent stopped eating."""
    found = []
    for trip in loss.history.scored_by(loss.side):
        turns = loss.raid(trip.agent, trip.move)
        meals = (n for n, turn in enumerate(turns) if loss.history.states[turn + 1].food_eaten)
        deciding = turns[max(meals, default=0) :][: 1 + _DECIDING_TURNS]
        found.append(any(loss.is_ghost_near(turn, trip.agent) for turn in deciding))
    return found


def returned_unthreatened(loss: Loss) -> bool:
    return mostly(not one for one in _threatened_returns(loss))


def was_chased_home(loss: Loss) -> bool:
    return mostly(_threatened_returns(loss))
