"""Tests for the process supervisor, with small child programs that print their PID and wait."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest

from tests.subprocesses import Program, await_gone
from tournament.processes import subprocesses

DRIVER = """
import sys
from tournament.processes.supervisor import Service, Supervisor
names = sys.argv[2:]
children = [Service(name, [sys.executable, "-u", "-c", sys.argv[1], name]) for name in names]
Supervisor(children, lambda label, line: print(label, "|", line, flush=True)).run()
"""
EXITS_ON_SIGTERM = """
import os, signal, sys
signal.signal(signal.SIGTERM, lambda *_: (print("goodbye"), sys.exit(0)))
print("ready", os.getpid())
signal.pause()
"""
IGNORES_SIGTERM = """
import os, signal
signal.signal(signal.SIGTERM, lambda *_: print("no"))
print("ready", os.getpid())
while True: signal.pause()
"""
WITH_HELPER = """
import os, signal
helper = os.fork()
if helper == 0:
    signal.pause()
print("ready", os.getpid(), helper)
signal.pause()
"""


def supervise(code: str, *names: str) -> Program:
    return Program([sys.executable, "-c", DRIVER, code, *names])


def pid_of(program: Program, name: str) -> int:
    return int(program.await_line(rf"^{name} \| ready (\d+)")[1])


@pytest.mark.usefixtures("real_priorities")
def test_a_lower_priority_also_counts_against_other_sessions():
    code = "from tests.pymw_bridge.master.jobs import session_niceness; print(session_niceness())"
    child = subprocesses.start([sys.executable, "-c", code], nice=8, stdout=subprocess.PIPE)
    assert int(child.communicate()[0]) == min(os.nice(0) + 8, 19)


def test_one_ctrl_c_stops_all_children_in_order():
    with supervise(EXITS_ON_SIGTERM, "web", "master", "worker") as up:
        pids = [pid_of(up, name) for name in ("web", "master", "worker")]
        os.kill(up.process.pid, signal.SIGINT)
        assert up.await_end() == 0
        for pid in pids:
            await_gone(pid)
    ends = [line for line in up.lines if line.endswith("| stopped")]
    assert ends == ["web | stopped", "master | stopped", "worker | stopped"]
    assert up.lines.count("web | goodbye") == 1


def test_a_killed_child_is_restarted_and_the_restart_is_logged():
    with supervise(EXITS_ON_SIGTERM, "web", "worker") as up:
        first = pid_of(up, "web")
        pid_of(up, "worker")
        os.kill(first, signal.SIGKILL)
        up.await_line(r"^web \| was killed by SIGKILL; restarting in 1 s")
        assert pid_of(up, "web") != first
        assert len([line for line in up.lines if line.startswith("worker | started")]) == 1


def test_a_failing_child_is_restarted_with_increasing_delays():
    with supervise("raise SystemExit(3)", "master") as up:
        up.await_line(r"exited with code 3; restarting in 1 s")
        up.await_line(r"exited with code 3; restarting in 2 s")


def test_the_process_group_of_a_dead_child_is_killed():
    with supervise(WITH_HELPER, "worker") as up:
        pid, helper = map(int, up.await_line(r"ready (\d+) (\d+)").groups())
        os.kill(pid, signal.SIGKILL)
        await_gone(helper)


def test_no_child_outlives_a_killed_supervisor():
    with supervise(EXITS_ON_SIGTERM, "web", "worker") as up:
        pids = [pid_of(up, name) for name in ("web", "worker")]
        os.kill(up.process.pid, signal.SIGKILL)
        for pid in pids:
            await_gone(pid)


def test_a_second_ctrl_c_kills_a_child_that_ignores_sigterm():
    with supervise(IGNORES_SIGTERM, "master") as up:
        pid = pid_of(up, "master")
        os.kill(up.process.pid, signal.SIGINT)
        up.await_line(r"master \| no")
        os.kill(up.process.pid, signal.SIGINT)
        up.await_line(r"master \| killed ")
        assert up.await_end() == 0
        await_gone(pid)


def test_a_last_line_without_a_newline_is_not_lost():
    code = "import sys; sys.stdout.write('first\\nlast words'); sys.stdout.flush(); sys.exit(1)"
    with supervise(code, "web") as up:
        up.await_line(r"^web \| first$")
        up.await_line(r"^web \| last words$")
