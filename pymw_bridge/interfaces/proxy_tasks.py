"""Run one master's tasks on a second master, where each task is represented by a proxy task."""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import Future
from functools import partial
from typing import Any

from pymw_bridge.master import Master
from pymw_bridge.task import Task, TaskState, Workers

__all__ = ["ProxyMaster", "ProxyTask", "ProxyTasks"]


class ProxyTask(Task):
    """A task on a second master that forwards its start and progress to the `outer` task."""

    outer: Task | None = None

    def task_started(self) -> None:
        super().task_started()
        if self.outer is not None:
            self.outer.task_started()

    def set_progress(self, ratio: float) -> None:
        super().set_progress(ratio)
        if self.outer is not None:
            self.outer.set_progress(ratio)


class ProxyMaster(Master):
    task_class = ProxyTask


class ProxyTasks:
    """Registry of the proxy tasks that are running on behalf of outer tasks. Thread-safe.

    `handle_error(task, proxy, error)` is called when a proxy task fails. If it returns True, the
    error counts as handled and the outer task does not fail.
    """

    def __init__(
        self,
        handle_error: Callable[[Task, ProxyTask, BaseException], bool] = lambda *failure: False,
    ) -> None:
        self._handle_error = handle_error
        self._lock = threading.Lock()
        self._proxies: dict[Task, ProxyTask] = {}

    def begin(self, task: Task, master: ProxyMaster) -> None:
        """Run a task on `master` through a proxy task. The task fails if `master` rejects it."""
        try:
            proxy = self._create_proxy(task, master)
        except Exception as error:
            task.task_finished(error)
            return
        if proxy is None:
            task.give_back()
        else:
            self._follow(task, proxy)

    def kill(self, task: Task) -> bool:
        """Cancel the task's proxy, and copy the proxy's stdout and stderr to the task.

        Return False if the task has no proxy that can be cancelled.
        """
        with self._lock:
            proxy = self._proxies.pop(task, None)
        if proxy is None or not proxy.cancel():
            return False
        task.set_output(proxy.stdout, proxy.stderr)
        return True

    def end(self, task: Task, proxy: ProxyTask) -> bool:
        """Unregister the task's proxy, and return True if it was still registered.

        Only the caller that gets True may go on to complete or move the task.
        """
        with self._lock:
            if self._proxies.get(task) is not proxy:
                return False
            del self._proxies[task]
            return True

    def active(self) -> list[tuple[Task, ProxyTask]]:
        with self._lock:
            return list(self._proxies.items())

    def _create_proxy(self, task: Task, master: ProxyMaster) -> ProxyTask | None:
        """Submit a proxy for the task to `master`, and register the proxy.

        Return None if the task was cancelled before the proxy was registered. This method then
        cancels the proxy itself, because `ProxyTasks.kill` only finds registered proxies.
        """
        proxy = _submit(task, master)
        # This proxy belongs to an earlier task with the same key that is being cancelled.
        if proxy.outer is not None and proxy.cancel():
            proxy = _submit(task, master)
        proxy.outer, task.workers = task, _merged(task.workers, proxy.workers)
        with self._lock:
            self._proxies[task] = proxy
            cancelled = task.state is TaskState.CANCELLED
        if not cancelled or not self.end(task, proxy):
            return proxy
        proxy.cancel()
        return None

    def _follow(self, task: Task, proxy: ProxyTask) -> None:
        """Forward the proxy's state to the task that it runs for, now and when the proxy ends.

        The proxy may already have started or ended. If its link to the task (`proxy.outer`) has
        been cleared, its start and progress are not forwarded.
        """
        if proxy.outer is not None and proxy.state not in (TaskState.QUEUED, TaskState.SENT):
            task.task_started()
            task.set_progress(proxy.progress)
        proxy.add_done_callback(partial(self._on_proxy_done, task))

    def _on_proxy_done(self, task: Task, proxy: Future[Any]) -> None:
        if proxy.cancelled() or not isinstance(proxy, ProxyTask) or not self.end(task, proxy):
            return
        error = proxy.exception()
        if error is not None and self._handle_error(task, proxy, error):
            return
        task.set_output(proxy.stdout, proxy.stderr)
        task.task_finished(error, None if error else proxy.result())


def _merged(earlier: Workers, present: Workers) -> Workers:
    """Prepend `earlier.failed` to `present.failed`, in place as an interface still updates it."""
    present.failed[:0] = earlier.failed
    return present


def _submit(task: Task, master: ProxyMaster) -> ProxyTask:
    proxy = master.submit_call(
        task.call, priority=task.priority, timeout=task.timeout, key=task.key
    )
    if not isinstance(proxy, ProxyTask):
        raise TypeError("the inner master must return ProxyTask objects")
    return proxy
