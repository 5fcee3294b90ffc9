"""The `inline` interface, which runs tasks in the master's own process for tests and debugging."""

from __future__ import annotations

from typing import Any

from pymw_bridge.in_process import InProcessRunner
from pymw_bridge.task import Task

__all__ = ["InlineInterface"]


class InlineInterface:
    """Runs tasks in a thread of the master's process, one at a time.

    Input and results are pickled as for any other worker, so tasks cannot share objects by
    accident. A task with data files changes the working directory of the whole process while it
    runs.

    A running task cannot be stopped. The task fails at its timeout, but its thread keeps running,
    and the next task starts only when that thread is done.
    """

    def __init__(self, workers: int = 1, *, output_limit: int = 64 << 10) -> None:
        self._runner = InProcessRunner(output_limit)
        self._busy = False

    def check_task(self, task: Task) -> None:
        """Record the values that the task's globals have at submission."""
        if task.call.shipment is not None:
            task.call.shipment.take_snapshot()

    def get_available_workers(self) -> list[Any]:
        """Return a list with the only worker, or an empty list while that worker is busy."""
        return [] if self._busy else ["inline"]

    def reserve_worker(self, worker: Any) -> None:
        self._busy = True

    def worker_finished(self, worker: Any) -> None:
        self._busy = False

    def execute_task(self, task: Task, worker: Any) -> None:
        """Run the task in the current thread, and block until it has finished."""
        self._runner.run(task).deliver()

    def get_status(self) -> dict[str, Any]:
        return {"num_total_workers": 1, "num_active_workers": int(self._busy)}
