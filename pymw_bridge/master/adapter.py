"""Adapter that supplies defaults for the optional methods of an interface."""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from typing import Any

from pymw_bridge.errors import InterfaceException
from pymw_bridge.task import Task

_log = logging.getLogger(__name__)

_FAILED: Any = object()


class InterfaceAdapter:
    """The master's wrapper around an interface, with defaults for its optional methods.

    Exceptions from the optional methods are logged instead of raised. The constructor raises
    InterfaceException if the interface has no `execute_task` method.
    """

    def __init__(self, interface: Any) -> None:
        if not callable(getattr(interface, "execute_task", None)):
            raise InterfaceException(
                "an interface must have an execute_task(task, worker) method", repr(interface)
            )
        self.interface = interface
        self.batches = self._has("execute_batch") and self._has("free_slots")
        self.can_kill = self._has("kill_task")
        self.returns_at_once = bool(getattr(interface, "returns_at_once", False))
        self.durable = bool(getattr(interface, "durable", False))
        self.own_deadlines = bool(getattr(interface, "own_deadlines", False))

    def attach(self, wake: Callable[[], None]) -> None:
        self._call_optional("attach", None, wake)

    def check(self, task: Task) -> None:
        """Let the interface reject a task at submission. Any exception reaches the submitter."""
        if self._has("check_task"):
            self.interface.check_task(task)

    def free_slots(self) -> int:
        slots = self._call_optional("free_slots", 0)
        return slots if isinstance(slots, int) else 0

    def execute_batch(self, tasks: Sequence[Task]) -> None:
        """Pass tasks to the interface. If it raises, fail the tasks that are still unfinished."""
        try:
            self.interface.execute_batch(tasks)
        except Exception as error:
            _log.exception("execute_batch() failed on %r", self.interface)
            for task in tasks:
                task.task_finished(error)

    def execute(self, task: Task, worker: Any) -> None:
        """Pass one task to the interface. If the interface raises, fail the task."""
        try:
            self.interface.execute_task(task, worker)
        except Exception as error:
            _log.debug("execute_task() failed on %r", self.interface, exc_info=True)
            task.task_finished(error)

    def available_workers(self) -> list[Any]:
        """Return the free workers, or `[None]` if the interface does not list its workers."""
        workers = self._call_optional("get_available_workers", [None])
        if workers is _FAILED or not isinstance(workers, list):
            return [None]
        return workers

    def reserve(self, worker: Any) -> None:
        self._call_optional("reserve_worker", None, worker)

    def finished(self, worker: Any) -> None:
        self._call_optional("worker_finished", None, worker)

    def check_again(self) -> bool:
        """Return True if the scheduler should request the available workers again immediately."""
        return self._call_optional("try_avail_check_again", False) is True

    def advance(self, waiting: bool) -> bool:
        """Let a simulating interface advance virtual time. Return True if anything happened."""
        return self._call_optional("advance", False, waiting) is True

    def kill(self, task: Task) -> bool:
        """Stop the task's current attempt. Return True if the interface was able to stop it."""
        return self._call_optional("kill_task", False, task) is True

    def status(self) -> dict[str, Any]:
        """Return the interface's status, or `{"interface_status": "error"}` if that call fails."""
        status = self._call_optional("get_status", {})
        return dict(status) if isinstance(status, dict) else {"interface_status": "error"}

    def close(self, force: bool = False) -> None:
        if self._has("close"):
            self._call_optional("close", None, force)
        else:
            self._call_optional("_cleanup", None)

    def _has(self, name: str) -> bool:
        return callable(getattr(self.interface, name, None))

    def _call_optional(self, name: str, default: Any, *args: Any) -> Any:
        if not self._has(name):
            return default
        try:
            return getattr(self.interface, name)(*args)
        except Exception:
            _log.exception("%s() failed on %r", name, self.interface)
            return _FAILED
