"""Tests for the agent API's maze distances, including a comparison with the original engine."""

from __future__ import annotations

import copy
import pickle
from typing import Any

import pytest

from pacman_engine.agent_api.boards import Layout as StudentLayout
from pacman_engine.agent_api.capture_agent import CaptureAgent
from pacman_engine.agent_api.distancer import Distancer, computeDistances, getDistanceOnGrid
from pacman_engine.distances import UNREACHABLE, MazeDistances, distances_of, maze_distances
from pacman_engine.layout import Layout
from tests.pacman_engine.agent_api.boards import records, small_board, small_state

SNAKE = 63


def snake_board() -> Layout:
    """Return a layout that consists of one winding corridor of more than 255 steps."""
    rows = ["%" * SNAKE]
    for number in range(9):
        rows.append("%" + " " * (SNAKE - 2) + "%")
        gap = SNAKE - 2 if number % 2 == 0 else 1
        rows.append("%" * gap + " " + "%" * (SNAKE - 1 - gap))
    rows[-1] = "%" * SNAKE
    rows[1] = "%1" + rows[1][2:-2] + "2%"
    rows[3] = "%3" + rows[3][2:-2] + "4%"
    return Layout.parse("\n".join(rows))


def test_all_distances_match_the_original_engine() -> None:
    record = records("maze_distances.json.gz")[0]
    layout = Layout.parse("\n".join(record["layout"]))
    distances = maze_distances(layout)
    cells = [tuple(cell) for cell in record["cells"]]
    assert distances.floor == cells
    for cell, expected in zip(cells, record["dist"], strict=True):
        row = distances[cell]
        assert [row[other] for other in cells] == [UNREACHABLE if d < 0 else d for d in expected]


def test_paths_longer_than_a_byte_are_measured() -> None:
    distances = maze_distances(snake_board())
    near = distances[(1, 17)][(2, 17)]
    far = distances[(1, 17)][(61, 1)]
    assert (near, far) == (1, 9 * 60 + 8 * 2)
    assert distances[(61, 1)][(1, 17)] == far


def test_cells_that_no_path_joins_are_unreachable() -> None:
    text = "%%%%%%%%\n%1%  %2%\n%3%  %4%\n%%%%%%%%"
    distances = maze_distances(Layout.parse(text))
    assert distances[(1, 1)][(1, 2)] == 1
    assert distances[(1, 1)][(3, 1)] == distances[(3, 1)][(6, 1)] == UNREACHABLE


def test_walls_have_no_distance() -> None:
    with pytest.raises(KeyError):
        maze_distances(small_board())[(0, 0)]


def test_distances_are_cached_per_layout() -> None:
    assert maze_distances(small_board()) is maze_distances(small_board())


def test_a_distancer_uses_manhattan_distance_until_it_is_initialised() -> None:
    distancer = Distancer(small_state().data.layout)
    assert distancer.getDistance((4, 6), (4, 4)) == 2
    assert not distancer.isReadyForMazeDistance()
    assert distancer._distances is None
    distancer.getMazeDistances()
    assert distancer.isReadyForMazeDistance()
    assert distancer.getDistance((4, 6), (4, 4)) == 4
    assert distancer.getDistance((4.0, 6.0), (4, 4)) == 4


def test_compute_distances_returns_every_ordered_pair_of_cells() -> None:
    layout = small_state().data.layout
    pairs = computeDistances(layout)
    cells = layout.walls.asList(False)
    assert len(pairs) == len(cells) ** 2
    assert all(pairs[a, b] == pairs[b, a] for a in cells for b in cells)
    assert getDistanceOnGrid(pairs, (0, 0), (1, 1)) == 100000
    distancer = Distancer(layout)
    distancer.getMazeDistances()
    assert distancer._distances == pairs


def test_modified_walls_change_the_distances() -> None:
    layout = small_state().data.layout
    layout.walls[4][5] = False
    distancer = Distancer(layout)
    distancer.getMazeDistances()
    assert distancer.getDistance((4, 6), (4, 4)) == 2


def test_students_layouts_need_no_closed_border() -> None:
    layout = StudentLayout(["    ", " 12 ", " 34 ", "    "])
    rows = MazeDistances(layout.walls.bits(), layout.width, layout.height)
    assert rows[(0, 3)][(1, 0)] == 4


def test_a_custom_distancer_is_used() -> None:
    class Halved(Distancer):
        def getDistance(self, pos1: Any, pos2: Any) -> Any:
            return super().getDistance(pos1, pos2) / 2

    state, agent = small_state(), CaptureAgent(0)
    agent.registerInitialState(state)
    assert agent.getMazeDistance((4, 6), (4, 4)) == 4
    agent.distancer = Halved(state.data.layout)
    agent.distancer.getMazeDistances()
    assert agent.getMazeDistance((4, 6), (4, 4)) == 2
    agent.distancer = Distancer(state.data.layout)
    agent.distancer.getMazeDistances()
    agent.distancer.getDistance = lambda pos1, pos2: 7  # type: ignore[method-assign]
    assert agent.getMazeDistance((4, 6), (4, 4)) == 7
    agent.distancer = None
    with pytest.raises(AttributeError, match="'NoneType' object has no attribute 'getDistance'"):
        agent.getMazeDistance((4, 6), (4, 4))


@pytest.mark.parametrize("twin", [copy.deepcopy, lambda one: pickle.loads(pickle.dumps(one))])
def test_a_copied_agent_knows_the_distances_that_it_had_not_used(twin: Any) -> None:
    state, agent = small_state(), CaptureAgent(0)
    distances_of.cache_clear()
    agent.registerInitialState(state)
    agent.getMazeDistance((4, 6), (4, 4))
    copied, pairs = twin(agent), computeDistances(state.data.layout)
    assert {pair: copied.getMazeDistance(*pair) for pair in pairs} == pairs


def test_the_first_and_later_look_ups_take_the_same_way_through_a_subclass() -> None:
    class Broken(Distancer):
        def getDistanceOnGrid(self, pos1: Any, pos2: Any) -> int:
            return -1

    distances_of.cache_clear()
    distancer = Broken(small_state().data.layout)
    distancer.getMazeDistances()
    assert [distancer.getDistance((4, 6), (4, 4)) for _ in range(2)] == [4, 4]
