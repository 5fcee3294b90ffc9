"""Tests for shutting down a master: waiting for its tasks, cancelling them or leaving
them running.
"""

from __future__ import annotations

import concurrent.futures
import os
import subprocess
import sys
from pathlib import Path

import pytest

from pymw_bridge import Master, TaskState, get_interface
from tests.pymw_bridge.master import jobs
from tests.pymw_bridge.master.manual_interface import ManualInterface
from tests.timeouts import LONG_TIMEOUT


def test_shutdown_waits_for_the_tasks(interface_name):
    master = Master(get_interface(interface_name, workers=2))
    tasks = [master.submit(abs, -number) for number in range(10)]
    master.shutdown()
    assert all(task.done() for task in tasks)
    with pytest.raises(RuntimeError, match="after shutdown"):
        master.submit(jobs.null)
    master.shutdown()


def test_shutdown_without_waiting_lets_the_tasks_end(gate):
    master = Master(gate)
    tasks = [master.submit(jobs.null) for _ in range(2)]
    master.shutdown(wait=False)
    for _ in tasks:
        gate.finish_next(value=1)
    assert [task.result(timeout=LONG_TIMEOUT) for task in tasks] == [1, 1]
    master.shutdown(wait=True)


def test_shutdown_can_cancel_queued_tasks(gate):
    master = Master(gate)
    running = master.submit(jobs.null)
    gate.wait()
    gate.arrived.release()
    waiting = master.submit(jobs.null)
    master.shutdown(wait=False, cancel_futures=True)
    assert waiting.cancelled()
    gate.finish_next(value=1)
    assert running.result(timeout=LONG_TIMEOUT) == 1
    master.shutdown()


PROGRAM = """
import time
from pymw_bridge import Master, get_interface
def late(path):
    import time
    time.sleep(1)  # longer than the program needs for its last line
    open(path, "w").close()
if __name__ == "__main__":
    master = Master(get_interface("multicore", workers=1))
    master.submit(late, {done!r})
    master.shutdown(wait=False)
"""


def test_a_program_that_does_not_wait_exits_only_after_its_tasks(tmp_path):
    done, program = tmp_path / "done", tmp_path / "program.py"
    program.write_text(PROGRAM.format(done=str(done)))
    root = str(Path(__file__).parents[3])
    subprocess.run([sys.executable, program], env={**os.environ, "PYTHONPATH": root}, check=True)
    assert done.exists()


def test_ctrl_c_inside_the_with_block_cancels_all_tasks(gate):
    tasks = []

    def program():
        with Master(gate) as master:
            tasks.extend(master.submit(jobs.null) for _ in range(3))
            gate.wait()
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        program()
    assert all(task.cancelled() for task in tasks)
    assert gate.killed == tasks[:1]


def test_leaving_a_durable_interface_keeps_tasks_that_have_a_key(gate):
    gate.durable = True
    master = Master(gate)
    begun = master.submit_task(jobs.null, key="begun")
    gate.wait()
    waiting = master.submit_task(jobs.null, key="waiting")
    without_key = master.submit(jobs.null)
    master.leave()
    assert [task.state for task in (begun, waiting)] == [TaskState.LEFT] * 2
    assert without_key.state is TaskState.CANCELLED
    assert gate.killed == []
    with pytest.raises(concurrent.futures.CancelledError):
        begun.result(timeout=LONG_TIMEOUT)
    begun.task_finished(None, 1)
    assert begun.state is TaskState.LEFT


def test_a_leaving_master_starts_no_more_tasks(gate):
    begun = []

    def kill_task(task):
        begun.extend(task for task in tasks if task.state is TaskState.QUEUED)
        return ManualInterface.kill_task(gate, task)

    gate.kill_task = kill_task
    master = Master(gate)
    tasks = [master.submit(jobs.null) for _ in range(3)]
    gate.wait()
    master.leave()
    assert begun == []
    assert all(task.cancelled() for task in tasks)


def test_leaving_a_non_durable_interface_cancels_its_tasks(gate):
    master = Master(gate)
    task = master.submit_task(jobs.null, key="begun")
    gate.wait()
    master.leave()
    assert task.state is TaskState.CANCELLED
    assert gate.killed == [task]
    with pytest.raises(RuntimeError, match="after shutdown"):
        master.submit(jobs.null)
