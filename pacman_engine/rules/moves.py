"""Legal actions, and the effect of a move."""

from __future__ import annotations

from collections import deque
from itertools import product

from pacman_engine.layout import STEPS, Cell
from pacman_engine.state import AgentState, State, is_red_agent, new_agent


class IllegalAction(Exception):
    """An agent's action is not legal. The message is the same as in the original engine."""

    def __init__(self, action: object) -> None:
        super().__init__(f"Illegal action {action}")


class UnknownPosition(Exception):
    """Raised on an attempt to move an agent whose position is hidden in an observation."""


def legal_actions(state: State, agent: int) -> list[str]:
    """Return a new list of the agent's legal actions, in the order North, South, East, West, Stop.

    Stop is always legal. Raises `UnknownPosition` if the agent is hidden.
    """
    return list(_legal(state, agent))


def _legal(state: State, agent: int) -> tuple[str, ...]:
    me = state.agents[agent]
    if not me.visible:
        raise UnknownPosition(_unknown(agent))
    return state.layout.legal[me.x * state.layout.height + me.y]


def _unknown(agent: int) -> str:
    return f"The position of agent {agent} is not known."


def successor(state: State, agent: int, action: str) -> State:
    """Return the state after `agent` takes `action`, leaving `state` unchanged.

    Raises `IllegalAction` if the action is not legal, or `UnknownPosition` if the agent is hidden.
    """
    # The common case is inlined, because every simulation calls this function very often.
    layout, rules = state.layout, state.rules
    x, y, direction, was_pacman, scared, carrying, returned, _, visible = state.agents[agent]
    if not visible:
        raise UnknownPosition(_unknown(agent))
    if action not in layout.legal[x * layout.height + y]:
        raise IllegalAction(action)
    dx, dy = STEPS[action]
    x, y = x + dx, y + dy
    if action != "Stop":
        direction = action
    new = state.fresh_copy()
    agents = new.agents
    red_columns = (layout.width + rules.middle_capsule_is_red) // 2
    is_pacman = (x < red_columns) != (agent % 2 == 0)
    agents[agent] = new_agent((x, y, direction, is_pacman, scared, carrying, returned, True, True))
    if rules.food == "returned":
        eats = _bring_home(new, agent) if carrying > 0 and not is_pacman else is_pacman
    else:
        eats = is_pacman if rules.food == "eaten" else was_pacman
    if eats:
        _eat(new, agent)
    for enemy in _ENEMIES[agent % 2]:
        other = agents[enemy]
        if other[0] == x and other[1] == y:
            _collide(new, agent)
            break
    if agents[agent][4] > 0:  # the scared timer, which is 0 if the agent has just died
        _tick_scared_timer(new, agent)
    new.agent_moved = agent
    new.score += new.score_change
    new.timeleft -= 1
    return new


_ENEMIES = (1, 3), (0, 2)
"""The indices of the enemies of red and of blue."""


def _bring_home(state: State, agent: int) -> bool:
    """Score the food that an agent has carried home.

    Return True if the agent may also eat on its current cell, although it is home. A quirk of the
    classic rules lets it eat there whenever agent 3 is a Pacman.
    """
    me = state.agents[agent]
    state.agents[agent] = me._replace(carrying=0, returned=me.returned + me.carrying)
    state.score_change = me.carrying if is_red_agent(agent) else -me.carrying
    state.over = _enough_returned(state)
    return state.rules.credits_own_food and state.agents[3].is_pacman


def _on_red_half(state: State, x: int) -> bool:
    """Return True if column x is red's. Only the classic rules give red an odd middle column."""
    width = state.layout.width
    return x * 2 < width if state.rules.middle_capsule_is_red else x < width // 2


def _enough_returned(state: State) -> bool:
    needed = state.layout.total_food / 2 - state.rules.min_food
    red = state.agents[0].returned + state.agents[2].returned
    blue = state.agents[1].returned + state.agents[3].returned
    return red >= needed or blue >= needed


def _eat(state: State, agent: int) -> None:
    cell = x, y = state.agents[agent][:2]
    here = 1 << x * state.layout.height + y
    if state.food & here:
        state.food ^= here
        state.food_eaten = cell
        if state.rules.food != "eaten-legacy":
            _credit_food(state, agent)
        if not state.rules.carries_food:
            _score_food(state, agent)
    if cell in state.capsules and _is_enemy_capsule(state, cell[0], agent):
        state.capsules = tuple(c for c in state.capsules if c != cell)
        state.capsule_eaten = cell
        for enemy in _ENEMIES[agent % 2]:
            state.agents[enemy] = state.agents[enemy]._replace(scared=state.rules.scared_time)


