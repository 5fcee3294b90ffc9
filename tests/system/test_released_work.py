"""Tests that the work which an earlier release left unfinished is completed."""

from __future__ import annotations

import csv
import os
import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.runtime import images_folder
from tests.live_site import ROOT
from tests.system.released.comparison import difference
from tests.system.released.open_release import unpacked
from tests.system.released.releases import (
    FOLDER,
    IMAGES,
    RECENT,
    WITH_BACKUP_AND_RUN,
    has_image,
    open_release,
)

pytestmark = pytest.mark.stack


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
    "release", [one for one in IMAGES if one in WITH_BACKUP_AND_RUN or has_image(one)]
)
def test_work_that_a_release_left_unfinished_is_completed(release: str) -> None:
    """Tournaments are resumed only if the release's runtime image is in `IMAGES_DIR`.

    The images are too large to keep in Git.
    """
    options = ["--play" if has_image(release) else "--work"]
    options += [] if release in RECENT else ["--repeat"]
    assert open_release(release, "sqlite", *options) == "All of it is there.\n"


def read_csv(path: Path) -> list[dict[str, str]]:
    with path.open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))
