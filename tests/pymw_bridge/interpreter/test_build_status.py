"""Tests for the build status that a process shares with other processes during a long build."""

from __future__ import annotations

import subprocess
import sys

import pytest

from pymw_bridge.interpreter.build_status import Announced, Phase, Standing
from pymw_bridge.interpreter.errors import ImageError

BUILDER_PROGRAM = """
import sys
from pathlib import Path
from pymw_bridge.interpreter.build_status import Announced
with Announced(Path(sys.argv[1]), "thing", "key").working(None) as tell:
    tell("step 1")
    print("begun", flush=True)
    sys.stdin.read()
"""


def test_other_processes_see_the_current_step_until_the_builder_exits(tmp_path):
    build = Announced(tmp_path, "thing", "key")
    assert build.standing() == Standing(Phase.MISSING)
    build.want()
    assert build.standing().phase == Phase.WANTED
    command = [sys.executable, "-c", BUILDER_PROGRAM, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        assert worker.stdout.readline()
        build.want()
        assert build.standing() == Standing(Phase.BUILDING, "step 1")
        build.forget()
        assert build.standing() == Standing(Phase.BUILDING, "step 1")
        worker.kill()
    assert build.standing() == Standing(Phase.MISSING)


def test_a_failure_is_remembered_for_the_same_build_key(tmp_path):
    build = Announced(tmp_path, "thing", "key")
    with pytest.raises(ImageError), build.working(None):
        raise ImageError("There is no room.")
    build.want()
    assert build.standing() == Standing(Phase.FAILED, "There is no room.")
    assert Announced(tmp_path, "thing", "other").standing() == Standing(Phase.MISSING)
    build.forget()
    with build.working(None):
        assert build.standing().phase == Phase.BUILDING
    assert build.standing() == Standing(Phase.MISSING)


@pytest.mark.slow
def test_a_waiting_process_reports_the_progress_of_the_builder(tmp_path):
    command = [sys.executable, "-c", BUILDER_PROGRAM, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        assert worker.stdout.readline()
        messages = []

        def read(text):
            messages.append(text)
            worker.kill()

        with Announced(tmp_path, "thing", "key").working(read):
            assert messages == ["Waiting for another process to finish the build: step 1"]


def test_the_build_runs_even_if_the_lock_file_cannot_be_created(tmp_path):
    (tmp_path / "file").touch()
    with Announced(tmp_path / "file" / "cache", "thing", "key").working(None) as report_step:
        report_step("step 1")
