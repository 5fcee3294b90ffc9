"""`capture.AgentRules`: the rules of a single move, applied to the agent API's `GameState`.

This implementation is slower than `pacman_engine.rules`. It is used for states that the engine
cannot represent: positions between two cells, modified start positions and agents placed on walls.
The two implementations agree wherever both apply.
"""

from __future__ import annotations

from collections import deque
from itertools import product
from typing import TYPE_CHECKING, Any

from pacman_engine.agent_api.agent_states import AgentState, Configuration
from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.directions import Actions
from pacman_engine.agent_api.plane import manhattanDistance, nearestPoint

if TYPE_CHECKING:
    from pacman_engine.agent_api.game_state import GameState
    from pacman_engine.agent_api.grid import Cell

COLLISION_TOLERANCE = 0.7
_EATING_DISTANCE = 0.9
"""Maximum distance from the nearest cell at which an agent eats the food or capsule on
that cell.
"""


class AgentRules(SnakeCaseAliases):
    """The rules of a single move, as static methods that modify the given state in place."""

    @staticmethod
    def getLegalActions(state: GameState, agentIndex: int) -> list[str]:
        """Return the legal actions of an agent."""
        return AgentRules.filterForAllowedActions(state.getLegalActions(agentIndex))

    @staticmethod
    def filterForAllowedActions(possibleActions: list[str]) -> list[str]:
        """Return `possibleActions` unchanged, because every possible action is allowed."""
        return possibleActions

    @staticmethod
    def applyAction(state: GameState, action: str, agentIndex: int) -> None:
        """Move the agent, switch it between ghost and Pacman, score returned food and let it eat.

        Raises `Exception("Illegal action …")` if the action is illegal.
        """
        if action not in AgentRules.getLegalActions(state, agentIndex):
            raise Exception(f"Illegal action {action}")
        agent = state.getAgentState(agentIndex)
        old: Any = agent.configuration
        agent.configuration = old.generateSuccessor(Actions.directionToVector(action))
        position = agent.configuration.getPosition()
        cell = nearestPoint(position)
        eats = agent.isPacman
        if position == cell:
            eats = _arrive(state, agent, agentIndex)
        if eats and manhattanDistance(cell, position) <= _EATING_DISTANCE:
            AgentRules.consume(cell, state, state.isOnRedTeam(agentIndex))

    @staticmethod
    def consume(position: Cell, state: GameState, isRed: bool) -> None:
        """Let a team eat the food and the opponent's capsule at `position`, if there are any."""
        x, y = position
        team, enemies = state.getRedTeamIndices(), state.getBlueTeamIndices()
        capsules = state.getBlueCapsules() if isRed else state.getRedCapsules()
        if not isRed:
            team, enemies = enemies, team
        rules = state.data.rules
        if state.data.food[x][y]:
            if rules.food != "eaten-legacy":
                _credit_food([state.getAgentState(mate) for mate in team], position)
            state.data.food = state.data.food.copy()
            state.data.food[x][y] = False
            state.data._foodEaten = position
            if not rules.carries_food:
                _score_food(state, isRed)
        if position in capsules:
            state.data.capsules.remove(position)
            state.data._capsuleEaten = position
            for enemy in enemies:
                state.getAgentState(enemy).scaredTimer = rules.scared_time

    @staticmethod
    def decrementTimer(state: AgentState) -> None:
        """Count the scared timer down by one, and snap the agent to the nearest cell when it
        expires.
        """
        if state.scaredTimer == 1 and state.configuration is not None:
            state.configuration.pos = nearestPoint(state.configuration.pos)
        state.scaredTimer = max(0, state.scaredTimer - 1)

    @staticmethod
    def dumpFoodFromDeath(state: GameState, agentState: AgentState, agentIndex: int) -> None:
        """Scatter the food that a dying Pacman carries over the nearby cells.

        Raises `Exception` if the agent is not a Pacman. Does nothing if food scores when eaten.
        """
        if not state.data.rules.carries_food:
            return
        if not agentState.isPacman:
            raise Exception("something is seriously wrong, this agent isnt a pacman!")
        if agentState.numCarrying:
            state.data._foodAdded = _scatter(state, agentState)
            agentState.numCarrying = 0

    @staticmethod
    def checkDeath(state: GameState, agentIndex: int) -> None:
        """Resolve collisions between the agent that has just moved and its opponents, in index
        order.
        """
        mover = state.getAgentState(agentIndex)
        as_pacman = mover.isPacman
        red = state.isOnRedTeam(agentIndex)
        for index in state.getBlueTeamIndices() if red else state.getRedTeamIndices():
            other = state.getAgentState(index)
            if bool(other.isPacman) != bool(as_pacman) and _collide(mover, other):
                ghost, pacman = (other, mover) if as_pacman else (mover, other)
                victim = _resolve_collision(state, ghost, pacman, agentIndex)
                points = state.data.rules.kill_points
                state.data.scoreChange += -points if (victim is mover) == red else points


