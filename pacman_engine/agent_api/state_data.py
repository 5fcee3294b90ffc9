"""`game.GameStateData`, through which agents read and modify a game state (as `state.data`).

It wraps the game engine's own state, which is authoritative until agent code accesses a mutable
part (an `AgentState`, the food grid or the capsule list). These parts are created on first access.
Before the next move, `synced` copies any changes to them back into the engine's state.
"""

from __future__ import annotations

from collections.abc import Hashable
from copy import deepcopy
from operator import attrgetter
from typing import Any

from pacman_engine.agent_api.agent_states import AgentState, Configuration
from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.grid import Cell, Grid
from pacman_engine.agent_api.place import Place
from pacman_engine.agent_api.to_engine_state import is_unmodified, needs_slow_rules, to_core_agent
from pacman_engine.rules import MODERN, Rules
from pacman_engine.state import AGENTS, State
from pacman_engine.state import AgentState as CoreAgent


class GameStateData(SnakeCaseAliases):
    """The contents of a game state, available as `state.data`.

    It has the attributes `food`, `capsules`, `agentStates`, `layout`, `score` and `timeleft`, and
    records the events of the last move. `GameStateData(other)` makes a copy. `GameStateData()` is
    empty until `initialize` is called.
    """

    __slots__ = (
        "__dict__",
        "__weakref__",
        "_capsules",
        "_core",
        "_food",
        "_lose",
        "_odd",
        "_owned",
        "_place",
        "_views",
    )

    _odd: bool
    """True if agent code has set values that the game engine cannot represent.

    Moves are then computed by the slower `AgentRules`.
    """
    _core: State
    _capsules: list[Cell] | None
    _food: Grid | None
    _views: list[AgentState | None] | None
    _place: Place

    def __init__(self, prevState: GameStateData | None = None) -> None:
        if prevState is not None:
            self._take(prevState.synced().fresh_copy(), prevState._place, owned=True)
            self._copy_slow_path_state(prevState)

    @classmethod
    def of(cls, core: State, place: Place, owned: bool) -> GameStateData:
        """Create a `GameStateData` that wraps the game engine's state `core`.

        `place` has the cached data for the state's layout. Pass `owned=True` if nothing else uses
        `core`, so that it can be modified in place. Otherwise `core` is copied before it is first
        modified.
        """
        data = cls.__new__(cls)
        data._core = core  # `_take` is inlined for speed, since every successor runs this.
        data._owned = owned
        data._place = place
        data._views = data._food = data._capsules = None
        data._lose = data._odd = False
        return data

    def _take(self, core: State, place: Place, owned: bool) -> None:
        self._core = core
        self._owned = owned
        self._place = place
        self._views = self._food = self._capsules = None
        self._lose = self._odd = False

    def _copy_slow_path_state(self, other: GameStateData) -> None:
        if other._odd:
            self._views = [state.copy() for state in other.agentStates]
            self._odd = True

    def initialize(self, layout: Layout, numGhostAgents: int, rules: Rules = MODERN) -> None:
        """Set up the start of a game on `layout`.

        The number of remaining moves, `self.timeleft`, is 0 until the caller sets it.
        """
        core = layout.core()
        self._take(State.initial(core, rules, 0), Place(core), owned=True)
        self._place.board = layout

    # -- the parts that students read and write -----------------------------------------------

    score = property(
        attrgetter("_core.score"), lambda self, v: setattr(self._writable_core(), "score", v)
    )
    timeleft = property(
        attrgetter("_core.timeleft"), lambda self, v: setattr(self._writable_core(), "timeleft", v)
    )
    scoreChange = property(
        attrgetter("_core.score_change"),
        lambda self, v: setattr(self._writable_core(), "score_change", v),
    )
    _win = property(
        attrgetter("_core.over"), lambda self, v: setattr(self._writable_core(), "over", v)
    )
    _agentMoved = property(
        attrgetter("_core.agent_moved"),
        lambda self, v: setattr(self._writable_core(), "agent_moved", v),
    )
    _foodEaten = property(
        attrgetter("_core.food_eaten"),
        lambda self, v: setattr(self._writable_core(), "food_eaten", v),
    )
    _capsuleEaten = property(
        attrgetter("_core.capsule_eaten"),
        lambda self, v: setattr(self._writable_core(), "capsule_eaten", v),
    )

    @property
    def _eaten(self) -> list[bool]:
        flags: list[bool] = vars(self).setdefault("eaten", [False] * len(self._core.agents))
        return flags

    @_eaten.setter
    def _eaten(self, flags: list[bool]) -> None:
        vars(self)["eaten"] = flags

    @property
    def _foodAdded(self) -> list[Cell] | None:
        return list(self._core.food_added) or None

    @_foodAdded.setter
    def _foodAdded(self, cells: list[Cell] | None) -> None:
        self._writable_core().food_added = tuple(cells or ())

    @property
    def food(self) -> Grid:
        """The `Grid` of all food on both halves."""
        if self._food is None:
            layout = self._core.layout
            self._food = Grid.from_bits(layout.width, layout.height, self._core.food)
        return self._food

    @food.setter
    def food(self, grid: Grid) -> None:
        self._food = grid

    @property
    def capsules(self) -> list[Cell]:
        """The positions of all capsules. Changing the list changes the state."""
        if self._capsules is None:
            self._capsules = list(self._core.capsules)
        return self._capsules

    @capsules.setter
    def capsules(self, cells: list[Cell]) -> None:
        self._capsules = cells

    @property
    def agentStates(self) -> list[AgentState]:
        """The four `AgentState` objects. Changing the list or its items changes the state."""
        views = self._views = self._views or [None] * AGENTS
        for index, view in enumerate(views):
            if view is None:
                self.view(index)
        return views  # type: ignore[return-value]

    @agentStates.setter
    def agentStates(self, states: list[AgentState]) -> None:
        self._views = states  # type: ignore[assignment]

    @property
    def rules(self) -> Rules:
        """The rule set that this game uses."""
        return self._core.rules

    @property
    def layout(self) -> Layout:
        """The `Layout` on which the game is played."""
        return self._place.layout()

    @layout.setter
    def layout(self, layout: Layout) -> None:
        self._place = Place(layout.core())
        self._place.board = layout

    # -- synchronisation with the engine state ------------------------------------------------

    def view(self, index: int) -> AgentState:
        """Return the mutable `AgentState` of an agent, creating it on first access."""
        view = None if self._views is None else self._views[index]
        return self.new_view(index) if view is None else view

    def new_view(self, index: int) -> AgentState:
        """Create and cache the `AgentState` of an agent that does not have one yet.

        This is optimised for speed, because agents that simulate moves call it constantly.
        """
        views = self._views
        if views is None:
            views = self._views = [None] * AGENTS
        x, y, direction, is_pacman, scared, carrying, returned, is_float, visible = (
            self._core.agents[index]
        )
        place = self._place
        view = views[index] = AgentState.__new__(AgentState)
        view.start = (place.starts or place.make_starts())[index]
        if visible:
            cells: Any = place.floats if is_float else place.cells
            view.configuration = Configuration(cells[x][y], direction)
        else:
            view.configuration = None
        view.isPacman = is_pacman
        view.scaredTimer = scared
        view.numCarrying = carrying
        view.numReturned = returned
        return view

    def _writable_core(self) -> State:
        if not self._owned:
            self._core = self._core.copy()
            self._owned = True
        return self._core

    def synced(self) -> State:
        """Return the game engine's state, after copying in agent code's changes.

        Agent code can change the agent states, the food and the capsules.
        """
        if self._views is not None:
            self._sync_agents(self._views)
        if self._food is not None and self._food.bits() != self._core.food:
            self._writable_core().food = self._food.bits()
        if self._capsules is not None and tuple(self._capsules) != self._core.capsules:
            self._writable_core().capsules = tuple(self._capsules)
        return self._core

    def _sync_agents(self, views: list[AgentState | None]) -> None:
        core = self._core
        starts = core.layout.starts
        for index, view in enumerate(views):
            if view is not None and not is_unmodified(view, core.agents[index], starts[index]):
                self._writable_core().agents[index] = to_core_agent(view, core.agents[index])
                self._odd = self._odd or needs_slow_rules(view, index, self._core)

    def hide(self, index: int) -> None:
        """Mark an agent as out of sight."""
        view = None if self._views is None else self._views[index]
        if view is not None:
            view.configuration = None
        agents = self._writable_core().agents
        agents[index] = agents[index].hidden()

    def settle(self) -> None:
        """Decide whether the next move can use the game engine's fast rules, and store the
        decision.

        States that the engine cannot represent use the slower `AgentRules` instead. Call this
        method after each move made with `AgentRules`.
        """
        core = self.synced()
        self._odd = any(needs_slow_rules(view, i, core) for i, view in enumerate(self.agentStates))

    # -- copies, comparison, text -------------------------------------------------------------

    def deepCopy(self) -> GameStateData:
        """Return an independent copy that has the layout's original walls.

        The win flag and the score change are reset, as in the Berkeley contest.
        """
        data = self._isolated()
        if data._core.over or data._core.score_change:
            data._win, data.scoreChange = False, 0
        return data

    def _isolated(self) -> GameStateData:
        core = self.synced()
        self._owned = False
        data = GameStateData.of(core, self._place.fresh(), owned=False)
        if self._odd:
            data._views = [*deepcopy(self.agentStates)]
            data._odd = True
        return data

    def copyAgentStates(self, agentStates: list[AgentState]) -> list[AgentState]:
        """Return a list with a copy of each agent state."""
        return [state.copy() for state in agentStates]

    def key(self) -> Hashable:
        """Return the value used for equality: positions, directions, timers, food, capsules and
        score.
        """
        core = self.synced()
        return core.food, core.capsules, core.score, self._agents_key(core)

    def _agents_key(self, core: State) -> Hashable:
        if self._odd:
            places = [(agent.configuration, agent.scaredTimer) for agent in self.agentStates]
            return tuple([(*c.pos, c.direction, timer) if c else (timer,) for c, timer in places])
        return tuple(
            [(a.x, a.y, a.direction, a.scared) if a.visible else (a.scared,) for a in core.agents]
        )

    def __eq__(self, other: Any) -> bool:
        return other is not None and bool(self.key() == other.key())

    def __hash__(self) -> int:
        return hash(self.key())

    def __copy__(self) -> GameStateData:
        data = GameStateData.of(self.synced().copy(), self._place, owned=True)
        data.agentStates = self.agentStates
        data._odd, data._food, data._capsules = self._odd, self.food, self.capsules
        vars(data).update(vars(self))
        return data

    def __deepcopy__(self, memo: dict[int, Any]) -> GameStateData:
        data = self._isolated()
        memo[id(self)] = data
        if any(view is not None and vars(view) for view in self._views or ()):
            data._views = deepcopy(self._views, memo)
        if self._place.written_walls():
            data._place.board = deepcopy(self._place.board, memo)
        vars(data).update(deepcopy(vars(self), memo))
        return data

    def __str__(self) -> str:
        core = self.synced()
        layout = core.layout
        rows = [["%" if char == "%" else " " for char in row] for row in layout.text.split("\n")]
        for x, y in self.food.asList():
            rows[-1 - y][x] = "."
        for agent in core.agents:
            if agent.visible:
                rows[-1 - agent.y][agent.x] = _symbol(agent)
        for x, y in core.capsules:
            rows[-1 - y][x] = "o"
        board = "\n".join("".join(row) for row in rows)
        return f"{board}\nScore: {int(core.score)}\n"


def _symbol(agent: CoreAgent) -> str:
    if not agent.is_pacman:
        return "G"
    return {"North": "v", "South": "^", "West": ">"}.get(agent.direction, "<")
