"""Plays a game in this process, drawing random numbers in the same order as the original engine.

Use this module only for tests and for comparisons with the original engine. Both teams run without
a sandbox and share the global `random` module. An agent that overrides `observationFunction`
receives the full game state, including opponents that should be hidden.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from functools import partial
from typing import Any

from pacman_engine.agent_api import current_rules
from pacman_engine.agent_api.agent_adapter import AgentAdapter, make_team
from pacman_engine.agent_api.from_engine_state import full_state
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.layout import Layout
from pacman_engine.match.replay import End, Replay, build_replay
from pacman_engine.rules import IllegalAction, Rules, successor
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import Fault, FaultKind, Side, score_after_faults
from pacman_engine.teams.runners.rpc_server import action_text

Loader = Callable[[], Any]
TeamContext = Callable[[], AbstractContextManager[object]]
"""A function that returns the context manager to enter around every call into a team's code."""

Options = Sequence[Mapping[str, Any]]


class SharedRngGame:
    """A game that uses the global random number generator in the same order as the original engine.

    The order is:

    - Call `random.seed(seed)`.
    - Load red's file, then blue's.
    - Call each team's `createTeam`.
    - Call `random.seed(seed + "/game")`. The original engine loads the layout just before this
      step.
    - Pick the agent that moves first.
    - Call `registerInitialState` for agents 0 to 3.
    - Play the moves.
    """

    def __init__(self, rules: Rules, layout: Layout, seed: str, length: int) -> None:
        self.rules = rules
        self.layout = layout
        self.seed = seed
        self.length = length
        self.actions: list[str] = []
        self.faults: list[Fault] = []
        self.starter = 0
        self.state = State.initial(layout, rules, length)

    def play(
        self,
        red: Loader,
        blue: Loader,
        options: Options = ({}, {}),
        contexts: tuple[TeamContext, TeamContext] = (nullcontext, nullcontext),
    ) -> float:
        """Load both teams, play the game, and return one more `random.random()` value.

        Comparing that value between two engines shows whether both left the generator in the same
        state.

        - `red` and `blue` are functions that execute a team's file and return its module.
        - `options` holds each team's keyword arguments for `createTeam`.
        - `contexts` holds a context manager factory for each team, used around every call into its
          code.

        An agent's fault ends the game. Exceptions from loading or from `createTeam` propagate.
        """
        self._contexts = contexts
        current_rules.use(self.rules)
        random.seed(self.seed)
        agents = self._load((red, blue), options)
        random.seed(f"{self.seed}/game")
        if self.rules.starter == "random":
            self.starter = random.randint(0, 1)  # noqa: S311
        self._call_all(agents, AgentAdapter.start, FaultKind.START)
        self._play_moves(agents)
        self._call_all(agents, AgentAdapter.final, FaultKind.FINAL)
        return random.random()  # noqa: S311

    def _load(self, loaders: tuple[Loader, Loader], options: Options) -> list[AgentAdapter]:
        modules = []
        for context, load in zip(self._contexts, loaders, strict=True):
            with context():
                modules.append(load())
        teams = []
        for side, context in enumerate(self._contexts):
            with context():
                made = make_team(modules[side], side, side + 2, side == 0, options[side])
                teams.append(made)
        return [teams[0][0], teams[1][0], teams[0][1], teams[1][1]]

    def _call_all(
        self,
        agents: list[AgentAdapter],
        hook: Callable[[AgentAdapter, GameState], None],
        kind: FaultKind,
    ) -> None:
        """Call the function `hook` on each agent in index order, stopping at the first fault."""
        for index, agent in enumerate(agents):
            if not self.faults:
                self._call_agent(index, kind, partial(hook, agent, full_state(self.state)))

    def _play_moves(self, agents: list[AgentAdapter]) -> None:
        while not self.state.over and not self.faults and len(self.actions) < self.length:
            index = (self.starter + len(self.actions)) % AGENTS
            self._play_move(agents[index], index)

    def _play_move(self, agent: AgentAdapter, index: int) -> None:
        action = self._call_agent(
            index, FaultKind.CRASH, lambda: agent.act(full_state(self.state).deepCopy())
        )
        if self.faults:
            return
        try:
            self.state = successor(self.state, index, action_text(action))
        except IllegalAction:
            self._record_fault(index, FaultKind.ILLEGAL)
        else:
            self.actions.append(action_text(action))

    def _call_agent(self, index: int, kind: FaultKind, call: Callable[[], Any]) -> Any:
        """Return the result of `call` in the team's context, or record a fault and return None."""
        try:
            with self._contexts[index % 2]():
                return call()
        except MemoryError:
            self._record_fault(index, kind if kind is FaultKind.FINAL else FaultKind.MEMORY)
        except Exception, SystemExit:
            self._record_fault(index, kind)
        return None

    def _record_fault(self, agent: int, kind: FaultKind) -> None:
        self.faults.append(Fault(Side.of(agent), agent, len(self.actions), kind))

    def replay(self, names: tuple[str, str]) -> Replay:
        """Return the replay of the game. `names` is (red, blue)."""
        return build_replay(
            rules=self.rules.name,
            layout=self.layout,
            seed=self.seed,
            starter=self.starter,
            length=self.length,
            names=names,
            actions=self.actions,
            end=self._end(),
            score=score_after_faults(self.state.score, self.faults, self.rules.forfeit_points),
            faults=self.faults,
        )

    def _end(self) -> End:
        if self.faults:
            return End.FAULT
        return End.RETURNED if self.state.over else End.LENGTH
