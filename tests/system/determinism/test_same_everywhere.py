"""Tests that a match has the same digest and fuel use wherever and whenever it is played.

Twenty teams that would be nondeterministic outside the sandbox each play a match of fifty moves,
repeatedly and under different conditions. The tests compare the moves, the fuel per move and the
output.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
from importlib.metadata import distribution
from pathlib import Path

import pytest

from pacman_engine.runtime import current_image
from tests.small_address_space import compile_for_small_address_space
from tests.subprocesses import busy_core

from .agents import AGENTS
from .record import record

ROOT = Path(__file__).resolve().parents[3]
CODE = ("pacman_engine", "pymw_bridge", "tests")
NOBODY = 65_534


@pytest.fixture(scope="session")
def here():
    """Return the digests of all matches as played in the test process."""
    return record(AGENTS, current_image())


def test_there_are_twenty_teams_and_no_two_play_the_same_match(here):
    assert len(here) == len(AGENTS) == 20
    digests, evidences, _ = zip(*here.values(), strict=True)
    assert len(set(digests)) == len(set(evidences)) == 20


def test_a_match_is_the_same_again_in_the_same_process(here):
    some = ["until 0.005 s are over", "a set of objects", "memory", "collecting garbage", "files"]
    assert record(some, current_image()) == {name: here[name] for name in some}


def record_in_subprocess(*arguments, home=ROOT, **environment):
    """Play the matches in a subprocess that uses the code in `home`, and return their digests.

    The subprocess has a different clock, hash seed, time zone, locale and allocator, and runs on a
    loaded core. If any of these mattered, the digests would differ.
    """
    other = {"PYTHONHASHSEED": "12345", "TZ": "Asia/Tokyo", "LC_ALL": "C", "LANG": "C"}
    python = {"PYTHONOPTIMIZE": "1", "PYTHONMALLOC": "malloc"}
    module = "tests.system.determinism.record"
    with busy_core():
        done = subprocess.run(
            [sys.executable, "-m", module, "--clock", "300000000", *arguments],
            cwd=home,
            env={**os.environ, **other, **python, **environment},
            capture_output=True,
            text=True,
        )
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.fixture
def open_folder():
    """Yield a temporary folder that every user can access, unlike pytest's own folders."""
    with tempfile.TemporaryDirectory(prefix="everybodys-") as name:
        os.chmod(name, 0o755)
        yield Path(name)


@pytest.fixture
def code_for_everybody(open_folder):
    """Return a world-readable copy of the packages needed to play a match, because the checkout may
    be private.
    """
    home = open_folder / "code"
    wasmtime = distribution("wasmtime")
    parts = {file.parts[0] for file in wasmtime.files} - {".."}
    for path in [*(ROOT / name for name in CODE), *map(wasmtime.locate_file, parts)]:
        shutil.copytree(path, home / path.name, ignore=shutil.ignore_patterns("__pycache__"))
    for path in (home, *home.rglob("*")):
        path.chmod(0o755)
    return home


@pytest.fixture
def images(open_folder):
    """Return a folder with the runtime image and its code compiled for a small address space.

    When the tests run as root, the folder is owned by the user `nobody`.
    """
    folder = open_folder / "images"
    (folder / "compiled").mkdir(parents=True, mode=0o700)
    shutil.copy(current_image().path, folder)
    shutil.copy(compile_for_small_address_space(current_image()), folder / "compiled")
    if os.geteuid() == 0:
        for path in (folder, *folder.rglob("*")):
            os.chown(path, NOBODY, NOBODY)
    return folder


def test_a_match_is_the_same_for_another_user_with_a_small_address_space(
    here, images, code_for_everybody
):
    image = images / current_image().path.name
    user = ["--user", str(NOBODY)] if os.geteuid() == 0 else []
    options = ["--image", str(image), "--few-addresses", *user]
    compiled = os.listdir(images / "compiled")
    assert record_in_subprocess(*options, home=code_for_everybody, IMAGES_DIR=str(images)) == here
    assert os.listdir(images / "compiled") == compiled
