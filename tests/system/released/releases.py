"""The releases whose data is tested, with their runtime images."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.runtime import store
from tests.live_site import ROOT

FOLDER = Path(__file__).parent
IMAGES = {
    "0.1.0": "3a0b16e8355eab4cc7ac26717e6d4977205e6106270ea47b1e49fc84429ed731",
    "192e047": "de2e5281c6c0dc566b85b1a449f5e0232c3ea43742b361ca18bf79941ce98fcc",
    "2e996a7": "12cc1521a83311862d07606756d32a06e5c39968f91912f4ecf7e5eeb5fe5821",
    "25f102c3": "c30ac11f9e97c72e1cb795529f5e634d8ec1f31bf4959ffee9619f0e41fb8e51",
    "9d66fd3e": "e7a406f81da2ba3caab5c4779826f362a37abeef878c66f3d5947bf423401796",
    "6d10c03d": "126c13a13534c6a0bc63ec03f708ccb9ba5cb341a7c3b6b43a6e7a72eb1d2289",
    "6106fa79": "0431ae7bf49144a23c484d9da26272b02e1e11c245aa02328a9373b16f3ac3b8",
    "4342ec93": "2b616698b0c826fc87e1dea5c90c2a5f284b238f6e50510f59a7d5438972543d",
}
OLDEST, *_ = IMAGES
WITH_BACKUP_AND_RUN = list(IMAGES)[3:]
WITH_STUDENTS_FILES = RECENT = list(IMAGES)[5:]
SERVERS = ["mariadb", pytest.param("mysql", marks=pytest.mark.conda)]


def has_image(release: str) -> bool:
    return store().get(IMAGES[release]) is not None


def open_release(release: str, database: str, *options: str) -> str:
    """Run `open_release.py` on a release's archive, and return its output."""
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
