"""Compact text encoding of the game states and observations that are sent to a team's sandbox.

A message contains only what the rules let the agent see. The position and direction of an
out-of-sight opponent never leave the referee. Fields are separated by semicolons. Most fields do
not change between moves, so their encoding and decoding are cached.
"""

from __future__ import annotations

from functools import lru_cache

from pacman_engine.layout import Cell, Layout
from pacman_engine.observation import Observation
from pacman_engine.rules import Rules
from pacman_engine.state import AGENTS, DIRECTIONS, AgentState, State, new_agent

Message = str
_LastMove = tuple[Cell | None, tuple[Cell, ...], Cell | None, int, int | None, bool]
_NUMBER = {direction: number for number, direction in enumerate(DIRECTIONS)}
_CACHE_SIZE = 512
MOVE_REQUESTS = {f'["act",{agent},"': agent for agent in range(AGENTS)}
"""How the JSON request for an agent's move begins. The observation and `"]` follow.

The observation has no character that JSON escapes, so the request needs no encoder or parser.
"""


def state_message(state: State) -> Message:
    """Encode a state as text: food, capsules, score, moves left, agents and the last move."""
    return ";".join(
        (
            f"{state.food:x}",
            _cells_text(state.capsules),
            str(state.score),
            str(state.timeleft),
            *map(_agent_text, state.agents),
            _last_move_text(
                state.food_eaten,
                state.food_added,
                state.capsule_eaten,
                state.score_change,
                state.agent_moved,
                state.over,
            ),
        )
    )


def read_state(message: Message, layout: Layout, rules: Rules) -> State:
    return _state(message.split(";"), layout, rules)


def observation_message(observation: Observation) -> Message:
    """Encode an observation as text: its state, followed by the distance readings."""
    return f"{state_message(observation.state)};{','.join(map(str, observation.distances))}"


def read_observation(message: Message, agent: int, layout: Layout, rules: Rules) -> Observation:
    parts = message.split(";")
    distances = parts.pop()
    seen = tuple(map(int, distances.split(","))) if distances else ()
    return Observation(_state(parts, layout, rules), agent, seen)


def _state(parts: list[str], layout: Layout, rules: Rules) -> State:
    food, capsules, score, timeleft, first, second, third, fourth, last = parts
    state = State()
    state.layout = layout
    state.rules = rules
    state.food = int(food, 16)
    state.capsules = _read_cells(capsules)
    state.score = int(score)
    state.timeleft = int(timeleft)
    state.agents = [
        _read_agent(first),
        _read_agent(second),
        _read_agent(third),
        _read_agent(fourth),
    ]
    (
        state.food_eaten,
        state.food_added,
        state.capsule_eaten,
        state.score_change,
        state.agent_moved,
        state.over,
    ) = _read_last_move(last)
    return state


# -- agents: x, y, direction, is Pacman, scared timer, carrying, returned, position is float


@lru_cache(maxsize=_CACHE_SIZE)
def _agent_text(agent: AgentState) -> str:
    x, y, direction, is_pacman, scared, carrying, returned, is_float, visible = agent
    if not visible:
        x, y, direction, is_float = -1, -1, "Stop", False
    return f"{x},{y},{_NUMBER[direction]},{+is_pacman},{scared},{carrying},{returned},{+is_float}"


@lru_cache(maxsize=_CACHE_SIZE)
def _read_agent(text: str) -> AgentState:
    x, y, direction, pacman, scared, carrying, returned, real = map(int, text.split(","))
    heading = DIRECTIONS[direction]
    return new_agent((x, y, heading, pacman == 1, scared, carrying, returned, real == 1, x >= 0))


# -- cells: x.y, separated by spaces


@lru_cache(maxsize=_CACHE_SIZE)
def _cells_text(cells: tuple[Cell, ...]) -> str:
    return " ".join(f"{x}.{y}" for x, y in cells)


@lru_cache(maxsize=_CACHE_SIZE)
def _read_cells(text: str) -> tuple[Cell, ...]:
    return tuple(_read_cell(cell) for cell in text.split())


def _read_cell(text: str) -> Cell:
    x, _, y = text.partition(".")
    return int(x), int(y)


# -- last move: food eaten, capsule eaten, food added, score change, agent moved, game over


@lru_cache(maxsize=_CACHE_SIZE)
def _last_move_text(
    eaten: Cell | None,
    added: tuple[Cell, ...],
    capsule: Cell | None,
    change: int,
    moved: int | None,
    over: bool,
) -> str:
    cells = (_cells_text(tuple(c for c in (cell,) if c)) for cell in (eaten, capsule))
    who = "" if moved is None else str(moved)
    return "/".join((*cells, _cells_text(added), str(change), who, f"{over:d}"))


@lru_cache(maxsize=_CACHE_SIZE)
def _read_last_move(text: str) -> _LastMove:
    eaten, capsule, added, change, moved, over = text.split("/")
    return (
        _read_cell(eaten) if eaten else None,
        _read_cells(added),
        _read_cell(capsule) if capsule else None,
        int(change),
        int(moved) if moved else None,
        over == "1",
    )
