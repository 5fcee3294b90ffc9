"""The `boinc` interface, which runs tasks on volunteers' computers through our own BOINC server."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.tasks.assimilation import Assimilator
from pymw_bridge.boinc.tasks.bulk_submit import BulkSubmitter, TermsOf, default_terms
from pymw_bridge.boinc.tasks.monitor import Monitor
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.project_resources import Resources, open_standalone
from pymw_bridge.boinc.tasks.server_host import ServerHost
from pymw_bridge.boinc.validation.purge import Purger
from pymw_bridge.interfaces.multicore import MulticoreInterface
from pymw_bridge.interfaces.remote_base import RemoteInterface
from pymw_bridge.task import Task

__all__ = ["BoincInterface"]

_RETRY_DELAY = 5.0  # Seconds to wait after a background step fails.
_NICE = 10  # Niceness of the processes in which the server computes results itself.


class BoincInterface(RemoteInterface):
    """Sends tasks to a BOINC project's hosts as workunits, and completes them with the results.

    - `project`: the folder of a project created by `python -m pymw_bridge.boinc serve`, or a
      `Resources` object for any other project. The default is PYMW_BOINC_PROJECT, or `var/boinc` if
      that is not set.
    - `terms`: a function that returns the BOINC settings (`Terms`) for each task in a batch. If it
      returns None for a task, no host may compute the task, which fails with `WorkunitFailed`.
    - `workers`: how many tasks the server itself computes at a time. The server does so when a task
      needs a result from a trusted host.
    - `patience`: if set, the server acts as a trusted host for tasks that no volunteer picks up
      within this many seconds. It also computes tasks that no host may compute or that too many
      hosts have failed. Without `patience`, a task waits for hosts until it is cancelled.

    Arguments must be plain JSON. A function is sent as source code, with the parts of its module
    that it uses, and runs in the sandboxed interpreter. Functions that are built into the volunteer
    app are sent by name. Scripts, methods and other callables are rejected. `task.timeout` limits
    how long a host may compute the task.

    The interface's background thread also runs the project's BOINC daemon, which validates results.
    A task's `key` (its unique name) applies to the whole project, so a later master can reattach to
    a workunit by submitting the same key.
    """

    durable = True
    shutdown_timeout = None
    _tasks: OpenTasks

    def __init__(
        self,
        workers: int = 1,
        *,
        project: Resources | str | os.PathLike[str] | None = None,
        terms: TermsOf = default_terms,
        clock: Callable[[], float] = time.time,
        patience: float | None = None,
    ) -> None:
        self._resources = project if isinstance(project, Resources) else open_standalone(project)
        self._clock = clock
        self._tasks = OpenTasks(None if patience is None else self._run_on_server)
        resources = self._resources
        submitter, daemon = resources.submitter(), resources.daemon()
        batch_submitter = BulkSubmitter(
            resources.store, submitter, self._tasks, terms, resources.output
        )
        self._assimilator = Assimilator(
            resources.store,
            self._tasks,
            resources.output,
            retention=resources.settings.delete_delay,
        )
        self._server_host = _server_host(resources, self._tasks, workers)
        self._watch = Monitor(resources.store, self._tasks, patience, resources.withheld)
        steps = (
            self._assimilator.end_dropped,
            batch_submitter.submit_new,
            # Runs before the daemon, so that the server starts its next task before the previous
            # result is validated.
            self._server_host.step,
            lambda now: daemon.step(now).more,
            self._assimilator.settle,
            self._watch.check,
            Purger(resources.store, resources.settings).step,
        )
        timed = [partial(_call_with_time, clock, step) for step in steps]
        super().__init__(
            "boinc", self._tasks, submitter, timed, min_delay=_RETRY_DELAY, max_delay=_RETRY_DELAY
        )

    def kill_task(self, task: Task) -> bool:
        """Cancel the task's BOINC workunit.

        Hosts that have started it stop when they next contact the server.
        """
        return super().kill_task(task) or self._server_host.kill(task)

    def stalled(self, task: Task, patience: float) -> str:
        return self._watch.stalled(task, patience)

    def get_status(self) -> dict[str, Any]:
        """Return the counts of hosts and results by state, and the server's own work."""
        return {
            **self._resources.store.counts(),
            **super().get_status(),
            "server": self._server_host.get_status(),
        }

    def _run_on_server(self, task: Task) -> None:
        self._server_host.run(task)

    def _blocks_all_steps(self, error: Exception) -> bool:
        return isinstance(error, StoreUnavailable)

    def _finish(self) -> None:
        self._assimilator.flush(self._clock())

    def _disconnect(self) -> None:
        self._server_host.close()
        self._resources.close()


def _call_with_time(clock: Callable[[], float], step: Callable[[float], object]) -> object:
    return step(clock())


def _server_host(resources: Resources, tasks: OpenTasks, workers: int) -> ServerHost:
    return ServerHost(
        resources.store,
        interface=partial(MulticoreInterface, workers, nice=_NICE),
        max_running=workers,
        locate=resources.locate,
        output=resources.output,
        on_work=tasks.work_available.set,
    )
