"""Tests that Ctrl-C stops a command promptly while a team is running in the sandbox."""

from __future__ import annotations

import os
import resource
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from pacman_engine.runtime import current_image
from pymw_bridge.interpreter.wasm import prepare
from tests.timeouts import LONG_TIMEOUT

ENDLESS = "def createTeam(first, second, isRed):\n    while True:\n        pass\n"
MAX_CPU_SECONDS = 8.0  # Includes start-up. Less than the team's fuel would last.
TICKS = os.sysconf("SC_CLK_TCK")


def is_guest_running(process):
    """Return True if a sandboxed guest is running in the process.

    A guest counts as running once a thread other than the main thread has used 0.5 s of CPU time.
    """
    used = []
    for task in Path(f"/proc/{process.pid}/task").iterdir():
        fields = (task / "stat").read_text().rpartition(")")[2].split()
        if task.name != str(process.pid):
            used.append(int(fields[11]) / TICKS)
    return max(used, default=0.0) > 0.5


def child_cpu_seconds():
    """Return the total CPU seconds used by child processes that have been waited for."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


@pytest.mark.parametrize("command", [["play", "--blue", "baseline", "--red"], ["check"]])
def test_ctrl_c_does_not_wait_for_the_team_to_run_out_of_fuel(tmp_path, command):
    (tmp_path / "myTeam.py").write_text(ENDLESS)
    prepare(current_image())
    arguments = [sys.executable, "-m", "pacman_engine", *command, str(tmp_path)]
    arguments += ["--image", current_image().sha256]  # the newest image may not be compiled yet
    before = child_cpu_seconds()
    with subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        end = time.monotonic() + LONG_TIMEOUT
        while not is_guest_running(process):
            assert process.poll() is None
            assert time.monotonic() < end, "it never played"
            time.sleep(0.05)
        process.send_signal(signal.SIGINT)
        try:
            assert process.wait(LONG_TIMEOUT) == 130
        finally:
            process.kill()
    assert child_cpu_seconds() - before < MAX_CPU_SECONDS
