"""`captureAgents.CaptureAgent`, the base class for students' agents, and related agent classes."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any

from pacman_engine.agent_api import debug_draw
from pacman_engine.agent_api.aliases import SnakeCaseAliases, is_framework_class
from pacman_engine.agent_api.console import raiseNotDefined
from pacman_engine.agent_api.counter import Counter
from pacman_engine.agent_api.distancer import Distancer
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.agent_api.grid import Cell, Grid
from pacman_engine.agent_api.plane import nearestPoint
from pacman_engine.agent_api.spelling import Spelling, active_style, is_camel, snake_case


class Agent(SnakeCaseAliases):
    """Base class of all agents. An agent has an `index` and chooses its moves in `getAction`."""

    _spelling: Spelling | None = None
    """The team's naming style (camelCase or snake_case), set when the team is loaded.

    None means that the style of the currently running team applies.
    """

    def __init__(self, index: int = 0) -> None:
        self.index = index

    def getAction(self, state: Any) -> str:
        """Return the action to take.

        Subclasses must override this method, or it raises `SystemExit`.
        """
        raiseNotDefined()

    def _override_style(self) -> Spelling:
        return naming_style_of(self)


def naming_style_of(agent: Agent) -> Spelling:
    """Return the naming style (camelCase or snake_case) of the agent's own methods.

    This is normally the style that was recorded when the agent's team was loaded. There are two
    exceptions:

    - If the class implements `chooseAction` or `getAction` in just one style, that style is used.
    - If no style was recorded, the style is inferred from the methods that the class overrides.
    """
    declared = agent._spelling or active_style()
    styles, cls = _style_cache[declared], type(agent)
    if cls not in styles:
        styles[cls] = _confirm_style(cls, declared) if declared else _infer_style(cls)
    return styles[cls]


_style_cache: dict[Spelling | None, dict[type, Spelling]] = {one: {} for one in (*Spelling, None)}
_CAMEL = Spelling.CAMEL
_ACTIONS = ("chooseAction", "getAction")


def _confirm_style(cls: type, declared: Spelling) -> Spelling:
    if any(_has_action(cls, declared.name_of(name)) for name in _ACTIONS):
        return declared
    acts = any(_student_defines(cls, declared.other.name_of(name)) for name in _ACTIONS)
    return declared.other if acts else declared


def _infer_style(cls: type) -> Spelling:
    for names in ((*_ACTIONS, "registerInitialState"), _camel_names(cls)):
        camel = any(_student_defines(cls, name) for name in names)
        snake = any(_student_defines(cls, Spelling.SNAKE.name_of(name)) for name in names)
        if camel != snake:
            return Spelling.CAMEL if camel else Spelling.SNAKE
    return Spelling.CAMEL


def _camel_names(cls: type) -> tuple[str, ...]:
    return tuple(name for name in getattr(cls, "_partners", ()) if is_camel(name))


def _student_defines(cls: type, name: str) -> bool:
    """Return True if a student's class in the MRO of `cls` defines `name` itself."""
    return any(
        _defines_directly(base, name) for base in cls.__mro__ if not is_framework_class(base)
    )


def _defines_directly(base: type, name: str) -> bool:
    return name in vars(base) and not hasattr(vars(base)[name], "bridges")


def _has_action(cls: type, name: str) -> bool:
    """Return True if the method `name` has an implementation outside `CaptureAgent` and `Agent`."""
    owner = next((base for base in cls.__mro__ if _defines_directly(base, name)), object)
    return owner not in (object, Agent, CaptureAgent)


def styled_method(agent: Agent, camel: str) -> Callable[..., Any]:
    """Return the agent's method named `camel`, or its snake_case form if the agent uses
    that style.
    """
    name = camel if naming_style_of(agent) is _CAMEL else snake_case(camel)
    method: Callable[..., Any] = getattr(agent, name)
    return method