def _credit_food(state: State, agent: int) -> None:
    """Add the food that `agent` has just eaten to the amount that it or its teammate carries.

    If both agents stand on the same cell, the agent with the lower index gets the food.
    """
    cell = state.agents[agent].cell
    for mate in (agent % 2, agent % 2 + 2):
        other = state.agents[mate]
        if other.visible and other.cell == cell:
            state.agents[mate] = other._replace(carrying=other.carrying + 1)
            return


def _score_food(state: State, agent: int) -> None:
    """Score a piece of food at once. The game ends only if exactly `min_food` is left to eat.

    Under the legacy rules, the food may have come from the agent's own half.
    """
    is_red = is_red_agent(agent)
    state.score_change += 1 if is_red else -1
    left = state.food & (state.layout.blue_cells if is_red else state.layout.red_cells)
    state.over = left.bit_count() == state.rules.min_food


def _is_enemy_capsule(state: State, x: int, agent: int) -> bool:
    width = state.layout.width
    is_red = x * 2 <= width if state.rules.middle_capsule_is_red else x < width // 2
    return is_red != is_red_agent(agent)


def _collide(state: State, agent: int) -> None:
    """Resolve collisions between the moving agent and the enemies on its cell.

    The enemy with the lower index is handled first.
    """
    agents = state.agents
    mover_is_pacman = agents[agent].is_pacman
    for enemy in _ENEMIES[agent % 2]:
        me, other = agents[agent], agents[enemy]
        meet = other.x == me.x and other.y == me.y and other.visible
        if meet and other.is_pacman != mover_is_pacman:
            _fight(state, *((enemy, agent) if mover_is_pacman else (agent, enemy)))


def _fight(state: State, ghost: int, pacman: int) -> None:
    """Resolve a collision between a ghost and a Pacman, which dies unless the ghost is scared."""
    rules = state.rules
    victim = ghost if state.agents[ghost].scared > 0 else pacman
    if victim == pacman and rules.carries_food:
        _drop_food(state, pacman)
    state.score_change += -rules.kill_points if is_red_agent(victim) else rules.kill_points
    _respawn(state, victim)


def _respawn(state: State, agent: int) -> None:
    old = state.agents[agent]
    x, y = state.layout.starts[agent]
    state.agents[agent] = AgentState(
        x, y, "Stop", False, 0, old.carrying, old.returned, False, True
    )


def _drop_food(state: State, victim: int) -> None:
    """Drop the food that `victim` carried onto nearby free cells in the same half.

    The cells are chosen by a breadth-first search that includes diagonal steps. The search passes
    through walls and beyond the border, so that it visits cells in the same order as the original
    engine.

    Food for which no free cell is left is lost. The original engine loops forever in that case.
    """
    old = state.agents[victim]
    if old.carrying == 0:
        return
    free = _free_food_cells(state, old.x)
    added: list[Cell] = []
    queue, seen = deque([old.cell]), set[Cell]()
    while len(added) < old.carrying and free:
        cell = queue.popleft()
        if cell in seen:
            continue
        seen.add(cell)
        here = _bit_on_board(state, cell)
        if free & here:
            free ^= here
            state.food |= here
            added.append(cell)
        x, y = cell
        queue.extend((x + dx, y + dy) for dx, dy in product((-1, 0, 1), repeat=2))
    state.agents[victim] = old._replace(carrying=0)
    before = state.food_added if state.rules.keeps_all_added else ()
    state.food_added = before + tuple(added)


def _free_food_cells(state: State, x: int) -> int:
    """Return a bitboard of the cells in the half of column `x` on which food can be dropped."""
    layout = state.layout
    columns = [
        c for c in range(1, layout.width) if _on_red_half(state, c) == _on_red_half(state, x)
    ]
    column = (1 << layout.height) - 2
    half = sum(column << (c * layout.height) for c in columns)
    taken = layout.walls | state.food
    for cell in state.capsules:
        taken |= layout.bit(*cell)
    for agent in state.agents:
        if agent.visible:
            taken |= layout.bit(agent.x, agent.y)
    return half & ~taken


def _bit_on_board(state: State, cell: Cell) -> int:
    x, y = cell
    on_board = 0 <= x < state.layout.width and 0 <= y < state.layout.height
    return state.layout.bit(x, y) if on_board else 0


def _tick_scared_timer(state: State, agent: int) -> None:
    """Decrement the agent's scared timer.

    When the timer reaches 0, the agent's position is reported as integers instead of floats, as in
    the original engine.
    """
    me = state.agents[agent]
    is_float = me.is_float and me.scared != 1
    state.agents[agent] = me._replace(scared=me.scared - 1, is_float=is_float)
