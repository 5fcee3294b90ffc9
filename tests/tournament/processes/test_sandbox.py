"""The sandbox at the start of the site's processes: made ready once, or missed with a sentence."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest
from django.core.management import CommandError

from pacman_engine import numpy_image
from tests.live_site import ROOT
from tests.migrated_db import give_tables
from tests.subprocesses import await_true
from tournament.processes import sandbox

BROKEN = [sys.executable, "-c", "import sys; print('first', file=sys.stderr); sys.exit('{}')"]


@pytest.fixture
def no_image(settings, monkeypatch, tmp_path):
    """A site whose images are not built yet."""
    settings.IMAGES = tmp_path / "images"
    monkeypatch.setenv("IMAGES_DIR", str(settings.IMAGES))


def test_a_sandbox_that_is_ready_is_left_alone(monkeypatch):
    monkeypatch.setattr(sandbox, "BUILD", ["/nowhere"])
    said: list[str] = []
    sandbox.prepare(said.append)
    assert said == []


def test_what_the_builder_says_is_passed_on_and_its_last_words_are_the_reason(
    no_image, monkeypatch
):
    says = "pacman_engine: componentize-py is missing."
    monkeypatch.setattr(sandbox, "BUILD", [word.format(says) for word in BROKEN])
    said: list[str] = []
    with pytest.raises(CommandError, match=r"\. componentize-py is missing\.") as error:
        sandbox.prepare(said.append)
    assert error.value.returncode == 2
    assert said == ["first", says]


@pytest.mark.parametrize("backend", ["native", "process"])
def test_a_site_with_another_backend_needs_none(no_image, settings, monkeypatch, backend):
    settings.SANDBOX = backend
    monkeypatch.setattr(sandbox, "BUILD", ["/nowhere"])
    sandbox.prepare(print)


MAKES_NUMPY = """
import signal, sys
from pacman_engine import numpy_image
with numpy_image._work().working(None) as tell:
    tell(f"step {sys.argv[1:]}")
    signal.pause()
"""


def test_numpy_is_made_while_somebody_asks_for_it_and_never_for_nobody(
    no_image, settings, monkeypatch
):
    settings.IMAGES.mkdir()
    settings.NUMPY = True
    monkeypatch.setattr(sandbox, "BUILD", [sys.executable, "-c", MAKES_NUMPY])
    numpy_image.want()  # as somebody did before this start
    numpy = sandbox.NumpyForOthers()

    def at_its_step() -> bool:
        return numpy_image.standing().text == "step ['--numpy']"

    for _ in range(2):
        numpy.look()
        assert numpy._building is None or numpy._building.poll() is not None
        numpy_image.want()
        numpy.look()
        building = numpy._building
        await_true(at_its_step, "its step", building, log=lambda: "")
        numpy.look()
        assert numpy._building is building
        building.kill()
        building.wait()


@pytest.mark.slow
@pytest.mark.parametrize("command", ["up", "worker", "master"])
def test_no_process_that_plays_starts_without_a_sandbox(tmp_path, command):
    blocked = tmp_path / "file"
    blocked.touch()
    give_tables(tmp_path / "var")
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
