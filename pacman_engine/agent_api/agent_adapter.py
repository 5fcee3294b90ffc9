"""Creates a student's agents and calls their methods, whether named in camelCase or snake_case.

Exceptions from student code, including `SystemExit`, propagate unchanged.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.agent_api.capture_agent import CaptureAgent
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.agent_api.spelling import ActiveStyle, Spelling

_FACTORIES = {Spelling.CAMEL: "createTeam", Spelling.SNAKE: "create_team"}
_UNDEFINED: Any = object()


class NoTeam(Exception):
    """The team's module has no `createTeam` function, or that function did not return
    two agents.
    """


class AgentAdapter:
    """Adapter for a student's agent. Call `start` once, `act` for each move and `final`
    at the end.
    """

    def __init__(self, agent: Any, spelling: Spelling) -> None:
        self.agent = agent
        self.spelling = spelling
        self._style = ActiveStyle(spelling)
        self._action_name = spelling.name_of("getAction")
        self._observation_name = spelling.name_of("observationFunction")
        if isinstance(agent, CaptureAgent):
            agent._spelling = spelling

    def start(self, state: GameState) -> None:
        """Call the agent's `registerInitialState`, if defined, with the fully visible state."""
        self._call_if_defined("registerInitialState", state)

    def act(self, state: GameState) -> Any:
        """Call the agent's `observationFunction` and `getAction`, and return the unvalidated
        action.
        """
        with self._style:
            return getattr(self.agent, self._action_name)(self._observed(state))

    def observe(self, state: GameState) -> GameState:
        """Return the state after applying the agent's `observationFunction`, if it has one.

        The default implementation of that method only produces the agent's limited view of the
        state. It is therefore skipped if the referee has already produced that view.
        """
        with self._style:
            return self._observed(state)

    def _observed(self, state: GameState) -> GameState:
        name = self._observation_name
        observe = getattr(self.agent, name, _UNDEFINED)
        is_default = getattr(observe, "__func__", None) is getattr(CaptureAgent, name)
        if observe is _UNDEFINED or (is_default and state._delivered_to is not None):
            return state
        seen: GameState = observe(state)
        return seen

    def final(self, state: GameState) -> None:
        """Call the agent's `final` method, if defined, with the last state."""
        self._call_if_defined("final", state)

    def _call_if_defined(self, camel: str, state: GameState) -> None:
        method = getattr(self.agent, self.spelling.name_of(camel), _UNDEFINED)
        if method is not _UNDEFINED:
            with self._style:
                method(state)


def make_team(
    module: Any, first: int, second: int, is_red: bool, options: Mapping[str, Any] | None = None
) -> list[AgentAdapter]:
    """Call the team module's `createTeam` or `create_team` and return the two wrapped agents.

    `options` are passed as keyword arguments. Raises `NoTeam` if the function is missing or does
    not return two agents.
    """
    spelling = team_naming_style(module)
    name = _FACTORIES[spelling]
    with ActiveStyle(spelling):
        made = getattr(module, name)(first, second, is_red, **(options or {}))
    agents = list(made) if isinstance(made, (list, tuple)) else []
    if len(agents) != 2 or any(agent is None for agent in agents):
        raise NoTeam(f"{name} must return a list of two agents, but it returned {made!r:.200}")
    return [AgentAdapter(agent, spelling) for agent in agents]


def team_naming_style(module: Any) -> Spelling:
    """Return camelCase for a team module with `createTeam`, or snake_case for one with
    `create_team`.

    A function defined in the module takes precedence over an imported one. Raises `NoTeam` if the
    module has neither function.
    """
    present = [spelling for spelling, name in _FACTORIES.items() if hasattr(module, name)]
    if not present:
        raise NoTeam(
            "The main file defines neither createTeam nor create_team. Add a function "
            "createTeam(firstIndex, secondIndex, isRed) that returns a list of two agents."
        )
    name = getattr(module, "__name__", None)
    own = [s for s in present if getattr(module, _FACTORIES[s]).__module__ == name]
    return (own or present)[0]
