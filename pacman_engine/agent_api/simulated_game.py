"""`game.Game` and `capture.CaptureRules`, for agents that simulate whole games themselves."""

from __future__ import annotations

import random
from typing import Any, NoReturn

from pacman_engine.agent_api.aliases import SnakeCaseAliases
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.capture_agent import Agent
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.agent_api.spelling import Spelling, active_style


class Game(SnakeCaseAliases):
    """A simulated game between the given agents.

    Create it with `Game(agents, display, rules)`, set `state`, then call `run()`. There are no time
    limits, and exceptions from agents propagate. `moveHistory` contains `(agent index, action)`
    pairs.
    """

    def __init__(
        self,
        agents: list[Any],
        display: Any,
        rules: Any,
        startingIndex: int = 0,
        muteAgents: bool = False,
        catchExceptions: bool = False,
    ) -> None:
        self.agents = agents
        self.display = display
        self.rules = rules
        self.startingIndex = startingIndex
        self.muteAgents = muteAgents
        self.catchExceptions = catchExceptions
        self.agentCrashed = False
        self.gameOver = False
        self.moveHistory: list[tuple[int, str]] = []
        self.numMoves = 0
        self.length = 0
        self.state: GameState = GameState()

    def getProgress(self) -> float:
        """Return the fraction of the game that has been played, from 0 to 1."""
        return 1.0 if self.gameOver else float(self.rules.getProgress(self))

    def run(self) -> None:
        """Play the game until a team has collected enough food or the move limit, `self.length`, is
        reached.
        """
        for agent in self.agents:
            _call_if_defined(agent, "registerInitialState", self.state.deepCopy())
        index = self.startingIndex
        while not self.gameOver:
            self._move(index)
            index = (index + 1) % len(self.agents)
        for agent in self.agents:
            _call_if_defined(agent, "final", self.state)

    def _move(self, index: int) -> None:
        agent, seen = self.agents[index], self.state.deepCopy()
        if hasattr(agent, _name("observationFunction")):
            seen = getattr(agent, _name("observationFunction"))(seen)
        action = getattr(agent, _name("getAction"))(seen)
        self.moveHistory.append((index, action))
        self.state = self.state.generateSuccessor(index, action)
        self.numMoves += 1
        self.gameOver = self.state.isOver() or self.numMoves == self.length


def _name(camel: str) -> str:
    return (active_style() or Spelling.CAMEL).name_of(camel)


def _call_if_defined(agent: Any, camel: str, state: GameState) -> None:
    if hasattr(agent, _name(camel)):
        getattr(agent, _name(camel))(state)


class CaptureRules(SnakeCaseAliases):
    """The time limits of the Berkeley contest, and a factory for simulated games."""

    def __init__(self, quiet: bool = False) -> None:
        self.quiet = quiet

    def getMaxTotalTime(self, agentIndex: int = 0) -> int:
        """Return the total computing time allowed per agent and game, in seconds."""
        return 900

    def getMaxStartupTime(self, agentIndex: int = 0) -> int:
        """Return the time limit for `registerInitialState`, in seconds."""
        return 15

    def getMoveWarningTime(self, agentIndex: int = 0) -> int:
        """Return the number of seconds that a move may take before it earns a warning."""
        return 1

    def getMoveTimeout(self, agentIndex: int = 0) -> int:
        """Return the number of seconds that a move may take before it forfeits the game."""
        return 3

    def getMaxTimeWarnings(self, agentIndex: int = 0) -> int:
        """Return the number of time warnings allowed. One more warning forfeits the game."""
        return 2

    def getProgress(self, game: Any) -> float:
        """Return the fraction of the game's moves that have been made."""
        return float(game.numMoves) / float(game.length)

    def newGame(
        self,
        layout: Layout,
        agents: list[Agent],
        display: Any,
        length: int,
        muteAgents: bool = False,
        catchExceptions: bool = False,
    ) -> Game:
        """Return a new `Game` on `layout`, with all agents at their start positions.

        One call to `random.randint` decides whether agent 0 or agent 1 moves first, unless the
        rules let red start.
        """
        state = GameState()
        state.initialize(layout, len(agents))
        state.data.timeleft = length
        starter = random.randint(0, 1) if state.data.rules.starter == "random" else 0
        game = Game(agents, display, self, starter, muteAgents, catchExceptions)
        game.state, game.length = state, length
        return game


def randomLayout(seed: int | None = None) -> str:
    """Return the layout text of a generated maze. The same seed always gives the same maze."""
    from pacman_engine.layouts.mazes import generate_maze  # Slow to import and rarely needed.

    return generate_maze(seed or 0)


def _raise_unsupported(name: str) -> NoReturn:
    raise NotImplementedError(
        f"capture.{name} starts games from the command line, so an agent cannot call it. To play "
        "a match on your own computer, run: python -m pacman_engine play"
    )


def readCommand(argv: list[str]) -> NoReturn:
    """Raise `NotImplementedError`, because agents cannot use the contest's command line."""
    _raise_unsupported("readCommand")


def runGames(*arguments: Any, **options: Any) -> NoReturn:
    """Raise `NotImplementedError`, because agents cannot use the contest's command line."""
    _raise_unsupported("runGames")


def loadAgents(*arguments: Any, **options: Any) -> NoReturn:
    """Raise `NotImplementedError`, because agents cannot use the contest's command line."""
    _raise_unsupported("loadAgents")


def replayGame(*arguments: Any, **options: Any) -> NoReturn:
    """Raise `NotImplementedError`, because agents cannot use the contest's command line."""
    _raise_unsupported("replayGame")
