"""Conditions for the tips on an agent that made no progress, or a team that ate little."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection
from itertools import combinations, pairwise

from pacman_engine.layout import Cell
from pacman_engine.match.analysis.findings import Pattern
from pacman_engine.match.analysis.history import teammate
from pacman_engine.match.analysis.loss import Loss, mostly
from pacman_engine.match.analysis.premises.delivery import carrier
from pacman_engine.match.analysis.stalls import Stall
from pacman_engine.match.analysis.terrain import columns_from_border
from pacman_engine.rules import legal_actions
from pacman_engine.state import AGENTS

_BORDER_COLUMNS = 4
_SAME_ENTRANCE_STEPS = 2
_MIN_TURNS = 10
_MIN_VISITS = 3  # an agent that only walks past an entrance has not tried it
_MIN_MISSED_FOOD = 4  # even a good defender concedes a few pieces
_VISITING_SHARE = 0.1  # of its turns, which an agent that stays away may spend near the border
_THREATENED_SHARE = 0.25  # a cautious agent backs out of range, so the ghost is not always near
_LAST_MOVES = 4 * AGENTS  # a stall does not include the last steps out of its loop


def _of_stall(premise: Callable[[Loss, Stall], bool]) -> Callable[[Loss], bool]:
    """Decorate a test so that it receives the finding's stall. With no stall, the test is false."""

    def holds(loss: Loss) -> bool:
        if loss.finding.pattern is Pattern.UNDELIVERED:
            agent, end = carrier(loss), loss.history.moves - _LAST_MOVES
            found = [one for one in loss.stalls if one.agent == agent and one.last >= end]
        else:
            found = [one for one in loss.stalls if one.first == loss.finding.move]
        return bool(found) and premise(loss, found[-1])

    return holds


def _turns(stall: Stall) -> range:
    return range(stall.first, stall.last, AGENTS)


def _is_defender(loss: Loss, agent: int) -> bool:
    attacking = loss.history.attacking_turns
    return not attacking(agent) and bool(attacking(teammate(agent)))


def _has_untried_entrance(loss: Loss, cells: Collection[Cell]) -> bool:
    """Return True if `cells` are all at one entrance, and the layout has another one."""
    steps = {one: min(loss.steps(cell, one) for cell in cells) for one in loss.entrances}
    tried = [one for one in steps if steps[one] <= max(1, min(steps.values()))]

    def is_tried(entrance: Cell) -> bool:
        return all(loss.steps(entrance, one) <= _SAME_ENTRANCE_STEPS for one in tried)

    return all(map(is_tried, tried)) and not all(map(is_tried, loss.entrances))


def _is_forward(loss: Loss, frame: int, agent: int) -> bool:
    own = loss.at(frame, agent)
    return own.is_pacman or columns_from_border(loss.history.layout, own.cell) < _BORDER_COLUMNS


def _could_bring_teammate(loss: Loss, agent: int, first: int, last: int) -> bool:
    """Return True if the teammate stayed away from the border, and a second entrance exists.

    Only frames `first` to `last` count. With a single entrance, one ghost can block both agents.
    """
    other = teammate(agent)
    turns = [one for one in loss.history.turns(other) if first <= one <= last]
    visits = sum(_is_forward(loss, turn, other) for turn in turns)
    pairs = combinations(loss.entrances, 2)
    has_two_ways = any(loss.steps(*pair) > _SAME_ENTRANCE_STEPS for pair in pairs)
    return has_two_ways and visits <= min(_MIN_TURNS, _VISITING_SHARE * len(turns))


def _faced_a_ghost(loss: Loss, stall: Stall) -> bool:
    """Return True if an attacker waited in its own half, opposite a ghost."""
    return not _is_defender(loss, stall.agent) and mostly(
        not loss.at(turn, stall.agent).is_pacman and loss.is_ghost_in_the_way(turn, stall.agent)
        for turn in _turns(stall)
    )


def _threatened_share(loss: Loss, stall: Stall) -> float:
    return sum(loss.is_ghost_near(turn, stall.agent) for turn in _turns(stall)) / stall.turns


def _was_on_guard(loss: Loss, stall: Stall) -> bool:
    return stall.is_at_post and _is_defender(loss, stall.agent)


def _was_free(loss: Loss, stall: Stall) -> bool:
    """Return True if the stalled agent was not threatened, blocked or on guard."""
    is_threatened = _threatened_share(loss, stall) >= _THREATENED_SHARE
    return not (is_threatened or stall.blocker is not None or _was_on_guard(loss, stall))


@_of_stall
def was_shut_in(loss: Loss, stall: Stall) -> bool:
    return stall.blocker is not None and mostly(
        loss.at(turn, stall.agent).cell in loss.dead_ends
        and not loss.can_get_home(turn, stall.agent)
        for turn in _turns(stall)
    )


