"""Tests that killing and restarting a master neither loses nor duplicates tasks."""

from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

from tests.pymw_bridge.boinc.official.fake_server import KEY, Project, served
from tests.pymw_bridge.boinc.official.hosts import VolunteerLoop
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


# For each run of the master: the number of the request at which it is killed, and whether the
# server still performs that request.
KILL_POINTS = [(4, True), (4, False), (7, True)]


class KillingProject(Project):
    """A fake project that kills the process `victim` after `left` more requests."""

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


def test_a_repeatedly_killed_master_loses_and_duplicates_no_tasks(tmp_path):
    project = KillingProject()
    environment = {"PYTHONPATH": str(Path(__file__).parents[4]), "PYMW_OFFICIAL_KEY": KEY}
    with served(project) as url, VolunteerLoop(project, lambda: None):
        argv = [sys.executable, "-c", PROGRAM, str(tmp_path), url]
        for project.left, project.carries_out in KILL_POINTS:
            with Program(argv, environment) as master:
                project.victim = master.process.pid
                assert master.await_end() == -signal.SIGKILL, master.lines
        project.victim = 0
        with Program(argv, environment) as master:
            master.await_line("sum 1770")
            assert master.await_end() == 0
    assert len(project.jobs) == 60
