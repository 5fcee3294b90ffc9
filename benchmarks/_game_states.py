"""Layouts and game states for the engine benchmarks."""

from __future__ import annotations

import random

from pacman_engine.layout import Layout
from pacman_engine.layouts.mazes import generate_maze
from pacman_engine.rules import MODERN, legal_actions, successor
from pacman_engine.state import State

WALL = "%"
MIDDLE_OF_A_GAME = 200


def board(width: int, height: int, free: int, seed: int) -> Layout:
    """Generate a maze with exactly `free` floor cells by filling in its dead ends.

    Raises `ValueError` if the maze has fewer floor cells, or too few dead ends.
    """
    rows = [list(row) for row in generate_maze(seed, width, height).split("\n")]
    for _ in range(sum(char != WALL for row in rows for char in row) - free):
        x, y = next((x, y) for x, y in _floor(rows) if _is_dead_end(rows, x, y))
        rows[y][x] = WALL
    layout = Layout.parse("\n".join(map("".join, rows)), f"RANDOM{seed}")
    if width * height - layout.walls.bit_count() != free:
        raise ValueError(f"The maze {seed} cannot be made to have {free} free cells.")
    return layout


def _floor(rows: list[list[str]]) -> list[tuple[int, int]]:
    return [(x, y) for y, row in enumerate(rows) for x, char in enumerate(row) if char in " .o"]


def _is_dead_end(rows: list[list[str]], x: int, y: int) -> bool:
    neighbours = (rows[y][x + 1], rows[y][x - 1], rows[y + 1][x], rows[y - 1][x])
    return neighbours.count(WALL) == 3


def middle_of_a_game(layout: Layout, seed: int, moves: int = MIDDLE_OF_A_GAME) -> State:
    """Return the state after `moves` moves by agents that mostly go straight and turn at random."""
    rng, state = random.Random(seed), State.initial(layout, MODERN, 1200)
    for number in range(moves):
        agent = number % 4
        legal, ahead = legal_actions(state, agent), state.agents[agent].direction
        action = ahead if ahead in legal and rng.random() < 0.7 else rng.choice(legal)
        state = successor(state, agent, action)
    return state


def with_some_food(state: State, seed: int, count: int) -> list[State]:
    """Return `count` copies of the state, each with a random subset of its food removed."""
    rng, copies = random.Random(seed), []
    for _ in range(count):
        copy = state.copy()
        copy.food &= rng.getrandbits(state.layout.width * state.layout.height)
        copies.append(copy)
    return copies