@_of_stall
def kept_a_full_load(loss: Loss, stall: Stall) -> bool:
    """Return True if the team carried enough food to win, and no ghost kept the agent from home."""
    agent = stall.agent
    return loss.history.rules.carries_food and mostly(
        loss.at(turn, agent).carrying
        and loss.has_enough_food(turn)
        and (loss.can_get_home(turn, agent) or not loss.is_ghost_in_the_way(turn, agent))
        for turn in _turns(stall)
    )


@_of_stall
def let_invaders_eat(loss: Loss, stall: Stall) -> bool:
    meals = loss.history.eaten_by(loss.side.other)
    missed = [one.move for one in meals if stall.first < one.move <= stall.last]
    is_able = mostly(not loss.at(move, stall.agent).scared for move in missed)
    return _was_on_guard(loss, stall) and is_able and len(missed) >= _MIN_MISSED_FOOD


@_of_stall
def waited_at_one_entrance(loss: Loss, stall: Stall) -> bool:
    return _faced_a_ghost(loss, stall) and _has_untried_entrance(loss, set(stall.path))


@_of_stall
def waited_alone(loss: Loss, stall: Stall) -> bool:
    is_alone = _could_bring_teammate(loss, stall.agent, stall.first, stall.last)
    return _faced_a_ghost(loss, stall) and is_alone


@_of_stall
def was_blocked(loss: Loss, stall: Stall) -> bool:
    """Return True if a ghost held up an attacker, other than in a stand-off at the border.

    Such stand-offs have their own tips.
    """
    is_raid = mostly(loss.at(turn, stall.agent).is_pacman for turn in _turns(stall))
    is_elsewhere = is_raid or loss.finding.pattern is not Pattern.STAND_OFF
    blocked = sum(loss.is_ghost_in_the_way(turn, stall.agent) for turn in _turns(stall))
    is_blocked = blocked >= _THREATENED_SHARE * stall.turns
    return is_elsewhere and is_blocked and not _is_defender(loss, stall.agent)


@_of_stall
def chose_to_stop(loss: Loss, stall: Stall) -> bool:
    can_move = len(legal_actions(loss.history.states[stall.first], stall.agent)) > 1
    return _was_free(loss, stall) and can_move and mostly(a == b for a, b in pairwise(stall.path))


@_of_stall
def walked_in_circles(loss: Loss, stall: Stall) -> bool:
    return _was_free(loss, stall) and mostly(a != b for a, b in pairwise(stall.path))


@_of_stall
def stalled(loss: Loss, stall: Stall) -> bool:
    return True


def _forward_turns(loss: Loss) -> list[tuple[int, int]]:
    """Return each turn near or beyond the border, with its agent."""
    turns = ((turn, agent) for agent in loss.own for turn in loss.history.turns(agent))
    return [one for one in turns if _is_forward(loss, *one)]


def _held_off_turns(loss: Loss) -> list[tuple[int, int]]:
    """Return the `_forward_turns` near a ghost, for agents that spent most of them near one."""
    found = []
    for agent in loss.own:
        forward = [one for one in _forward_turns(loss) if one[1] == agent]
        near = [one for one in forward if loss.is_ghost_near(*one)]
        if len(near) >= _MIN_TURNS and 2 * len(near) > len(forward):
            found += near
    return found


def never_set_out(loss: Loss) -> bool:
    """Return True if no agent crossed the border, and ghosts were not the reason.

    Ghosts do not count as the reason if the agent also had many border turns with no ghost near.
    """
    if not loss.entrances or any(map(loss.history.attacking_turns, loss.own)):
        return False
    held_off = {agent for _, agent in _held_off_turns(loss)}
    free = Counter(one for turn, one in _forward_turns(loss) if not loss.is_ghost_near(turn, one))
    return all(free[agent] >= 3 * _MIN_TURNS for agent in held_off)


def was_held_off_at_one_entrance(loss: Loss) -> bool:
    visits = Counter(loss.at(*one).cell for one in _held_off_turns(loss))
    waited = {cell for cell, count in visits.items() if count >= _MIN_VISITS}
    raids = ((turn + 1, one) for one in loss.own for turn in loss.history.attacking_turns(one))
    raided = {own.cell for one in raids if (own := loss.at(*one)).is_pacman}
    return bool(waited) and _has_untried_entrance(loss, waited | raided)


def was_held_off_alone(loss: Loss) -> bool:
    agents = {agent for _, agent in _held_off_turns(loss)}
    return any(_could_bring_teammate(loss, agent, 0, loss.history.moves) for agent in agents)


def ignored_the_food(loss: Loss) -> bool:
    turns = [(turn, one) for one in loss.own for turn in loss.history.attacking_turns(one)]
    is_free = mostly(not loss.is_ghost_near(*one) for one in turns)
    return len(turns) >= 2 * _MIN_TURNS and is_free
