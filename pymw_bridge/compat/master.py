"""The master, task and map-reduce classes of the legacy PyMW API."""

from __future__ import annotations

import logging
import threading
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import FIRST_COMPLETED, CancelledError, wait
from typing import Any

from pymw_bridge.errors import TaskError, TaskException
from pymw_bridge.interfaces.generic import GenericInterface
from pymw_bridge.mapreduce import MapReduce, MapReduceTask
from pymw_bridge.master import Master, Matcher
from pymw_bridge.task import Task

__all__ = ["PyMW_MapReduce", "PyMW_Master", "PyMW_Task"]

_Result = Task | MapReduceTask


class PyMW_Task(Task):
    """A `Task` that also has the methods and attributes of the legacy PyMW API."""

    @property
    def _stdout(self) -> str:
        return self.stdout

    @property
    def _stderr(self) -> str:
        return self.stderr

    @property
    def _output_data(self) -> Any:
        return self.result(timeout=0)

    def get_total_time(self) -> float | None:
        """Return the seconds from submission to completion, or None until the task has ended."""
        return self.times.total

    def get_execution_time(self) -> float | None:
        """Return the seconds from start to completion, or None until the task has ended."""
        return self.times.execution

    def get_progress(self) -> float:
        """Return the task's progress, from 0 to 1."""
        return self.progress

    def cleanup(self, delete_files: bool = True) -> None:
        """Do nothing. Clean-up is automatic, but legacy programs still call this method."""


