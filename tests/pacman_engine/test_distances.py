"""Tests that maze distances match a breadth-first search, for any layout and query order."""

from __future__ import annotations

import random
from collections import deque

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.distances import UNREACHABLE, MazeDistances
from pacman_engine.layout import Cell, Layout
from pacman_engine.layouts.mazes import generate_maze
from tests.pacman_engine.random_games import corridor


def random_walls(seed: int, width: int = 13, height: int = 9, wall_share: float = 0.35) -> int:
    """Return a bit mask of random walls inside a closed border.

    The walls form open areas, enclosed pockets and isolated cells.
    """
    source = random.Random(seed)
    border = {0, width - 1}, {0, height - 1}
    cells = [(x, y) for x in range(width) for y in range(height)]
    walls = [x in border[0] or y in border[1] or source.random() < wall_share for x, y in cells]
    return sum(1 << number for number, wall in enumerate(walls) if wall)


def breadth_first_search(floor: set[Cell], start: Cell) -> dict[Cell, int]:
    steps, queue = {start: 0}, deque([start])
    while queue:
        x, y = queue.popleft()
        for cell in ((x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)):
            if cell in floor and cell not in steps:
                steps[cell] = steps[x, y] + 1
                queue.append(cell)
    return {cell: steps.get(cell, UNREACHABLE) for cell in floor}


@given(seed=st.integers(0, 10**6), share=st.sampled_from([0.0, 0.2, 0.35, 0.5]))
@settings(max_examples=25)
def test_rows_match_breadth_first_search_in_any_query_order(seed, share):
    distances = MazeDistances(random_walls(seed, wall_share=share), 13, 9)
    order = distances.floor[:]
    random.Random(seed).shuffle(order)
    for cell in order:
        expected = breadth_first_search(set(distances.floor), cell)
        assert {other: distances.between(cell, other) for other in order} == expected
        assert distances[cell] == expected


@pytest.mark.parametrize("size", [(32, 16), (46, 26)])
def test_a_complete_table_matches_breadth_first_search(size):
    layout = Layout.parse(generate_maze(1, *size))
    distances = MazeDistances(layout.walls, *size).complete()
    assert len(distances) == len(distances.floor)
    for cell in distances.floor[::7]:
        assert distances[cell] == breadth_first_search(set(distances.floor), cell)


@pytest.mark.parametrize("length", [126, 127, 128, 129, 254, 255, 256, 300])
def test_distances_are_correct_around_the_limits_of_one_byte(length):
    floor = ((1 << length + 1) - 1) << 1
    board = (1 << length + 3) - 1
    distances = MazeDistances(floor ^ board, 1, length + 3)
    distances[0, 5]
    distances.complete()
    for y in (1, 2, 64, length, length + 1):
        assert distances[0, y] == {(0, other): abs(other - y) for _, other in distances.floor}


def test_rows_are_computed_on_demand():
    layout = corridor()
    distances = MazeDistances(layout.walls, layout.width, layout.height)
    distances[layout.starts[0]]
    assert len(distances) == 1
    assert len(distances.lengths) <= 8


def test_a_long_path_and_a_separate_room_in_one_maze():
    floor = ((1 << 300) - 1) << 1 | 0b11 << 302
    distances = MazeDistances(floor ^ (1 << 305) - 1, 1, 305)
    for cell in ((0, 1), (0, 300), (0, 303)):
        assert distances[cell] == breadth_first_search(set(distances.floor), cell)


@pytest.mark.parametrize("cell", [(0, 0), (1.5, 1), (-1, 1), (99, 99)])
def test_a_position_that_is_no_floor_cell_is_a_missing_key(cell):
    layout = corridor()
    distances = MazeDistances(layout.walls, layout.width, layout.height)
    for pair in ((cell, layout.starts[0]), (layout.starts[0], cell)):
        with pytest.raises(KeyError):
            distances.between(*pair)
