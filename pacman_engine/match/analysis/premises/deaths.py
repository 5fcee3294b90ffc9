"""Conditions for showing tips about eaten Pacmen. Each must hold for most of the team's deaths."""

from __future__ import annotations

from collections.abc import Callable
from itertools import takewhile

from pacman_engine.match.analysis.events import Death
from pacman_engine.match.analysis.findings import Pattern
from pacman_engine.match.analysis.loss import Loss, mostly
from pacman_engine.match.analysis.premises.delivery import could_deliver

_RECENT_TURNS = 6
_HOMEWARD_STEPS = 3
_SPARE_TURNS = 4  # in a dead end, beyond those that it takes to walk in and out


def _of_most_deaths(premise: Callable[[Loss, Death], bool]) -> Callable[[Loss], bool]:
    """Decorate a test of one death, so that it checks whether most of a finding's deaths pass.

    If the finding is about lost food, each death is weighted by the food that it lost.
    """

    def holds(loss: Loss) -> bool:
        pattern = loss.finding.pattern
        deaths = [one for one in loss.history.deaths_of(loss.side) if one.was_pacman]
        if pattern is Pattern.EATEN_IN_DEAD_ENDS:
            deaths = [one for one in deaths if one.cell in loss.dead_ends]
        weights = [one.lost if pattern is Pattern.EATEN_WITH_FOOD else 1 for one in deaths]
        pairs = zip(deaths, weights, strict=True)
        return 2 * sum(weight for one, weight in pairs if premise(loss, one)) > sum(weights)

    return holds


def _last_safe_turn(loss: Loss, death: Death) -> int:
    turns = loss.raid(death.agent, death.move)
    return next((one for one in reversed(turns) if loss.can_get_home(one, death.agent)), 0)


def _dead_end_turns(loss: Loss, death: Death) -> list[int]:
    """Return the turns that began in the dead end in which the agent died, latest first."""
    turns = reversed(loss.raid(death.agent, death.move))
    return list(takewhile(lambda one: loss.at(one, death.agent).cell in loss.dead_ends, turns))


def _has_lingered(loss: Loss, death: Death) -> bool:
    """Return True if the agent wasted turns in the dead end while it could still get home."""
    free = [one for one in _dead_end_turns(loss, death) if loss.can_get_home(one, death.agent)]
    return len(free) > 2 * len({loss.at(one, death.agent).cell for one in free}) + _SPARE_TURNS


def _turned_home_at(loss: Loss, death: Death) -> int | None:
    """Return the turn on which the agent started for home, or None if it was not on its way."""
    agent, turns = death.agent, loss.raid(death.agent, death.move)
    last_meal = max((one for one in turns if loss.history.states[one + 1].food_eaten), default=0)
    # A walk home can pass over food, and can end in a detour around a ghost.
    for walk in ([one for one in turns if one > last_meal], turns[-_RECENT_TURNS:]):
        steps = [loss.steps_home(one, agent) for one in walk]
        if walk and steps[0] - min(steps) >= min(_HOMEWARD_STEPS, max(1, steps[0] - 1)):
            return walk[0]
    return None


@_of_most_deaths
def outstayed_a_capsule(loss: Loss, death: Death) -> bool:
    turns = loss.raid(death.agent, death.move)[-_RECENT_TURNS:]
    return any(loss.at(one, death.killer).scared == 1 for one in turns)


@_of_most_deaths
def stepped_onto_a_ghost(loss: Loss, death: Death) -> bool:
    before = loss.at(death.move - 1, death.agent)
    is_cornered = before.is_pacman and before.cell in loss.dead_ends
    return loss.history.states[death.move].agent_moved == death.agent and not is_cornered


@_of_most_deaths
def lingered_in_a_dead_end(loss: Loss, death: Death) -> bool:
    return death.cell in loss.dead_ends and _has_lingered(loss, death)


@_of_most_deaths
def entered_a_dead_end_in_sight_of_a_ghost(loss: Loss, death: Death) -> bool:
    inside = _dead_end_turns(loss, death)
    is_hasty = bool(inside) and death.cell in loss.dead_ends and not _has_lingered(loss, death)
    return is_hasty and loss.sees(inside[-1], death.killer)


@_of_most_deaths
def entered_a_dead_end_blindly(loss: Loss, death: Death) -> bool:
    inside = _dead_end_turns(loss, death)
    is_hasty = bool(inside) and death.cell in loss.dead_ends and not _has_lingered(loss, death)
    return is_hasty and not loss.sees(inside[-1], death.killer)


@_of_most_deaths
def missed_a_safe_way_home(loss: Loss, death: Death) -> bool:
    turned = _turned_home_at(loss, death)
    return turned is not None and _last_safe_turn(loss, death) >= turned


@_of_most_deaths
def turned_home_too_late(loss: Loss, death: Death) -> bool:
    turned = _turned_home_at(loss, death)
    is_late = turned is not None and _last_safe_turn(loss, death) < turned
    return is_late and could_deliver(loss, death.agent, death.move, death.lost)


@_of_most_deaths
def stayed_out_with_a_load(loss: Loss, death: Death) -> bool:
    has_stayed = _turned_home_at(loss, death) is None
    return has_stayed and could_deliver(loss, death.agent, death.move, death.lost)


@_of_most_deaths
def saw_the_ghost_in_time(loss: Loss, death: Death) -> bool:
    return loss.sees(_last_safe_turn(loss, death), death.killer)


@_of_most_deaths
def saw_the_ghost_too_late(loss: Loss, death: Death) -> bool:
    return not loss.sees(_last_safe_turn(loss, death), death.killer)


@_of_most_deaths
def stood_still(loss: Loss, death: Death) -> bool:
    turns = loss.raid(death.agent, death.move)[-_RECENT_TURNS:]
    stops = [
        one for one in turns if loss.at(one, death.agent).cell == loss.at(one + 1, death.agent).cell
    ]
    has_waited = mostly(one in stops for one in turns)
    return has_waited and any(loss.can_get_home(one, death.agent) for one in stops)
