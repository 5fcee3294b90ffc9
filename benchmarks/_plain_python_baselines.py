"""The most frequent agent API calls, each paired with the simplest equivalent in plain Python."""

from __future__ import annotations

from collections import deque
from typing import Any

from benchmarks._api_calls import Call, untouched, used
from pacman_engine.agent_api.capture_agent import CaptureAgent
from pacman_engine.agent_api.containers import Queue
from pacman_engine.agent_api.directions import Actions

OFFSETS = ((0, 1), (0, -1), (1, 0), (-1, 0), (0, 0))
QUEUE_LENGTH = 300
Pair = tuple[Call, Call]


def maze_distance() -> Pair:
    """Return a `getMazeDistance` call and its baseline, a look-up in a nested dictionary."""
    state, agent = used(), CaptureAgent(0)
    agent.registerInitialState(state)
    here, there = state.getAgentState(0).getPosition(), state.getBlueFood().asList()[0]
    rows: dict[Any, Any] = {here: {there: agent.getMazeDistance(here, there)}}
    return lambda: agent.getMazeDistance(here, there), lambda: rows[here][there]


def neighbours() -> Pair:
    """Return a `getLegalNeighbors` call and its baseline, five look-ups in a list of lists."""
    state = untouched()
    walls, (x, y) = state.getWalls(), state.getInitialAgentPosition(0)
    columns = walls.data

    def plain() -> object:
        return [(x + dx, y + dy) for dx, dy in OFFSETS if not columns[x + dx][y + dy]]

    return lambda: Actions.getLegalNeighbors((x, y), walls), plain


def queue() -> Pair:
    """Return a push and pop on a long `Queue` and their baseline, the same steps on a deque."""
    ours, plain = Queue(), deque(range(QUEUE_LENGTH))
    for number in range(QUEUE_LENGTH):
        ours.push(number)

    def through_ours() -> None:
        ours.push(0)
        ours.pop()

    def through_plain() -> None:
        plain.appendleft(0)
        plain.pop()

    return through_ours, through_plain
