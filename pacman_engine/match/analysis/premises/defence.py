"""Conditions for the tips on defence, which test how invaders got the team's food and capsules."""

from __future__ import annotations

from pacman_engine.match.analysis.chases import MAX_STEPS, Chase, failed_chases
from pacman_engine.match.analysis.events import Death, Food
from pacman_engine.match.analysis.loss import Loss, mostly
from pacman_engine.match.analysis.terrain import steps_to_border
from pacman_engine.state import AGENTS

_PURSUIT_SHARE = 2 / 3  # an agent with another target still approaches about half of the time
_FLEEING_TURNS = 3


def _meals(loss: Loss) -> list[Food]:
    return loss.history.eaten_by(loss.side.other)


def _is_scared(loss: Loss, frame: int) -> bool:
    return any(loss.at(frame, agent).scared for agent in loss.own)


def _able_ghosts(loss: Loss, frame: int) -> list[int]:
    own = ((agent, loss.at(frame, agent)) for agent in loss.own)
    return [agent for agent, one in own if not one.is_pacman and not one.scared]


def _defenders(loss: Loss, frame: int) -> list[int]:
    """Return the team's ghosts that are neither scared nor still walking back after a death."""
    layout = loss.history.layout
    returning = {
        one.agent
        for one in loss.history.deaths_of(loss.side)
        if 0 <= frame - one.move < AGENTS * steps_to_border(layout, layout.starts[one.agent])
    }
    return [agent for agent in _able_ghosts(loss, frame) if agent not in returning]


def _defended_meals(loss: Loss) -> list[Food]:
    """Return the food lost while the team had a defender, or [] unless most was lost that way."""
    meals = _meals(loss)
    defended = [one for one in meals if _defenders(loss, one.move)]
    return defended if 2 * len(defended) > len(meals) else []


def _was_pursued(loss: Loss, meal: Food) -> bool:
    cell = loss.at(meal.move, meal.agent).cell
    return any(
        turn in loss.history.turns(agent) and loss.approaches(turn, agent, cell)
        for agent in _defenders(loss, meal.move)
        for turn in range(meal.move, meal.move + AGENTS)
    )


def _ignored(loss: Loss, *, in_sight: bool) -> bool:
    defended = _defended_meals(loss)
    meals = [one for one in defended if loss.sees(one.move, one.agent) == in_sight]
    pursued = sum(_was_pursued(loss, one) for one in meals)
    return 2 * len(meals) > len(defended) and pursued < _PURSUIT_SHARE * len(meals)


def ignored_hidden_invaders(loss: Loss) -> bool:
    return _ignored(loss, in_sight=False)


def ignored_visible_invaders(loss: Loss) -> bool:
    return _ignored(loss, in_sight=True)


def left_the_border_open(loss: Loss) -> bool:
    """Return True if most food was lost to invaders who crossed the border far from a defender."""

    def began_unopposed(meal: Food) -> bool:
        entered = loss.raid(meal.agent, meal.move)[0] + 1
        gaps = [loss.gap(entered, one, meal.agent) for one in _defenders(loss, entered)]
        return bool(gaps) and min(gaps) > MAX_STEPS

    return mostly(map(began_unopposed, _defended_meals(loss)))


def watched_invaders_enter(loss: Loss) -> bool:
    return loss.history.rules.sight == "all" and left_the_border_open(loss)


def _left_while_scared(loss: Loss, frame: int) -> bool:
    """Return True if the team is scared, and had a ghost at home when the capsule was eaten."""
    if not _is_scared(loss, frame):
        return False
    start = next(one for one in range(frame, 0, -1) if not _is_scared(loss, one - 1))
    return loss.history.has_scared_ghost(loss.side, start)


def _could_have_defended(loss: Loss) -> bool:
    """Return True if both agents attacked while food was lost, mostly without an excuse.

    The only excuse is that the team is scared and had a ghost at home when the capsule was eaten.
    """
    away = [one for one in _meals(loss) if all(loss.at(one.move, a).is_pacman for a in loss.own)]
    return mostly(not _left_while_scared(loss, one.move) for one in away)


def _has_a_defender(loss: Loss) -> bool:
    """Return True if one agent attacked rarely or never. Turns spent scared do not count."""
    fewer, more = sorted(
        sum(not loss.at(turn, agent).scared for turn in loss.history.attacking_turns(agent))
        for agent in loss.own
    )
    return not fewer or 2 * fewer < more


def attacked_with_both(loss: Loss) -> bool:
    return not _has_a_defender(loss)


def defender_was_away(loss: Loss) -> bool:
    return _could_have_defended(loss) and _has_a_defender(loss)


def _chase(loss: Loss) -> Chase:
    chases = failed_chases(loss.history, loss.side)
    return max(
        (one for one in chases if one.first == loss.finding.move), key=lambda one: len(one.scored)
    )


def passed_up_a_catch(loss: Loss) -> bool:
    chase = _chase(loss)
    turns = range(chase.first, chase.last, AGENTS)
    return any(loss.gap(turn, chase.ghost, chase.invader) == 1 for turn in turns)


def chased_to_a_capsule(loss: Loss) -> bool:
    chase = _chase(loss)
    return bool(loss.at(min(chase.last + AGENTS - 1, loss.history.moves), chase.ghost).scared)


def stayed_behind(loss: Loss) -> bool:
    """Return True if, in a failed chase, the team's ghost mostly followed the invader's trail."""
    chase = _chase(loss)

    def is_on_its_trail(turn: int) -> bool:
        earlier = range(max(0, turn - AGENTS * (MAX_STEPS + 1)), turn + 1)
        trail = {loss.at(frame, chase.invader).cell for frame in earlier}
        return loss.at(turn + 1, chase.ghost).cell in trail

    return mostly(map(is_on_its_trail, range(chase.first, chase.last, AGENTS)))


def left_capsules_unguarded(loss: Loss) -> bool:
    """Return True if most capsules were taken with no ghost near, although none was scared."""
    return mostly(
        all(loss.steps(loss.at(move - 1, one).cell, cell) > MAX_STEPS for one in ghosts)
        for move, state in enumerate(loss.history.states)
        if (cell := state.capsule_eaten) and state.agent_moved in loss.enemies
        if (ghosts := _able_ghosts(loss, move - 1)) or not _is_scared(loss, move - 1)
    )


def lost_food_to_unguarded_capsules(loss: Loss) -> bool:
    was_scared = mostly(loss.history.has_scared_ghost(loss.side, one.move) for one in _meals(loss))
    return was_scared and left_capsules_unguarded(loss)


def _has_fled(loss: Loss, death: Death) -> bool:
    """Return True if a scared ghost tried to flee before it was eaten, or had no chance to."""
    turns = [one for one in loss.history.turns(death.agent) if one < death.move]
    scared = [one for one in turns[-_FLEEING_TURNS:] if loss.at(one, death.agent).scared]
    if loss.history.states[death.move].agent_moved == death.agent:
        return False
    is_cornered = death.cell in loss.dead_ends and not any(
        loss.approaches(one, death.agent, loss.at(one, death.killer).cell) for one in scared
    )
    gaps = [[loss.gap(one + n, death.agent, death.killer) for n in (0, 1)] for one in scared]
    return is_cornered or not mostly(after <= before for before, after in gaps)


def stayed_close_while_scared(loss: Loss) -> bool:
    deaths = [one for one in loss.history.deaths_of(loss.side) if not one.was_pacman]
    return mostly(not _has_fled(loss, one) for one in deaths)
