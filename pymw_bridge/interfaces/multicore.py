"""The `multicore` interface, which runs tasks in a pool of long-lived local processes."""

from __future__ import annotations

import shutil
import sys
import threading
from collections.abc import Callable, Sequence
from typing import Any

from pymw_bridge.local.launch import Launcher, PlainLauncher
from pymw_bridge.local.pool import Pool
from pymw_bridge.local.process import ChildSettings
from pymw_bridge.local.temp_directories import new_directory
from pymw_bridge.task import Task

__all__ = ["MulticoreInterface"]


class MulticoreInterface:
    """Runs tasks in `workers` processes, which are reused from task to task.

    If a worker dies, its current attempt fails with `WorkerDied` and the worker is replaced. A
    timeout or cancellation kills the task's worker and all of the worker's descendants. Workers
    exit when the master does, even if the master is killed.

    - `python`: the Python interpreter for the workers. The default is the master's interpreter.
    - `nice`: the amount to add to the workers' niceness.
    - `tasks_per_worker`: replace a worker after this many tasks. 0 means never.
    - `output_limit`: how many bytes of a task's stdout to keep, and likewise of its stderr.
    - `max_result`: the maximum size of a pickled result, in bytes.
    """

    def __init__(
        self,
        workers: int = 1,
        *,
        python: str | None = None,
        nice: int = 0,
        tasks_per_worker: int = 0,
        output_limit: int = 64 << 10,
        max_result: int = 256 << 20,
    ) -> None:
        # The pool creates this directory when the first worker starts.
        self._directory = new_directory()
        settings = ChildSettings(
            python=python or sys.executable,
            directory=self._directory,
            nice=nice,
            tasks=tasks_per_worker,
            output_limit=output_limit,
            max_result=max_result,
        )
        self._pool = Pool(workers, settings, self._launcher(settings.python))
        self._matched = threading.Lock()
        self._reserved: set[int] = set()

    def _launcher(self, python: str) -> Launcher:
        return PlainLauncher(python)

    def attach(self, wake: Callable[[], None]) -> None:
        self._pool.attach(wake)

    def free_slots(self) -> int:
        return self._pool.free_slots()

    def execute_batch(self, tasks: Sequence[Task]) -> None:
        self._pool.execute(tasks)

    returns_at_once = True

    def check_task(self, task: Task) -> None:
        """Capture the source code and globals that the task needs from the main program."""
        if task.call.shipment is not None:
            task.call.shipment.bundle()

    def get_available_workers(self) -> list[Any]:
        """Return the idle workers' indices. Used only when tasks are assigned one by one."""
        with self._matched:
            return [w for w in range(self._pool.size) if w not in self._reserved]

    def reserve_worker(self, worker: int) -> None:
        with self._matched:
            self._reserved.add(worker)

    def worker_finished(self, worker: int) -> None:
        with self._matched:
            self._reserved.discard(worker)

    def execute_task(self, task: Task, worker: int) -> None:
        """Send one task to the pool, which ignores `worker` because all processes are alike."""
        self._pool.execute([task])

    def kill_task(self, task: Task) -> bool:
        return self._pool.kill(task)

    def get_status(self) -> dict[str, Any]:
        return self._pool.status()

    def close(self, force: bool = False) -> None:
        """Stop the workers and remove their temporary directory."""
        self._pool.close(force=force)
        shutil.rmtree(self._directory, ignore_errors=True)
