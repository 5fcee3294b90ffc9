"""Tests for the build status that a process shares with other processes during a long build."""

from __future__ import annotations

import subprocess
import sys

import pytest

from pymw_bridge.interpreter.build_status import BuildStatus, Phase, SharedBuild
from pymw_bridge.interpreter.errors import ImageError

BUILDER_PROGRAM = """
import sys
from pathlib import Path
from pymw_bridge.interpreter.build_status import SharedBuild
with SharedBuild(Path(sys.argv[1]), "thing", "key").building(None) as tell:
    tell("step 1")
    print("begun", flush=True)
    sys.stdin.read()
"""


def test_other_processes_see_the_current_step_until_the_builder_exits(tmp_path):
    build = SharedBuild(tmp_path, "thing", "key")
    assert build.status() == BuildStatus(Phase.MISSING)
    build.request()
    assert build.status().phase == Phase.WANTED
    command = [sys.executable, "-c", BUILDER_PROGRAM, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        assert worker.stdout.readline()
        build.request()
        assert build.status() == BuildStatus(Phase.BUILDING, "step 1")
        build.reset()
        assert build.status() == BuildStatus(Phase.BUILDING, "step 1")
        worker.kill()
    assert build.status() == BuildStatus(Phase.MISSING)


def test_a_failure_is_remembered_for_the_same_build_key(tmp_path):
    build = SharedBuild(tmp_path, "thing", "key")
    with pytest.raises(ImageError), build.building(None):
        raise ImageError("There is no room.")
    build.request()
    assert build.status() == BuildStatus(Phase.FAILED, "There is no room.")
    assert SharedBuild(tmp_path, "thing", "other").status() == BuildStatus(Phase.MISSING)
    build.reset()
    with build.building(None):
        assert build.status().phase == Phase.BUILDING
    assert build.status() == BuildStatus(Phase.MISSING)


def test_a_waiting_process_reports_the_progress_of_the_builder(tmp_path):
    command = [sys.executable, "-c", BUILDER_PROGRAM, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        assert worker.stdout.readline()
        messages = []

        def read(text):
            messages.append(text)
            worker.kill()

        with SharedBuild(tmp_path, "thing", "key").building(read):
            assert messages == ["Waiting for another process to finish the build: step 1"]


def test_the_build_runs_even_if_the_lock_file_cannot_be_created(tmp_path):
    (tmp_path / "file").touch()
    with SharedBuild(tmp_path / "file" / "cache", "thing", "key").building(None) as report_step:
        report_step("step 1")
