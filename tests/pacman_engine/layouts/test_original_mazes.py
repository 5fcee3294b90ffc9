"""Tests that mazes with a dialect are the original generator's, and can be named like layouts."""

import hashlib
import random

import pytest

from pacman_engine.job.random_choices import JobRandom
from pacman_engine.layout import LayoutError, load_layout
from pacman_engine.layouts.flaws import find_flaws
from pacman_engine.layouts.maze_names import DIALECTS, Maze
from pacman_engine.layouts.mazes import generate_maze
from tests.pacman_engine.cli.cli_runner import run

SEEDS = (1, 13, 53, 3503, 4294967301)
# Recorded from the originals: the hash of the hashes of seeds 1 to 200, and then those of `SEEDS`.
RECORDED = {
    "py3-60": "fb7797b3c748a5cd80e9c5cf0c5102a0 "
    "ca118f7cbec3 a0e7afd090f8 1d5a6b2aff06 9534284ed926 8d437384255d",
    "py3-62": "9d7faafc8329208dfc1c2a38044830c5 "
    "9e1f249230d4 e3abe427b39d f5927e4aaf57 fda6ee2ef907 a08142961e08",
    "py3-short": "2dabdd804982e915784e7704688a81a1 "
    "940f705edbbd 5933848b9802 42cbff5edb2e 75ecacb01788 cb05eb4f237c",
    "py2": "af423d7f3479ce41c3495ffd2e378baf "
    "fb487fb360af d40fe1779732 1543fe94b406 2ddcf65bc200 c6984eb1a4bf",
    "py3-62-large": "e5ebd0a14461798d1c26a3724d6f245f "
    "85bd2f6afd1c b0086e23f7a6 b7a97d2d44cf 24171532bb3b 5ce7bd430964",
}


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


def hash_of(seed, dialect):
    return sha256(load_layout(f"RANDOM{seed}-{dialect}").text)


@pytest.mark.parametrize("dialect", DIALECTS)
def test_the_mazes_are_those_of_the_original(dialect):
    together = sha256("\n".join(hash_of(seed, dialect) for seed in range(1, 201)))
    single = [hash_of(seed, dialect)[:12] for seed in SEEDS]
    assert [together[:32], *single] == RECORDED[dialect].split()


@pytest.mark.parametrize("dialect", DIALECTS)
def test_any_seed_gives_a_playable_maze_and_leaves_the_shared_generator_alone(dialect):
    pick, before = random.Random(1), random.getstate()
    for _ in range(20):
        assert not find_flaws(Maze(pick.randrange(1, 2**63), dialect).layout()).unplayable
    assert random.getstate() == before


def test_a_name_without_a_dialect_keeps_its_maze():
    assert load_layout("RANDOM53").text == generate_maze(53) != load_layout("RANDOM53-py3-60").text
    assert Maze.named("RANDOM053-PY3_60").name == "RANDOM53-py3-60"


@pytest.mark.parametrize(
    ("name", "mentioned"),
    [
        ("RANDOM0-py2", "seed from 1"),
        (f"RANDOM{'1' * 30}-py2", "18 digits"),
        (f"RANDOM{'0' * 25}{'9' * 19}", "18 digits"),
        ("RANDOM-py2", "followed by a number"),
        ("RANDOM53-py4", "py3-60, py3-62"),
        ("RANDOM53-", "dialect"),
    ],
)
def test_a_bad_name_is_explained(name, mentioned):
    with pytest.raises(LayoutError, match=mentioned):
        load_layout(name)


def test_a_job_picks_mazes_from_a_dialect():
    boards = JobRandom("secret", "cup", "job").boards(["RANDOM-py2", "RANDOM-py2"])
    assert [Maze.named(one.name).dialect for one in boards] == ["py2", "py2"]
    assert [load_layout(one.name) for one in boards] == list(boards)


def test_the_terminal_shows_a_maze(capsys):
    assert run("layouts", "RANDOM13-py2") == 0
    assert load_layout("RANDOM13-py2").text in capsys.readouterr().out
    assert run("layouts", "RANDOM13-py4") == 2


@pytest.mark.parametrize("more", [(), ("--games", "2")])
def test_the_terminal_plays_any_maze_of_a_dialect(capsys, more):
    teams = ("--red", "greedy", "--blue", "greedy", "--sandbox", "none", "--length", "4")
    assert run("play", *teams, "--layout", "RANDOM-py2", *more) == 0
    assert "-py2" in capsys.readouterr().out
