"""One random game of the soak test, which compares the engine with the agent API.

Every move is applied both to the engine's internal `State` and to the `GameState` that agents see.
The replay is verified at the end.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from benchmarks.soak.random_players import RandomPlayers
from pacman_engine.agent_api.from_engine_state import full_state, observed_state
from pacman_engine.agent_api.game_state import GameState
from pacman_engine.layout import Cell, Layout, layout_names, load_layout
from pacman_engine.layouts.mazes import generate_maze
from pacman_engine.match.replay import End, build_replay, verify
from pacman_engine.observation import match_noise, observe
from pacman_engine.rules import CLASSIC, MODERN, legal_actions, successor
from pacman_engine.state import AGENTS, State

LENGTH = 300
MAZE_SIZES = ((12, 6), (20, 10), (32, 16))


@dataclass
class SoakStats:
    """Counts of the games, moves and events played, and a message for each mismatch found."""

    games: int = 0
    moves: int = 0
    events: Counter[str] = field(default_factory=Counter)
    mismatches: list[str] = field(default_factory=list)

    def add(self, other: SoakStats) -> None:
        """Add the counts and mismatches of `other` to these totals."""
        self.games += other.games
        self.moves += other.moves
        self.events += other.events
        self.mismatches += other.mismatches


def soak_game(seed: int) -> SoakStats:
    """Play one game and return its statistics. The seed determines the rules, layout and moves."""
    rng, stats = random.Random(seed), SoakStats(games=1)
    rules = rng.choice((CLASSIC, MODERN))
    layout = _board(rng)
    core = State.initial(layout, rules, LENGTH)
    facade, actions, starter = full_state(core), list[str](), rng.randrange(2)
    walkers = RandomPlayers(rng)
    while not core.over and len(actions) < LENGTH:
        agent = (starter + len(actions)) % AGENTS
        problems = list(_problems(core, facade, agent, f"{seed:x}", len(actions)))
        stats.mismatches += [f"game {seed}, move {len(actions)}: {text}" for text in problems]
        action = walkers.action(core, agent)
        core, facade = successor(core, agent, action), facade.generateSuccessor(agent, action)
        actions.append(action)
        stats.events.update(events_of(core))
    stats.moves = len(actions)
    replay = build_replay(
        rules=rules.name,
        layout=layout,
        seed=f"{seed:x}",
        starter=starter,
        length=LENGTH,
        names=("red", "blue"),
        actions=actions,
        end=End.RETURNED if core.over else End.LENGTH,
        score=core.score,
        faults=[],
    )
    stats.mismatches += [f"game {seed}, replay: {text}" for text in verify(replay)]
    return stats


def _board(rng: random.Random) -> Layout:
    if rng.random() < 0.5:
        return load_layout(rng.choice(layout_names()))
    return Layout.parse(generate_maze(rng.randrange(10**6), *rng.choice(MAZE_SIZES)), "maze")


def events_of(core: State) -> Iterator[str]:
    """Yield the names of the events that the last move caused."""
    if core.food_eaten:
        yield "dots eaten"
    if core.food_added:
        yield "dispersals"
    if core.capsule_eaten:
        yield "capsules"
    if core.score_change:
        yield "returns"
    if core.over:
        yield "wins"
    if core.agent_moved is not None and not core.agents[core.agent_moved].is_float:
        yield "timers run out or movers sent home"


def _problems(core: State, facade: GameState, agent: int, seed: str, move: int) -> Iterator[str]:
    """Yield a message for each broken game invariant and each mismatch of `core` and `facade`.

    `core` is the engine's internal state, and `facade` is the same position in the agent API.
    """
    if sum(carried_and_returned(core)) + core.food.bit_count() != core.layout.total_food:
        yield "food was lost or created"
    if any(core.layout.is_wall(player.x, player.y) for player in core.agents):
        yield "an agent is inside a wall"
    if facade.getLegalActions(agent) != legal_actions(core, agent):
        yield "core and facade allow different actions"
    agents_view = api_snapshot(facade, facade.deepCopy() if move % 2 else None)
    if agents_view != core_snapshot(core):
        yield f"core and facade differ: {core_snapshot(core)} and {agents_view}"
    seen = observe(core, agent, match_noise(seed, move, agent))
    # As in the original engine, a copied state has no game-over flag and no score change.
    expected = seen.state.copy()
    expected.over, expected.score_change = False, 0
    if api_snapshot(observed_state(seen)) != core_snapshot(expected):
        yield "an observation and what its agent is shown differ"


def carried_and_returned(core: State) -> Iterator[int]:
    """Yield, for each agent, the amount of food that it carries and the amount it has returned."""
    for player in core.agents:
        yield player.carrying
        yield player.returned


@lru_cache(maxsize=1024)
def _food_cells(layout: Layout, food: int) -> tuple[Cell, ...]:
    return tuple(layout.cells(food))


def core_snapshot(core: State) -> Any:
    """Return the contents of the engine's internal state, in the same form as `api_snapshot`."""
    agents = []
    for player in core.agents:
        kind = float if player.is_float else int
        position = (repr((kind(player.x), kind(player.y))), player.direction)
        agents.append(
            (
                position if player.visible else None,
                player.is_pacman,
                player.scared,
                player.carrying,
                player.returned,
            )
        )
    return (
        agents,
        list(_food_cells(core.layout, core.food)),
        list(core.capsules),
        core.score,
        core.timeleft,
        core.over,
        (core.food_eaten, list(core.food_added), core.capsule_eaten, core.score_change),
    )


def api_snapshot(facade: GameState, copy: GameState | None = None) -> Any:
    """Return everything that an agent can read from a `GameState`, in a comparable form.

    A `GameState` builds its parts on first access. If `copy` is given, the data is read from the
    copy, so that those parts of `facade` stay unbuilt. The game-over flag and the score change
    always come from `facade`, because copies drop them, as in the original Berkeley engine.
    """
    data = (copy or facade).data
    agents = [
        (
            player.configuration and (repr(player.getPosition()), player.getDirection()),
            player.isPacman,
            player.scaredTimer,
            player.numCarrying,
            player.numReturned,
        )
        for player in data.agentStates
    ]
    last = (data._foodEaten, data._foodAdded or [], data._capsuleEaten, facade.data.scoreChange)
    over = facade.isOver()
    return agents, data.food.asList(), list(data.capsules), data.score, data.timeleft, over, last
