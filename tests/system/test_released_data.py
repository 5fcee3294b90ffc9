"""Tests that data stored by earlier releases loads completely and looks the same as before."""

from __future__ import annotations

import csv
import os
import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.runtime import images_folder, store
from tests.live_site import ROOT
from tests.system.released.comparison import difference
from tests.system.released.open_release import unpacked
from tests.system.released.terminal import offline_match, team_folder

pytestmark = pytest.mark.stack
FOLDER = Path(__file__).with_name("released")
IMAGES = {
    "0.1.0": "3a0b16e8355eab4cc7ac26717e6d4977205e6106270ea47b1e49fc84429ed731",
    "192e047": "de2e5281c6c0dc566b85b1a449f5e0232c3ea43742b361ca18bf79941ce98fcc",
    "2e996a7": "12cc1521a83311862d07606756d32a06e5c39968f91912f4ecf7e5eeb5fe5821",
    "25f102c3": "c30ac11f9e97c72e1cb795529f5e634d8ec1f31bf4959ffee9619f0e41fb8e51",
    "9d66fd3e": "e7a406f81da2ba3caab5c4779826f362a37abeef878c66f3d5947bf423401796",
    "6d10c03d": "126c13a13534c6a0bc63ec03f708ccb9ba5cb341a7c3b6b43a6e7a72eb1d2289",
}
OLDEST, *_, LATEST = IMAGES
WITH_API = WITH_BACKUP_AND_RUN = list(IMAGES)[3:]
WITH_STUDENTS_FILES = list(IMAGES)[5:]
SERVERS = ["mariadb", pytest.param("mysql", marks=pytest.mark.conda)]


def has_image(release: str) -> bool:
    return store().get(IMAGES[release]) is not None


@pytest.mark.parametrize(
    "release",
    [
        pytest.param(one, marks=pytest.mark.journey if one in (OLDEST, LATEST) else ())
        for one in IMAGES
    ],
)
def test_the_data_of_a_release_loads_on_sqlite(release: str) -> None:
    """The latest release has too many pages for a journey. The test of its work opens them."""
    options = ["--quick"] if release == LATEST else []
    assert open_release(release, "sqlite", *options) == "All of it is there.\n"


@pytest.mark.parametrize("database", SERVERS)
@pytest.mark.parametrize("release", IMAGES)
def test_the_data_of_a_release_loads_on_a_server(release: str, database: str) -> None:
    assert open_release(release, database) == "All of it is there.\n"


@pytest.mark.parametrize("database", ["sqlite", *SERVERS])
@pytest.mark.parametrize("release", WITH_BACKUP_AND_RUN)
def test_the_backup_of_a_release_is_restored(release: str, database: str) -> None:
    assert open_release(release, database, "--from-backup") == "All of it is there.\n"


@pytest.mark.parametrize("release", WITH_BACKUP_AND_RUN)
def test_an_interrupted_run_plays_only_its_missing_pairings(release: str) -> None:
    with unpacked(FOLDER / f"{release}.tar.xz") as (folder, expected):
        command = [sys.executable, "manage.py", "run", "--config", folder / "run" / "week.toml"]
        environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
        environment |= {"IMAGES_DIR": str(images_folder()), "NUMPY": "0", "WHOLE_MATCHES": "0"}
        subprocess.run(command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, check=True)

        def table(name: str, *columns: str) -> list[list[str]]:
            rows = read_csv(folder / "run" / "results" / f"{name}.csv")
            return sorted([row[one] for one in columns] for row in rows)

        old = expected["run"]
        assert table("matches", "red", "blue", "number", "score", "digest") == old["matches"]
        assert table("standings", "team", "rank", "points") == old["standings"]
        # A pairing that was played again would have another duration.
        jobs = table("jobs", "first", "second", "seconds")
        seconds = {f"{first} against {second}": float(time) for first, second, time in jobs}
        assert old["seconds"].items() <= seconds.items()
        if old.get("marks"):
            rows = read_csv(folder / "run" / "results-private" / "marks.csv")
            marks = [row | {"explanation": bool(row["explanation"])} for row in rows]
            assert list(difference("marks.csv", marks, old["marks"])) == []


@pytest.mark.parametrize(
    "release",
    [
        pytest.param(one, marks=pytest.mark.journey if one == LATEST else ())
        for one in WITH_STUDENTS_FILES
    ],
)
def test_students_folders_and_saved_games_still_work(release: str) -> None:
    with unpacked(FOLDER / f"{release}.tar.xz") as (folder, expected):
        login = folder / "login-library"
        replay = offline_match(folder, login)
        assert list(difference("the match", replay, expected["offline_match"])) == []
        # One folder is used with a saved course, and the other without a login.
        for name, config in {"classic": login, "contest": folder / "no-login"}.items():
            team = folder / "students" / name
            assert list(team_folder(team, config, expected["folders"][name])) == []


def test_released_grades_are_unchanged_by_migrating_and_publishing_again() -> None:
    script = [sys.executable, "-m", "tests.system.released.republish_grades"]
    environment = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
    subprocess.run([*script, FOLDER / "2e996a7.tar.xz"], cwd=ROOT, env=environment, check=True)


def test_every_archive_is_tested() -> None:
    assert {path.name.removesuffix(".tar.xz") for path in FOLDER.glob("*.tar.xz")} == set(IMAGES)


@pytest.mark.parametrize(
    "release", [one for one in IMAGES if one in WITH_BACKUP_AND_RUN or has_image(one)]
)
def test_work_that_a_release_left_unfinished_is_completed(release: str) -> None:
    """Tournaments are resumed only if the release's runtime image is in `IMAGES_DIR`.

    The images are too large to keep in Git.
    """
    option = "--play" if has_image(release) else "--work"
    assert open_release(release, "sqlite", option) == "All of it is there.\n"


def read_csv(path: Path) -> list[dict[str, str]]:
    with path.open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def open_release(release: str, database: str, *options: str) -> str:
    """Run `released/open_release.py` on a release's archive, and return its output."""
    server = [] if database == "sqlite" else ["-m", f"tests.{database}", sys.executable]
    archive = FOLDER / f"{release}.tar.xz"
    done = subprocess.run(
        [sys.executable, *server, "-m", "tests.system.released.open_release", archive, *options],
        cwd=ROOT,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
