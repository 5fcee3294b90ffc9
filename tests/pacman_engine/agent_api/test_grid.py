"""Tests that both forms of `Grid`, bitboard and columns, behave like a list of lists."""

from __future__ import annotations

import copy
import pickle

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.agent_api.agent_states import Configuration
from pacman_engine.agent_api.directions import Actions
from pacman_engine.agent_api.grid import Cell, Grid, reconstituteGrid

Cells = list[list[bool]]
BOARDS = st.integers(1, 7).flatmap(
    lambda height: st.lists(
        st.lists(st.booleans(), min_size=height, max_size=height), min_size=1, max_size=9
    )
)
few_examples = settings(max_examples=60)


def packed(cells: Cells) -> Grid:
    height = len(cells[0])
    bits = sum(
        1 << x * height + y for x, column in enumerate(cells) for y, v in enumerate(column) if v
    )
    return Grid.from_bits(len(cells), height, bits)


def written(cells: Cells) -> Grid:
    grid = Grid(len(cells), len(cells[0]))
    for x, column in enumerate(cells):
        for y, value in enumerate(column):
            grid[x][y] = value
    return grid


@few_examples
@given(BOARDS)
def test_both_representations_match_the_cells(cells: Cells) -> None:
    listed = [(x, y) for x, column in enumerate(cells) for y, v in enumerate(column) if v]
    others = [(x, y) for x, column in enumerate(cells) for y, v in enumerate(column) if not v]
    for grid in (packed(cells), written(cells)):
        assert grid.asList() == listed
        assert grid.asList(False) == others
        assert grid.count() == len(listed)
        assert grid.count(False) == len(others)
        assert grid.data == cells
        assert list(grid) == cells
    assert packed(cells) == written(cells)
    assert hash(packed(cells)) == hash(written(cells))


@few_examples
@given(BOARDS)
def test_packing_pickling_and_copying_preserve_a_grid(cells: Cells) -> None:
    for grid in (packed(cells), written(cells)):
        assert reconstituteGrid(grid.packBits()) == grid
        assert pickle.loads(pickle.dumps(grid)) == grid
        assert copy.deepcopy(grid) == grid


def test_the_text_has_the_top_row_first() -> None:
    grid = Grid(3, 2)
    grid[0][1] = True
    assert str(grid) == "TFF\nFFF"


def test_writing_to_a_copy_leaves_the_original_alone() -> None:
    grid = Grid(3, 2)
    grid[1][1] = True
    for other in (grid.copy(), grid.deepCopy(), copy.deepcopy(grid)):
        other[1][1] = False
        assert grid[1][1] is True
    shared = grid.shallowCopy()
    shared[1][1] = False
    assert grid[1][1] is False


def test_queries_reflect_later_writes() -> None:
    grid = Grid(3, 2, True)
    assert grid.count() == 6
    grid[2][0] = False
    assert grid.count() == 5
    assert (2, 0) not in grid.asList()
    grid[2][0] = "x"
    assert grid.asList("x") == [(2, 0)]


def test_indices_wrap_and_fail_like_lists() -> None:
    grid = Grid(3, 2)
    grid[-1][-1] = True
    assert grid.asList() == [(2, 1)]
    with pytest.raises(IndexError):
        grid[3]
    with pytest.raises(TypeError, match="list indices must be integers or slices, not float"):
        grid[1.0]


def test_a_fresh_list_is_given_every_time() -> None:
    grid = Grid(2, 2, True)
    grid.asList().clear()
    assert len(grid.asList()) == 4


def test_the_initial_value_must_be_a_boolean() -> None:
    with pytest.raises(Exception, match="Grids can only contain booleans"):
        Grid(2, 2, "x")  # type: ignore[arg-type]


def test_a_grid_is_not_none() -> None:
    assert (Grid(2, 2) == None) is False  # noqa: E711 (students write it so)


CELLS = st.tuples(st.integers(0, 5), st.integers(0, 4))


@few_examples
@given(st.lists(CELLS), st.lists(CELLS), CELLS, st.sampled_from([0, 0.0, 0.4, 0.5]))
def test_neighbours_and_actions_follow_the_current_walls(
    walls: list[Cell], changed: list[Cell], cell: Cell, aside: float
) -> None:
    position = cell[0] + aside, cell[1]
    written = Grid(6, 5)
    for x, y in walls:
        written[x][y] = True
    for grid in (written, Grid.from_bits(6, 5, written.bits())):
        _assert_neighbours_and_actions(grid, position)
        for x, y in changed:
            grid[x][y] = not grid[x][y]
        _assert_neighbours_and_actions(grid, position)


def _assert_neighbours_and_actions(grid: Grid, position: tuple[float, int]) -> None:
    x, y = int(position[0] + 0.5), position[1]
    beside = [(x, y + 1), (x, y - 1), (x + 1, y), (x - 1, y), (x, y)]
    open_cells = [(x, y) for x, y in beside if 0 <= x < 6 and 0 <= y < 5 and not grid[x][y]]
    assert Actions.getLegalNeighbors(position, grid) == open_cells
    if 0 < x < 5 and 0 < y < 4:
        ways = [
            name for name, (x, y) in zip(Actions._directions, beside, strict=True) if not grid[x][y]
        ]
        between = abs(position[0] - x) > Actions.TOLERANCE
        here = Configuration(position, "West")
        assert Actions.getPossibleActions(here, grid) == (["West"] if between else ways)
