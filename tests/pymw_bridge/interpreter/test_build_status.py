"""Long work of one process, as others see it."""

from __future__ import annotations

import subprocess
import sys

import pytest

from pymw_bridge.interpreter.build_status import Announced, Phase, Standing
from pymw_bridge.interpreter.errors import ImageError

WORKS = """
import sys
from pathlib import Path
from pymw_bridge.interpreter.build_status import Announced
with Announced(Path(sys.argv[1]), "thing", "key").working(None) as tell:
    tell("step 1")
    print("begun", flush=True)
    sys.stdin.read()
"""


def test_others_ask_for_work_and_see_the_step_until_its_process_ends_or_is_killed(tmp_path):
    work = Announced(tmp_path, "thing", "key")
    assert work.standing() == Standing(Phase.MISSING)
    work.want()
    assert work.standing().phase == Phase.WANTED
    command = [sys.executable, "-c", WORKS, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        assert worker.stdout.readline()
        work.want()
        assert work.standing() == Standing(Phase.BUILDING, "step 1")
        work.forget()
        assert work.standing() == Standing(Phase.BUILDING, "step 1")
        worker.kill()
    assert work.standing() == Standing(Phase.MISSING)


def test_the_reason_of_a_failure_is_kept_until_something_else_is_made(tmp_path):
    work = Announced(tmp_path, "thing", "key")
    with pytest.raises(ImageError), work.working(None):
        raise ImageError("There is no room.")
    work.want()
    assert work.standing() == Standing(Phase.FAILED, "There is no room.")
    assert Announced(tmp_path, "thing", "other").standing() == Standing(Phase.MISSING)
    work.forget()
    with work.working(None):
        assert work.standing().phase == Phase.BUILDING
    assert work.standing() == Standing(Phase.MISSING)


@pytest.mark.slow
def test_who_waits_for_another_process_reads_how_it_gets_on(tmp_path):
    command = [sys.executable, "-c", WORKS, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        assert worker.stdout.readline()
        told = []

        def read(text):
            told.append(text)
            worker.kill()

        with Announced(tmp_path, "thing", "key").working(read):
            assert told == ["Waiting for another process to finish the build: step 1"]


def test_without_a_place_for_a_lock_the_work_is_done_all_the_same(tmp_path):
    (tmp_path / "file").touch()
    with Announced(tmp_path / "file" / "cache", "thing", "key").working(None) as tell:
        tell("step 1")
