"""Tests for what the name of a generated maze means."""

import pytest

from pacman_engine.layout import MAX_MAZE_SEED, LayoutError
from pacman_engine.layouts.maze_names import (
    BUILT_IN,
    DIALECTS,
    Maze,
    any_maze_dialect,
    is_maze,
    other_maze_note,
)
from pacman_engine.layouts.mazes import generate_maze
from pacman_engine.layouts.original_mazes import generate_original


def error_of(name):
    with pytest.raises(LayoutError) as raised:
        Maze.named(name)
    return str(raised.value)


@pytest.mark.parametrize(
    ("name", "maze"),
    [
        ("RANDOM0", Maze(0, BUILT_IN)),
        ("RANDOM53-py3-62-large", Maze(53, "py3-62-large")),
        (f"RANDOM{MAX_MAZE_SEED}-py2", Maze(MAX_MAZE_SEED, "py2")),
    ],
)
def test_a_name_stands_for_a_seed_and_a_dialect(name, maze):
    assert (Maze.named(name), maze.name) == (maze, name)


def test_leading_zeros_and_the_spelling_of_the_dialect_make_no_difference():
    assert Maze.named(f"RANDOM{'0' * 5000}53-PY3_SHORT") == Maze(53, "py3-short")


@pytest.mark.parametrize("seed", ["", "x", "+5", "5 ", "²", MAX_MAZE_SEED + 1, 10**19])
def test_a_bad_seed_is_rejected_with_an_example_of_each_kind_of_name(seed):
    message = error_of(f"RANDOM{seed}")
    assert all(one in message for one in (f"'RANDOM{seed}'", "RANDOM7 ", "RANDOM7-py3-60"))


def test_the_original_generator_has_no_maze_for_the_seed_0():
    assert "seed" in error_of("RANDOM0-py2")


@pytest.mark.parametrize("dialect", ["", "py4", BUILT_IN])
def test_an_unknown_dialect_is_rejected_with_the_known_ones(dialect):
    message = error_of(f"RANDOM5-{dialect}")
    assert all(one in message for one in (f"'{dialect}'", *DIALECTS))


@pytest.mark.parametrize(("start", "quoted"), [("RANDOM", [54]), ("RANDOM5-", [52, 20])])
def test_an_error_quotes_only_the_start_of_a_long_name(start, quoted):
    parts = error_of(start + "#" * 5000).split("'")[1::2]
    assert [part.count("#") for part in parts] == quoted


def test_the_dialect_chooses_the_generator():
    assert Maze(5).layout().text == generate_maze(5)
    assert Maze(5, "py2").layout().text.split() == generate_original(5, DIALECTS["py2"]).split()


def test_a_layout_has_the_name_of_its_maze_unless_it_is_given_another():
    assert [Maze(5).layout().name, Maze(5).layout("RANDOM05").name] == ["RANDOM5", "RANDOM05"]


def test_even_an_invalid_name_with_the_prefix_means_a_maze():
    assert list(map(is_maze, ["RANDOMx", "random5", "myRANDOM5"])) == [True, False, False]


@pytest.mark.parametrize(
    ("name", "dialect"),
    [
        ("RANDOM", "py2"),
        ("RANDOM-PY3_62", "py3-62"),
        ("RANDOM5", None),
        ("RANDOM5-py2", None),
        ("north-side", None),
        ("", None),
    ],
)
def test_only_a_name_without_a_seed_stands_for_any_maze(name, dialect):
    assert any_maze_dialect(name, "py2") == dialect


@pytest.mark.parametrize(
    ("given", "names"),
    [((), ["RANDOM53", "RANDOM53-py3-60"]), ((8, "py2"), ["RANDOM8", "RANDOM8-py2"])],
)
def test_the_note_on_the_original_generator_names_both_mazes(given, names):
    assert [word.rstrip(".") for word in other_maze_note(*given).split() if is_maze(word)] == names
