"""A PyMW interface whose tasks are finished manually by the test."""

from __future__ import annotations

import threading

from tests.timeouts import LONG_TIMEOUT


class ManualInterface:
    """An interface that runs one task at a time and holds it until the test calls `finish_next`."""

    returns_at_once = True

    def __init__(self):
        self.held = []
        self.killed = []
        self.arrived = threading.Semaphore(0)

    def get_available_workers(self):
        return ["gate"] if len(self.held) < 1 else []

    def execute_task(self, task, worker):
        self.held.append(task)
        task.task_started()
        self.arrived.release()

    def kill_task(self, task):
        self.killed.append(task)
        self.held.remove(task)
        return True

    def wait(self):
        assert self.arrived.acquire(timeout=LONG_TIMEOUT)
        return self.held[0]

    def finish_next(self, error=None, value=None):
        task = self.wait()
        self.held.remove(task)
        task.task_finished(error, value)
        return task