class PyMW_Master:
    """The master of the legacy PyMW API, implemented as a wrapper around `Master`.

    - `interface`: the backend that runs the tasks. By default, each task runs in a new process, one
      task at a time.
    - `loglevel`: the level for this package's logger. None leaves logging unchanged.
    - `delete_files`: if False, source code that is sent to workers is kept in the `tasks`
      directory.
    - `scheduler_func`: a function `(task_list, worker_list) -> (task, worker)` that chooses the
      next task and its worker.
    """

    def __init__(
        self,
        interface: Any = None,
        loglevel: int | None = None,
        delete_files: bool = True,
        scheduler_func: Matcher | None = None,
    ) -> None:
        if loglevel is not None:
            logging.getLogger("pymw_bridge").setLevel(loglevel)
        self._master = _LegacyMaster(
            GenericInterface() if interface is None else interface,
            work_dir=None if delete_files else "tasks",
            matcher=scheduler_func,
        )
        self._lock = threading.Condition()
        self._submitted: dict[_Result, None] = {}
        # Ended tasks, in order of completion, that `get_result` has not returned yet.
        self._unclaimed: dict[_Result, None] = {}
        self._claimed: set[_Result] = set()

    def __enter__(self) -> PyMW_Master:
        return self

    def __exit__(self, *_exc: object) -> None:
        self.close()

    def close(self) -> None:
        """Cancel unfinished tasks and stop the workers. This also happens at program exit."""
        for task in list(self._submitted):
            task.cancel()
        self._master.shutdown()

    def submit_task(
        self,
        executable: Any,
        input_data: Any = None,
        modules: Iterable[str] = (),
        dep_funcs: Iterable[Any] = (),
        data_files: Iterable[Any] = (),
        input_from_file: bool = False,
    ) -> Task:
        """Run `executable` on a worker. See `Master.submit_task` for the parameters."""
        task = self._master.submit_task(
            executable, input_data, modules, dep_funcs, data_files, input_from_file
        )
        self._track(task)
        return task

    def get_result(
        self, task: _Result | Sequence[_Result] | None = None, blocking: bool = True
    ) -> tuple[_Result | None, Any]:
        """Wait for a task to end and return `(task, value)`.

        `task` may be one task, a sequence of tasks, or None for all tasks. From several tasks, the
        earliest to finish that has not been retrieved yet is chosen. If `blocking` is false and no
        task is ready, return `(None, None)`.

        Raise TaskError if the chosen task failed, and TaskException if there is no task to wait
        for.
        """
        if isinstance(task, Task | MapReduceTask):
            chosen: list[_Result] = self._checked([task])
            ended = self._first_ended(chosen, blocking)
        elif task is None or task == [] or task == ():
            ended = self._claim_next(blocking)
        elif isinstance(task, Sequence) and not isinstance(task, str):
            ended = self._next_from(self._checked(task), blocking)
        else:
            raise TaskException(f"expected a task or a list of tasks, not {task!r}")
        if ended is None:
            return None, None
        self._claim(ended)
        return ended, _value(ended)

    def get_progress(self, task: Any = None) -> list[float]:
        """Return a list with the progress (0 to 1) of a task or of each task in a sequence.

        The list is empty if `task` is None.
        """
        if task is None:
            return []
        tasks = task if isinstance(task, Sequence) else [task]
        return [one.progress for one in self._checked(tasks)]

    def get_status(self) -> dict[str, Any]:
        """Return the interface's status, plus a "tasks" key that lists all submitted tasks."""
        return {**self._master.status()["interface"], "tasks": list(self._submitted)}

    def _track(self, task: _Result) -> None:
        with self._lock:
            if task in self._submitted:
                return
            self._submitted[task] = None
        task.add_done_callback(lambda done: self._on_end(task))

    def _on_end(self, task: _Result) -> None:
        with self._lock:
            if task not in self._claimed:
                self._unclaimed[task] = None
            self._lock.notify_all()

    def _claim(self, task: _Result) -> None:
        with self._lock:
            self._claimed.add(task)
            self._unclaimed.pop(task, None)

    def _checked(self, tasks: Sequence[Any]) -> list[_Result]:
        for task in tasks:
            if not isinstance(task, Task | MapReduceTask) or task not in self._submitted:
                raise TaskException(f"{task!r} was not submitted to this master")
        return list(tasks)

    def _claim_next(self, blocking: bool) -> _Result | None:
        with self._lock:
            if not self._submitted:
                raise TaskException("No tasks have been submitted")
            if len(self._claimed) == len(self._submitted):
                raise TaskException("All task results have already been retrieved")
            # Claim the task while holding the lock, so that two threads never get the same task.
            if blocking:
                self._lock.wait_for(lambda: self._unclaimed or self._all_claimed())
            if self._all_claimed():
                raise TaskException("All task results have already been retrieved")
            ended = next(iter(self._unclaimed), None)
            if ended is not None:
                self._unclaimed.pop(ended)
                self._claimed.add(ended)
                self._lock.notify_all()
            return ended

    def _all_claimed(self) -> bool:
        return len(self._claimed) == len(self._submitted)

    def _next_from(self, tasks: list[_Result], blocking: bool) -> _Result | None:
        with self._lock:
            wanted = set(tasks)
            for ended in self._unclaimed:
                if ended in wanted:
                    return ended
            fresh = [task for task in tasks if task not in self._claimed]
        return self._first_ended(fresh or tasks, blocking)

    @staticmethod
    def _first_ended(tasks: list[_Result], blocking: bool) -> _Result | None:
        done = wait(tasks, None if blocking else 0, FIRST_COMPLETED).done
        return next((task for task in tasks if task in done), None)


class _LegacyMaster(Master):
    task_class = PyMW_Task


class PyMW_MapReduce:
    """Map-reduce in the legacy PyMW API. Get a job's result with `PyMW_Master.get_result`."""

    def __init__(self, master: PyMW_Master) -> None:
        self._master = master
        self._mapreduce = MapReduce(master._master)

    def submit_task_mapreduce(
        self,
        exec_map: Callable[..., Any],
        exec_reduce: Callable[..., Any],
        num_worker: int = 1,
        input_data: Any = None,
        modules: Iterable[str] = (),
        dep_funcs: Iterable[Any] = (),
        red_worker: int = -1,
        file_input: bool = False,
    ) -> MapReduceTask:
        """Start a job whose result is the list of reduce results. See `MapReduce.submit`."""
        task = self._mapreduce.submit(
            exec_map,
            exec_reduce,
            num_worker,
            input_data,
            modules,
            dep_funcs,
            red_worker,
            file_input,
        )
        self._master._track(task)
        return task


def _value(task: _Result) -> Any:
    try:
        return task.result()
    except CancelledError as error:
        own = task if isinstance(task, Task) else None
        raise TaskError("the task was cancelled", exc_type="Cancelled", task=own) from error
