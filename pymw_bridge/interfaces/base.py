"""The protocol for interfaces, which connect a master to a particular kind of worker.

Only `execute_task(task, worker)` is required. It runs the task or sends it to a worker. The
interface then reports the outcome with `task.task_finished(error, result)`, at any time and from
any thread. An exception from `execute_task` fails the task.

The master looks up the following optional members with `getattr`.

Assigning tasks to workers:

- `get_available_workers() -> list`: return the workers that can take a task now. The default is
  `[None]`, a single anonymous worker that takes any number of tasks.
- `reserve_worker(worker)`, `worker_finished(worker)`: called before and after each task.
- `try_avail_check_again() -> bool`: called when no task could be assigned. Return True to make the
  master request the available workers again immediately.
- `returns_at_once`: True if `execute_task` never blocks. The master then calls `execute_task` in
  the scheduler's own thread.
- `free_slots() -> int`, `execute_batch(tasks)`: if both exist, the master does not choose a worker
  for each task. It passes up to `free_slots()` tasks at a time to `execute_batch`, in order of
  priority. `execute_batch` must not block. Call `task.give_back()` to return an unstarted task to
  the master. Do the same for a task that is already cancelled when it arrives.
- `attach(wake)`: called once. Call `wake()` to make the master's scheduler run again.
- `advance(waiting) -> bool`: called when no task can be dispatched, so that a simulator can advance
  virtual time. `waiting` is True if tasks are queued. Return True if anything happened.

Validating, stopping and resuming tasks:

- `check_task(task)`: called at submission, in the submitting thread. Raise TaskException or
  TypeError if the interface cannot run the task.
- `kill_task(task) -> bool`: stop an attempt after a timeout or cancellation. Return True if the
  attempt was stopped, the task's output is set, and `task_finished` will not be called.
- `own_deadlines`: True if the interface enforces `task.timeout` itself.
- `durable`: True if a task that was submitted with a `key` (a unique name) keeps running without
  the master. A later master can reattach to the task by submitting the same key. `close` must not
  stop such tasks.
- `stalled(task, patience) -> str`: if the task has made no progress for `patience` seconds and is
  unlikely to soon, return the reason. Otherwise return "". Used by `FallbackInterface`.

Status and shutdown:

- `get_status() -> dict`: return statistics for display.
- `close(force=False)`: shut the interface down. The legacy name `_cleanup()` also works.

`task.call.files` lists a task's data files as `(absolute path, name in the task's directory)`
pairs. Results from anywhere other than the master's own child processes must be JSON documents (see
`pymw_bridge.codec`), never pickles.
"""

from __future__ import annotations

from typing import Any, Protocol, runtime_checkable

from pymw_bridge.task import Task

__all__ = ["Interface"]


@runtime_checkable
class Interface(Protocol):
    """Protocol for the backends that run a master's tasks."""

    def execute_task(self, task: Task, worker: Any) -> None:
        """Run the task on `worker`, or send it there to be run later."""