class CaptureAgent(Agent):
    """Base class for a team's agents. Override `chooseAction` (or `choose_action`).

    - `index` is the agent's index, from 0 to 3.
    - `red` is True on the red team. It is None until `registerInitialState` has run.
    - `agentsOnTeam` lists the indices passed to `registerTeam`.
    - `distancer` computes maze distances.
    - `observationHistory` lists the states that the agent has observed.
    - `timeForComputing` is the value passed to the constructor.
    - `display` is None, because matches run without a window.
    """

    red: bool | None
    observationHistory: list[GameState]
    """All observations so far, oldest first."""

    def __init__(self, index: int, timeForComputing: float = 0.1) -> None:
        super().__init__(index)
        self.red = None
        self.agentsOnTeam: list[int] | None = None
        self.distancer: Distancer | None = None
        self.observationHistory = []
        self.timeForComputing = timeForComputing
        self.display: Any = None

    @property
    def observation_history(self) -> Any:
        """The snake_case alias of `observationHistory`.

        If an agent written in camelCase assigns to `observation_history`, the value is stored
        separately and `observationHistory` is left unchanged.
        """
        return vars(self).get("_other_history", self.observationHistory)

    @observation_history.setter
    def observation_history(self, history: Any) -> None:
        camel = naming_style_of(self) is Spelling.CAMEL
        setattr(self, "_other_history" if camel else "observationHistory", history)

    # -- called by the game ---------------------------------------------------------------------

    def registerInitialState(self, gameState: GameState) -> None:
        """Record the team's colour and prepare maze distances. Called once before the
        first move.
        """
        self.red = gameState.isOnRedTeam(self.index)
        if gameState.data.rules.registers_team:
            styled_method(self, "registerTeam")(styled_method(self, "getTeam")(gameState))
        self.distancer = Distancer(gameState.data.layout)
        self.distancer.getMazeDistances()
        self.display = getattr(sys.modules.get("__main__"), "_display", self.display)

    def registerTeam(self, agentsOnTeam: list[int]) -> None:
        """Store the given agent indices of this agent's team as `self.agentsOnTeam`."""
        self.agentsOnTeam = agentsOnTeam

    def final(self, gameState: GameState) -> None:
        """Clear the observation history. Called once when the match is over."""
        self.observationHistory = []

    def observationFunction(self, gameState: GameState) -> GameState:
        """Return the agent's observation of `gameState`, with out-of-sight opponents hidden."""
        return gameState.makeObservation(self.index)

    def getAction(self, gameState: GameState) -> str:
        """Record the observation and return the result of `chooseAction`.

        An agent that is between two cells continues straight on instead.
        """
        self.observationHistory.append(gameState)
        # The referee's own observation has the agent on a cell, until agent code changes it.
        if getattr(gameState, "_delivered_to", None) != self.index or gameState.data._views:
            pos: Any = gameState.getAgentState(self.index).getPosition()
            if pos != nearestPoint(pos):
                return gameState.getLegalActions(self.index)[0]
        action: str = styled_method(self, "chooseAction")(gameState)
        return action

    def chooseAction(self, gameState: GameState) -> str:
        """Return one of `gameState.getLegalActions(self.index)`.

        Subclasses must override this method.
        """
        raiseNotDefined()

    # -- helpers for agents ---------------------------------------------------------------------

    def getFood(self, gameState: GameState) -> Grid:
        """Return a `Grid` of the food that your team can eat.

        Test a cell with `grid[x][y]`, or list the cells with `grid.asList()`.
        """
        return gameState.getBlueFood() if self.red else gameState.getRedFood()

    def getFoodYouAreDefending(self, gameState: GameState) -> Grid:
        """Return a `Grid` of the food on your half, which the opponents try to eat."""
        return gameState.getRedFood() if self.red else gameState.getBlueFood()

    def getCapsules(self, gameState: GameState) -> list[Cell]:
        """Return the positions of the capsules that your team can eat."""
        return gameState.getBlueCapsules() if self.red else gameState.getRedCapsules()

    def getCapsulesYouAreDefending(self, gameState: GameState) -> list[Cell]:
        """Return the positions of the capsules on your half, which the opponents try to eat."""
        return gameState.getRedCapsules() if self.red else gameState.getBlueCapsules()

    def getOpponents(self, gameState: GameState) -> list[int]:
        """Return the agent indices of the opposing team."""
        return gameState.getBlueTeamIndices() if self.red else gameState.getRedTeamIndices()

    def getTeam(self, gameState: GameState) -> list[int]:
        """Return the agent indices of your team, including this agent's index."""
        return gameState.getRedTeamIndices() if self.red else gameState.getBlueTeamIndices()

    def getScore(self, gameState: GameState) -> int:
        """Return the score from your team's point of view. It is positive if your team is ahead."""
        return gameState.getScore() if self.red else gameState.getScore() * -1

    def getMazeDistance(self, pos1: Any, pos2: Any) -> int:
        """Return the length of the shortest path between two positions."""
        try:
            rows = self.distancer._near  # type: ignore[union-attr]
            return rows.lengths[pos1][rows.numbers[pos2]]  # type: ignore[no-any-return]
        except KeyError, TypeError, AttributeError:
            pass  # `pos1` is new, or the agent has replaced `distancer` or not set it up.
        return self.distancer.getDistance(pos1, pos2)  # type: ignore[no-any-return, union-attr]

    def getPreviousObservation(self) -> GameState | None:
        """Return the observation from the agent's previous turn, or None on its first turn.

        Raises `IndexError` if called before the first turn.
        """
        if len(self.observationHistory) == 1:
            return None
        return self.observationHistory[-2]

    def getCurrentObservation(self) -> GameState:
        """Return the latest observation. Raises `IndexError` before the agent's first turn."""
        return self.observationHistory[-1]

    # -- debug drawings, stored with the move and shown in the replay ---------------------------

    def displayDistributionsOverPositions(self, distributions: list[Counter | None]) -> None:
        """Draw a probability distribution over positions for each agent.

        `distributions` contains a `Counter` or None per agent index. Copies are stored in
        `_distributions`.
        """
        copies = []
        for distribution in distributions:
            if distribution is not None and not isinstance(distribution, Counter):
                raise Exception("Wrong type of distribution")
            copies.append(None if distribution is None else distribution.copy())
        self._distributions = copies
        debug_draw.show_distributions(copies)
        if self.display is not None and hasattr(self.display, "updateDistributions"):
            self.display.updateDistributions(copies)

    def debugDraw(self, cells: Any, color: Any, clear: bool = False) -> None:
        """Colour a cell or a list of cells in the replay viewer.

        `color` is `(red, green, blue)`, each from 0 to 1. If `clear` is true, previously coloured
        cells are cleared first.
        """
        if clear:
            debug_draw.clear()
        debug_draw.colour_cells(cells, color)
        if self.display is not None and hasattr(self.display, "debugDraw"):
            self.display.debugDraw(cells if isinstance(cells, list) else [cells], color, clear)

    def debugClear(self) -> None:
        """Clear all cells coloured with `debugDraw`."""
        debug_draw.clear()
        if self.display is not None and hasattr(self.display, "clearDebug"):
            self.display.clearDebug()


class AgentFactory(SnakeCaseAliases):
    """Factory for the agents of one team. Older teams use it instead of `createTeam`."""

    def __init__(self, isRed: bool, **args: Any) -> None:
        self.isRed = isRed

    def getAgent(self, index: int) -> Agent:
        """Return the agent for `index`. Subclasses must override this method."""
        raiseNotDefined()


class RandomAgent(CaptureAgent):
    """An agent that plays a random legal action on every move."""

    def getAction(self, gameState: GameState) -> str:
        """Return a random legal action."""
        import random

        return random.choice(gameState.getLegalActions(self.index))


class TimeoutAgent(Agent):
    """An agent that takes two seconds for each random move, for testing time limits."""

    def getAction(self, state: GameState) -> str:
        """Sleep for two seconds, then return a random legal action."""
        import random
        import time

        time.sleep(2.0)
        return random.choice(state.getLegalActions(self.index))
