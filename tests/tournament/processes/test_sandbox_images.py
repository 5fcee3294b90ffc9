"""Tests for building the runtime images when the site's processes start."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest
from django.core.management import CommandError

from pacman_engine import numpy_image
from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db
from tests.subprocesses import await_true
from tournament.processes import sandbox_images

BROKEN = [sys.executable, "-c", "import sys; print('first', file=sys.stderr); sys.exit('{}')"]


@pytest.fixture
def no_image(settings, monkeypatch, tmp_path):
    """Configure a site whose runtime images have not been built."""
    settings.IMAGES = tmp_path / "images"
    monkeypatch.setenv("IMAGES_DIR", str(settings.IMAGES))


def test_an_existing_image_is_not_rebuilt(monkeypatch):
    monkeypatch.setattr(sandbox_images, "BUILD_COMMAND", ["/nowhere"])
    output: list[str] = []
    sandbox_images.prepare_image(output.append)
    assert output == []


def test_builder_output_is_forwarded_and_its_last_line_is_the_error(no_image, monkeypatch):
    message = "Error: componentize-py is missing."
    monkeypatch.setattr(sandbox_images, "BUILD_COMMAND", [word.format(message) for word in BROKEN])
    output: list[str] = []
    with pytest.raises(CommandError, match=r"\. componentize-py is missing\.") as error:
        sandbox_images.prepare_image(output.append)
    assert error.value.returncode == 2
    assert output == ["first", message]


@pytest.mark.parametrize("backend", ["native", "process"])
def test_other_backends_need_no_image(no_image, settings, monkeypatch, backend):
    settings.SANDBOX = backend
    monkeypatch.setattr(sandbox_images, "BUILD_COMMAND", ["/nowhere"])
    sandbox_images.prepare_image(print)


MAKES_NUMPY = """
import signal, sys
from pacman_engine import numpy_image
with numpy_image._shared_build().building(None) as tell:
    tell(f"step {sys.argv[1:]}")
    signal.pause()
"""


def test_the_numpy_image_is_built_only_on_request(no_image, settings, monkeypatch):
    settings.IMAGES.mkdir()
    settings.NUMPY = True
    monkeypatch.setattr(sandbox_images, "BUILD_COMMAND", [sys.executable, "-c", MAKES_NUMPY])
    numpy_image.want()  # a request left over from before this start
    numpy = sandbox_images.NumpyBuilder()

    def at_its_step() -> bool:
        return numpy_image.standing().text == "step ['--numpy']"

    for _ in range(2):
        numpy.start_if_requested()
        assert numpy._building is None or numpy._building.poll() is not None
        numpy_image.want()
        numpy.start_if_requested()
        building = numpy._building
        await_true(at_its_step, "its step", building, log=lambda: "")
        numpy.start_if_requested()
        assert numpy._building is building
        building.kill()
        building.wait()


@pytest.mark.parametrize("command", ["up", "worker", "master"])
def test_up_worker_and_master_do_not_start_without_an_image(tmp_path, command):
    blocked = tmp_path / "file"
    blocked.touch()
    copy_migrated_db(tmp_path / "var")
    own = {"VAR_DIR": str(tmp_path / "var"), "IMAGES_DIR": str(blocked / "images")}
    done = subprocess.run(
        [sys.executable, "manage.py", command],
        cwd=ROOT,
        env={**os.environ, **own},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 2
    assert "Could not build the sandbox" in done.stderr
    assert "Cannot store runtime images in" in done.stderr
    assert "Traceback" not in done.stderr
