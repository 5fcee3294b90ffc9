"""Tests that every installation builds the same runtime image."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys

import pytest

from pacman_engine import numpy_image
from pacman_engine.runtime import current_image, expected, images_folder
from pymw_bridge.interpreter.build import rebuild
from tests.live_site import ROOT

ADVICE = "If you have changed the engine, run `make expected`."


def test_the_image_has_the_recorded_sha256():
    assert current_image().sha256 == expected.IMAGE, ADVICE


def test_another_folder_environment_and_wording_give_the_same_image(tmp_path):
    copy = tmp_path / "a copy – elsewhere"  # noqa: RUF001
    for package in ("pacman_engine", "pymw_bridge"):
        shutil.copytree(ROOT / package, copy / package)
    for name in ("pacman_engine/rules/moves.py", "pymw_bridge/interpreter/guest/files.py"):
        text = (copy / name).read_text("utf-8").replace('"""', '"""Other\nwords. ', 1)
        (copy / name).write_text(f"# A new comment.\n\n{text}", "utf-8", newline="\r\n")
    variables = {"TMPDIR": str(copy), "IMAGES_DIR": str(copy / "images"), "TZ": "Asia/Tokyo"}
    variables |= {"LC_ALL": "C", "PYTHONHASHSEED": "7", "RAYON_NUM_THREADS": "3"}
    done = subprocess.run(
        [sys.executable, "-m", "pacman_engine", "image", "verify", str(current_image().path)],
        cwd=copy,
        env=os.environ | variables,
        umask=0o077,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert current_image().sha256 in done.stdout


@pytest.mark.usefixtures("numpy_image")
def test_the_same_compiled_numpy_gives_the_same_image(tmp_path):
    """The copy's folders list their files in another order, on most file systems."""
    image = numpy_image.store().of_recipe(numpy_image.numpy_recipe().key)
    packages = shutil.copytree(numpy_image.compiled_packages(print), tmp_path / "packages")
    assert rebuild(numpy_image.numpy_recipe(), print, packages) == image.sha256
    configuration = (packages / "numpy" / "__config__.py").read_text("utf-8")
    assert sys.executable not in configuration
    assert str(images_folder()) not in configuration
