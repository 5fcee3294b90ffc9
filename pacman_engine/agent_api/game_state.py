"""`capture.GameState`: the state that agents inspect and use to simulate moves."""

from __future__ import annotations

import random
from typing import Any

from pacman_engine.agent_api import current_rules
from pacman_engine.agent_api.agent_rules import apply_move_in_place
from pacman_engine.agent_api.agent_states import AgentState
from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.directions import Actions
from pacman_engine.agent_api.grid import Cell, Grid
from pacman_engine.agent_api.place import Place
from pacman_engine.agent_api.plane import manhattanDistance
from pacman_engine.agent_api.state_data import GameStateData
from pacman_engine.rules import IllegalAction, UnknownPosition, successor
from pacman_engine.state import State

SONAR_NOISE_RANGE = 13
SONAR_NOISE_VALUES = [i - (SONAR_NOISE_RANGE - 1) / 2 for i in range(SONAR_NOISE_RANGE)]

_NOISES = frozenset(SONAR_NOISE_VALUES)
_PROBABILITY = 1.0 / SONAR_NOISE_RANGE
_UNSEEN = "'NoneType' object has no attribute 'pos'"


def noisyDistance(pos1: Cell, pos2: Cell) -> int:
    """Return the Manhattan distance plus random noise from -6 to 6. Calls `random.choice` once."""
    return int(manhattanDistance(pos1, pos2) + random.choice(SONAR_NOISE_VALUES))


_DISTANCES = {"noisy": noisyDistance, "exact": manhattanDistance, "none": None}


