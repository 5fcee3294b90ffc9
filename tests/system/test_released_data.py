"""Tests that data stored by earlier releases loads completely and looks the same as before."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from tests.live_site import ROOT
from tests.system.released.comparison import difference
from tests.system.released.open_release import unpacked
from tests.system.released.releases import (
    FOLDER,
    IMAGES,
    OLDEST,
    RECENT,
    WITH_STUDENTS_FILES,
    open_release,
)
from tests.system.released.terminal import offline_match, team_folder, trained_match

pytestmark = pytest.mark.stack


@pytest.mark.parametrize(
    "release",
    [
        pytest.param(one, marks=pytest.mark.journey if one in (OLDEST, *RECENT) else ())
        for one in IMAGES
    ],
)
def test_the_data_of_a_release_loads_on_sqlite(release: str) -> None:
    """A recent release has too many pages for a journey. The test of its work opens them."""
    options = ["--quick"] if release in RECENT else []
    assert open_release(release, "sqlite", *options) == "All of it is there.\n"


@pytest.mark.journey
@pytest.mark.parametrize("release", WITH_STUDENTS_FILES)
def test_students_folders_and_saved_games_still_work(release: str) -> None:
    with unpacked(FOLDER / f"{release}.tar.xz") as (folder, expected):
        login = folder / "login-library"
        replay = offline_match(folder, login)
        assert list(difference("the match", replay, expected["offline_match"])) == []
        for name, submitted in expected["folders"].items():
            config = folder / "no-login" if name == "contest" else login
            assert list(team_folder(folder / "students" / name, config, submitted)) == []
        if "trained" in expected:
            assert trained_match(folder, expected["trained"])["faults"] == []


def test_released_grades_are_unchanged_by_migrating_and_publishing_again() -> None:
    run_on_sqlite("republish_grades", "2e996a7")


@pytest.mark.parametrize("release", ["9d66fd3e", "6d10c03d"])
def test_an_upgraded_league_looks_like_one_that_this_version_graded(release: str) -> None:
    run_on_sqlite("upgraded_pages", release)


def run_on_sqlite(module: str, release: str) -> None:
    script = [sys.executable, "-m", f"tests.system.released.{module}"]
    environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
    subprocess.run([*script, FOLDER / f"{release}.tar.xz"], cwd=ROOT, env=environment, check=True)


def test_every_archive_is_tested() -> None:
    assert {path.name.removesuffix(".tar.xz") for path in FOLDER.glob("*.tar.xz")} == set(IMAGES)