def apply_move_in_place(state: GameState, agent: int, action: str) -> None:
    """Apply a complete move to `state` in place, using `AgentRules` instead of the
    engine's rules.
    """
    AgentRules.applyAction(state, action, agent)
    AgentRules.checkDeath(state, agent)
    AgentRules.decrementTimer(state.getAgentState(agent))
    data = state.data
    data._agentMoved = agent
    data.score += data.scoreChange
    data.timeleft -= 1
    data.settle()


def _arrive(state: GameState, agent: AgentState, index: int) -> bool:
    """Update the agent's `isPacman` flag after a step, and score any food that it has carried home.

    Return True if the agent may eat on its new cell, which normally means that it is a Pacman.

    The rule option `credits_own_food` reproduces a quirk of the Berkeley contest. With that option,
    an agent that has just scored may eat if the agent with index 3 is a Pacman.
    """
    red, was_pacman = state.isOnRedTeam(index), agent.isPacman
    agent.isPacman = red != state.isRed(agent.configuration)
    if state.data.rules.food == "eaten-legacy":
        return was_pacman
    if agent.numCarrying <= 0 or agent.isPacman or not state.data.rules.carries_food:
        return agent.isPacman
    state.data.scoreChange += agent.numCarrying if red else -agent.numCarrying
    agent.numReturned += agent.numCarrying
    agent.numCarrying = 0
    if _enough_returned(state):
        state.data._win = True
    judged = state.getAgentState(3) if state.data.rules.credits_own_food else agent
    return judged.isPacman


def _enough_returned(state: GameState) -> bool:
    needed = state.data.layout.totalFood / 2 - state.data.rules.min_food
    teams = state.getRedTeamIndices(), state.getBlueTeamIndices()
    return any(sum(state.getAgentState(i).numReturned for i in team) >= needed for team in teams)


def _score_food(state: GameState, is_red: bool) -> None:
    state.data.scoreChange += 1 if is_red else -1
    left = state.getBlueFood() if is_red else state.getRedFood()
    if left.count() == state.data.rules.min_food:
        state.data._win = True


def _credit_food(team: list[AgentState], position: Cell) -> None:
    for agent in team:
        if agent.getPosition() == position:
            agent.numCarrying += 1
            return


def _collide(mover: AgentState, other: AgentState) -> bool:
    here, there = mover.getPosition(), other.getPosition()
    if here is None or there is None:
        return False
    return bool(manhattanDistance(there, here) <= COLLISION_TOLERANCE)


def _resolve_collision(
    state: GameState, ghost: AgentState, pacman: AgentState, mover: int
) -> AgentState:
    """Send the loser back to its start, and return it."""
    victim = ghost if ghost.scaredTimer > 0 else pacman
    if victim is pacman:
        AgentRules.dumpFoodFromDeath(state, pacman, mover)
    victim.isPacman = False
    victim.configuration = victim.start
    victim.scaredTimer = 0
    return victim


def _scatter(state: GameState, victim: AgentState) -> list[Cell]:
    """Drop an eaten Pacman's food on nearby free cells, and return those cells in breadth-first
    order.

    Several Pacmen can be eaten in one move. If the rule option `keeps_all_added` is set, the
    returned list starts with the cells on which the earlier victims dropped their food.
    """
    free = _free_cells(state, victim)
    before = list(state.data._foodAdded or []) if state.data.rules.keeps_all_added else []
    added: list[Cell] = []
    state.data.food = food = state.data.food.copy()
    queue, seen = deque[Any]([victim.getPosition()]), set[Any]()
    while len(added) < victim.numCarrying and free:
        popped = queue.popleft()
        if popped in seen:
            continue
        seen.add(popped)
        x, y = int(popped[0]), int(popped[1])
        if (x, y) in free:
            free.remove((x, y))
            food[x][y] = True
            added.append((x, y))
        queue.extend((x + dx, y + dy) for dx, dy in product((-1, 0, 1), repeat=2))
    return before + added


def _free_cells(state: GameState, victim: AgentState) -> set[Cell]:
    """Return the empty floor cells on the half of the layout where the Pacman `victim`
    was eaten.
    """
    layout, red = state.data.layout, state.isRed(victim.configuration)
    taken = {state.getAgentPosition(i) for i in range(state.getNumAgents())}
    taken.update(state.data.capsules)
    return {
        (x, y)
        for x, y in product(range(1, layout.width), range(1, layout.height))
        if not state.hasWall(x, y)
        and not state.hasFood(x, y)
        and (x, y) not in taken
        and state.isRed(Configuration((x, y), "North")) == red
    }