class GameState(SnakeCaseAliases):
    """A snapshot of the game as an agent sees it.

    Generating a successor never changes the parent state. Two states are equal if their positions,
    timers, food, capsules and score are equal. States can be hashed, printed, copied and pickled,
    and they accept extra attributes.
    """

    __slots__ = (
        "__dict__",
        "__weakref__",
        "_delivered_to",
        "agentDistances",
        "blueTeam",
        "data",
        "redTeam",
        "teams",
    )

    data: GameStateData
    redTeam: list[int]
    blueTeam: list[int]
    teams: list[bool]
    agentDistances: list[int]

    def __init__(self, prevState: GameState | None = None) -> None:
        self._delivered_to: int | None = None
        if prevState is None:
            self.data = GameStateData()
            self.agentDistances = []
        else:
            self.data = GameStateData(prevState.data)
            self._share(prevState)

    def _share(self, other: GameState) -> None:
        self.redTeam = other.redTeam
        self.blueTeam = other.blueTeam
        self.teams = other.teams
        self.agentDistances = other.agentDistances

    def initialize(self, layout: Layout, numAgents: int) -> None:
        """Set this state to the start of a new game on `layout`."""
        self.data.initialize(layout, numAgents, current_rules.for_new_games())
        self._set_teams([self.isRed(cell) for _, cell in layout.agentPositions])

    def _set_teams(self, teams: list[bool]) -> None:
        self.teams = teams
        self.redTeam = [index for index, red in enumerate(teams) if red]
        self.blueTeam = [index for index, red in enumerate(teams) if not red]

    # -- moves ----------------------------------------------------------------------------------

    def getLegalActions(self, agentIndex: int = 0) -> list[str]:
        """Return a new list of the agent's legal actions, in the order North, South, East, West,
        Stop.

        Raises `AttributeError` if the agent is out of sight.
        """
        data = self.data
        place = data._place
        view = None if data._views is None else data._views[agentIndex]
        if view is None:
            agent = data._core.agents[agentIndex]
            position: Any = place.cells[agent[0]][agent[1]]
        else:
            configuration = view.configuration
            position = None if configuration is None else configuration.pos
        if position is None:
            raise AttributeError(_UNSEEN)
        way = place.way(position)
        if way is None:
            return Actions.getPossibleActions(data.view(agentIndex).configuration, self.getWalls())  # type: ignore[arg-type]
        return way[2][:]

    def generateSuccessor(self, agentIndex: int, action: str) -> GameState:
        """Return the state after the given agent takes `action`.

        Raises `Exception("Illegal action …")` if the action is illegal, and `AttributeError` if the
        agent is out of sight.
        """
        data = self.data
        core = data.synced()
        if data._odd:
            return self._slow_successor(agentIndex, action)
        board = data._place.board  # `walls_exposed` is inlined, because most teams read the walls.
        if board is not None and board._walls is not None and board._walls._columns is not None:
            core = self._with_modified_walls(core, agentIndex, board._walls)
        try:
            after = successor(core, agentIndex, action)
        except UnknownPosition:
            raise AttributeError(_UNSEEN) from None
        except IllegalAction as error:
            raise Exception(str(error)) from None
        new = GameState.__new__(GameState)
        new.data = GameStateData.of(after, data._place, True)
        new._delivered_to = None
        new.redTeam = self.redTeam
        new.blueTeam = self.blueTeam
        new.teams = self.teams
        new.agentDistances = self.agentDistances
        return new

    def _slow_successor(self, index: int, action: str) -> GameState:
        new = GameState(self)
        apply_move_in_place(new, index, action)
        return new

    def _with_modified_walls(self, core: State, index: int, walls: Grid) -> State:
        """Return the game engine's state `core`, updated with any walls that agent code has
        changed.

        `core` is returned as is if the changes leave the legal actions of agent `index` the same,
        or if that agent is out of sight.
        """
        agent, layout = core.agents[index], core.layout
        x, y = agent[0], agent[1]
        cell = self.data._place.cells[x][y]
        if cell is None:
            return core
        way = walls.way(cell)
        if way is not None and tuple(way[2]) == layout.legal[x * layout.height + y]:
            return core
        core = core.copy()
        core.layout = self.data.layout.core()
        return core

    # -- agents ---------------------------------------------------------------------------------

    def getAgentState(self, index: int) -> AgentState:
        """Return the agent's `AgentState`. It is not a copy, so changes affect successor states."""
        data = self.data
        view = None if data._views is None else data._views[index]
        return data.new_view(index) if view is None else view

    def getAgentPosition(self, index: int) -> Cell | None:
        """Return the agent's `(x, y)` as integers, or None if the agent is out of sight."""
        data = self.data
        view = None if data._views is None else data._views[index]
        if view is None:
            agent = data._core.agents[index]
            return data._place.cells[agent[0]][agent[1]]
        configuration = view.configuration
        if configuration is None:
            return None
        pos = configuration.pos
        return int(pos[0]), int(pos[1])

    def getInitialAgentPosition(self, agentIndex: int) -> Cell:
        """Return the cell where the agent starts."""
        return self.data._core.layout.starts[agentIndex]

    def getNumAgents(self) -> int:
        """Return the number of agents, which is 4."""
        return len(self.data._core.agents)

    def getRedTeamIndices(self) -> list[int]:
        """Return the red team's agent indices, `[0, 2]`, as a new list."""
        return self.redTeam[:]

    def getBlueTeamIndices(self) -> list[int]:
        """Return the blue team's agent indices, `[1, 3]`, as a new list."""
        return self.blueTeam[:]

    def isOnRedTeam(self, agentIndex: int) -> bool:
        """Return True if the agent is on the red team."""
        return self.teams[agentIndex]

    def isRed(self, configOrPos: Any) -> bool:
        """Return True if a position, or an object with a `pos` attribute, is on the red half."""
        x = configOrPos[0] if isinstance(configOrPos, tuple) else configOrPos.pos[0]
        core = self.data._core
        width = core.layout.width
        return bool(x * 2 < width if core.rules.middle_capsule_is_red else x < width // 2)

    # -- distances ------------------------------------------------------------------------------

    def getAgentDistances(self) -> list[int]:
        """Return the distance reading for each agent, by index, which is usually noisy.

        The list is empty if none were observed, or if the rules give no readings.
        """
        return self.agentDistances

    @staticmethod
    def getDistanceProb(trueDistance: int, noisyDistance: int) -> float:
        """Return the probability of observing `noisyDistance` given `trueDistance`.

        The probability is 1/13 if the two differ by at most 6, and 0 otherwise.
        """
        return _PROBABILITY if noisyDistance - trueDistance in _NOISES else 0

    # -- the board ------------------------------------------------------------------------------

    def getScore(self) -> int:
        """Return the red team's score minus the blue team's score."""
        return self.data._core.score

    def getRedFood(self) -> Grid:
        """Return a new `Grid` of the food on the red half, which the red team defends."""
        data = self.data
        layout = data._core.layout
        bits = data._core.food if data._food is None else data._food.bits()
        return Grid.from_bits(layout.width, layout.height, bits & layout.red_cells)

    def getBlueFood(self) -> Grid:
        """Return a new `Grid` of the food on the blue half, which the blue team defends."""
        data = self.data
        layout = data._core.layout
        bits = data._core.food if data._food is None else data._food.bits()
        return Grid.from_bits(layout.width, layout.height, bits & layout.blue_cells)

    def getRedCapsules(self) -> list[Cell]:
        """Return a new list of the capsules that the red team defends."""
        last = self._last_red_column()
        return [cell for cell in self.data.capsules if cell[0] <= last]

    def getBlueCapsules(self) -> list[Cell]:
        """Return a new list of the capsules that the blue team defends."""
        last = self._last_red_column()
        return [cell for cell in self.data.capsules if cell[0] > last]

    def _last_red_column(self) -> int:
        """Return the highest x coordinate at which a capsule belongs to the red team."""
        core = self.data._core
        half = core.layout.width // 2
        return half if core.rules.middle_capsule_is_red else half - 1

    def getCapsules(self) -> list[Cell]:
        """Return the positions of all capsules. The list is not a copy."""
        return self.data.capsules

    def getWalls(self) -> Grid:
        """Return the layout's `Grid` of walls. The grid is not a copy."""
        board = self.data._place.board
        walls = None if board is None else board._walls
        return self.data.layout.walls if walls is None else walls

    def hasFood(self, x: int, y: int) -> bool:
        """Return True if there is food at `(x, y)`."""
        data = self.data
        layout = data._core.layout
        if data._food is None and type(x) is type(y) is int and x >= 0 <= y < layout.height:
            if x >= layout.width:
                raise IndexError("list index out of range")
            return bool(data._core.food >> x * layout.height + y & 1)
        return data.food[x][y]  # type: ignore[no-any-return]

    def hasWall(self, x: int, y: int) -> bool:
        """Return True if there is a wall at `(x, y)`."""
        place = self.data._place
        walls = None if place.board is None else place.board._walls
        if walls is None or walls._columns is None:
            return place.columns[x][y]
        return walls._columns[x][y]  # type: ignore[no-any-return]

    def isOver(self) -> bool:
        """Return True if the last move ended the game because a team has collected enough food.

        Running out of moves does not make this method return True.
        """
        return self.data._core.over

    # -- copies and observations ----------------------------------------------------------------

    def deepCopy(self) -> GameState:
        """Return an independent copy of this state."""
        state = GameState.__new__(GameState)
        state.data = self.data.deepCopy()
        state._delivered_to = self._delivered_to
        state.redTeam = self.redTeam[:]
        state.blueTeam = self.blueTeam[:]
        state.teams = self.teams[:]
        state.agentDistances = self.agentDistances[:]
        return state

    def makeObservation(self, index: int) -> GameState:
        """Return this state as agent `index` sees it, with the rules' sight and distances.

        Generating noisy distances consumes four numbers from `random`. If this state is already
        the referee's observation for that agent, a copy with the existing distances is returned
        instead. Any other state with out-of-sight agents raises `TypeError`, as in the Berkeley
        contest.
        """
        state = self.deepCopy()
        if self._delivered_to == index:
            return state
        state._delivered_to = None
        positions: list[Any] = [self.getAgentPosition(i) for i in range(self.getNumAgents())]
        mine = positions[index]
        measure = _DISTANCES[self.data._core.rules.distances]
        state.agentDistances = [measure(mine, one) for one in positions] if measure else []
        team = self.redTeam if index in self.redTeam else self.blueTeam
        for enemy, position in enumerate(positions):
            if enemy not in team and not self._in_sight(position, [positions[i] for i in team]):
                state.data.hide(enemy)
        return state

    def _in_sight(self, position: Cell, observers: list[Cell]) -> bool:
        sight = self.data._core.rules.sight_range
        x, y = position
        return min([abs(x - x2) + abs(y - y2) for x2, y2 in observers]) <= sight

    def __deepcopy__(self, memo: dict[int, Any]) -> GameState:
        from copy import deepcopy

        state = type(self).__new__(type(self))
        memo[id(self)] = state
        state.data = deepcopy(self.data, memo)
        state._delivered_to = self._delivered_to
        state.redTeam = self.redTeam[:]
        state.blueTeam = self.blueTeam[:]
        state.teams = self.teams[:]
        state.agentDistances = self.agentDistances[:]
        for name, value in vars(self).items():
            setattr(state, name, deepcopy(value, memo))
        return state

    def __eq__(self, other: Any) -> bool:
        return other is not None and bool(self.data == other.data)

    def __hash__(self) -> int:
        return hash(self.data)

    def __str__(self) -> str:
        return str(self.data)


def state_of(core: State, place: Place | None = None) -> GameState:
    """Wrap the game engine's state `core` in a `GameState`, without noisy distances to other
    agents.
    """
    # Bypass `__init__` for speed, because this runs on every move of every agent.
    state = GameState.__new__(GameState)
    state._delivered_to = None
    state.data = GameStateData.of(core, place or Place(core.layout), owned=False)
    state.teams = [True, False, True, False]
    state.redTeam, state.blueTeam = [0, 2], [1, 3]
    state.agentDistances = []
    return state
