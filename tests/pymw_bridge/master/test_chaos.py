"""Stress test: each task ends exactly once despite errors, crashes, timeouts and cancellations."""

from __future__ import annotations

import collections
import contextlib
import os
import random
import signal
from concurrent.futures import wait

import pytest

from pymw_bridge import TaskState, TaskTimeout, WorkerDied
from tests.pymw_bridge.master import jobs


def submit(master, rng, number):
    """Submit a task of a random kind, and return the task and the name of the kind."""
    kind = rng.choice(["good"] * 12 + ["bad", "exit", "dies", "hangs", "retried", "cancelled"])
    if kind == "bad":
        return master.submit(jobs.divide_by_zero), kind
    if kind == "exit":
        return master.submit(jobs.leave, number % 7), kind
    if kind == "dies":
        return master.submit(jobs.kill_myself), kind
    if kind == "hangs":
        return master.submit_task(jobs.hang, timeout=0.05), kind
    if kind == "retried":
        return master.submit_task(jobs.flood, (0,), retries=3, priority=number % 3), kind
    task = master.submit_task(jobs.identity, (number,), retries=3)
    if kind == "cancelled":
        task.cancel()
    return task, kind


@pytest.mark.parametrize("seed", range(4))
def test_each_task_ends_exactly_once(process_interface, make_master, seed):
    rng = random.Random(f"chaos {seed}")
    master = make_master(process_interface, workers=2)
    completions = collections.Counter()
    tasks = []
    for number in range(60):
        task, kind = submit(master, rng, number)
        task.add_done_callback(lambda done: completions.update([done]))
        tasks.append((task, kind, number))
        if number % 20 == 10:  # Also kill healthy workers from time to time.
            for pid in master.status()["interface"]["worker_pids"][:1]:
                with contextlib.suppress(ProcessLookupError):  # The worker has just exited.
                    os.kill(pid, signal.SIGKILL)
    assert not wait([task for task, _, _ in tasks], timeout=120).not_done
    assert set(completions.values()) == {1}
    for task, kind, number in tasks:
        check_end(task, kind, number)
    status = master.status()
    assert sum(status[state.value] for state in TaskState if state.terminal) == 60


def check_end(task, kind, number):
    if kind == "cancelled":
        assert task.cancelled()
    elif kind == "good":
        assert task.result() == number
    elif kind == "retried":
        assert task.result() is None
    elif kind == "hangs":  # The test may have killed the worker before the timeout.
        assert isinstance(task.exception(), TaskTimeout | WorkerDied)
    elif kind == "bad":
        assert task.exception().exc_type in ("ZeroDivisionError", "WorkerDied")
    else:
        assert isinstance(task.exception(), WorkerDied)
