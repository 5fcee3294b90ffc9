"""An interface whose tasks end when a test says so."""

from __future__ import annotations

import threading

from tests.timeouts import PLENTY


class Gate:
    """An interface that holds its tasks until they are let through one by one."""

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
        assert self.arrived.acquire(timeout=PLENTY)
        return self.held[0]

    def let_through(self, error=None, value=None):
        task = self.wait()
        self.held.remove(task)
        task.task_finished(error, value)
        return task
