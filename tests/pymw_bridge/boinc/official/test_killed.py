"""A master that is killed at any moment, and started again, loses and doubles nothing."""

from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

import pytest

from tests.pymw_bridge.boinc.official.fake_server import KEY, Project, served
from tests.pymw_bridge.boinc.official.hosts import Crowd
from tests.subprocesses import Program

PROGRAM = """
import sys
from pathlib import Path
from pymw_bridge import Master
from tests.pymw_bridge.boinc.official.hosts import an_interface
from tests.pymw_bridge.master import jobs
folder = Path(sys.argv[1])
with Master(an_interface(sys.argv[2], folder), journal=folder / "journal") as master:
    tasks = [master.submit_task(jobs.identity, (n,), key=f"k{n}") for n in range(60)]
    print("sum", sum(task.result() for task in tasks))
"""


# Lives of the master: at which of its requests it is killed, and whether that is carried out.
DEATHS = [(4, True), (4, False), (7, True)]


class Deadly(Project):
    """Kills a master that sends one request too many."""

    victim = 0
    left = 0
    carries_out = True

    def post(self, text, files):
        with self.lock:
            self.left -= 1
            if self.left or not self.victim:
                return super().post(text, files)
            reply = super().post(text, files) if self.carries_out else (200, "")
            os.kill(self.victim, signal.SIGKILL)
            return reply


@pytest.mark.slow
def test_a_master_that_is_killed_again_and_again_loses_and_doubles_nothing(tmp_path):
    project = Deadly()
    environment = {"PYTHONPATH": str(Path(__file__).parents[4]), "PYMW_OFFICIAL_KEY": KEY}
    with served(project) as url, Crowd(project, lambda: None):
        argv = [sys.executable, "-c", PROGRAM, str(tmp_path), url]
        for project.left, project.carries_out in DEATHS:
            with Program(argv, environment) as master:
                project.victim = master.process.pid
                assert master.await_end() == -signal.SIGKILL, master.lines
        project.victim = 0
        with Program(argv, environment) as master:
            master.await_line("sum 1770")
            assert master.await_end() == 0
    assert len(project.jobs) == 60
