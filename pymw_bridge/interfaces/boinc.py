"""Volunteers' machines: tasks become workunits of a BOINC project of ours."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.tasks.assimilation import Assimilator
from pymw_bridge.boinc.tasks.bulk_submit import Enlister, TermsOf, default_terms
from pymw_bridge.boinc.tasks.monitor import Watch
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.project import Resources, stand_alone
from pymw_bridge.boinc.tasks.server_host import ServerHost
from pymw_bridge.boinc.validation.purge import Purger
from pymw_bridge.interfaces.multicore import MulticoreInterface
from pymw_bridge.interfaces.remote_base import SendingInterface
from pymw_bridge.task import Task

__all__ = ["BoincInterface"]

_REST = 5.0  # seconds after a failure
_NICE = 10  # of what the server computes itself


class BoincInterface(SendingInterface):
    """Sends tasks to the hosts of a project as workunits, and settles them from what comes back.

    `project`: the folder of a stand-alone project (None: PYMW_BOINC_PROJECT, else `var/boinc`), or
    the `Resources` of another. `terms` says on which terms hosts compute tasks, many at a time;
    None instead of terms: no host may, and the task fails with `WorkunitFailed`.
    `workers`: how many results at a time the server computes that only a trusted host may.
    With `patience` the server computes what volunteers leave, too: as a trusted host what none of
    them takes for so many seconds, and what no host may compute, or too many have failed.

    Arguments must be plain JSON. Functions travel as source, with what they use of their module,
    and run inside the interpreter; `entries` of the worker's own program are named. Scripts,
    methods and other objects are refused. `task.timeout` is how long a host may compute. Without
    `patience` a task waits for hosts until it is cancelled.

    The thread runs the project's daemon too. Keys hold throughout the project, so that a later
    master meets the workunits of an earlier one.
    """

    durable = True
    last_words = None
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
        self._resources = project if isinstance(project, Resources) else stand_alone(project)
        self._clock = clock
        self._tasks = OpenTasks(None if patience is None else self._run_here)
        here = self._resources
        submitter, daemon = here.submitter(), here.daemon()
        enlister = Enlister(here.store, submitter, self._tasks, terms, here.output)
        self._assimilator = Assimilator(
            here.store, self._tasks, here.output, patience=here.settings.delete_delay
        )
        self._server_host = _server_host(here, self._tasks, workers)
        self._watch = Watch(here.store, self._tasks, patience)
        parts = (
            self._assimilator.end_dropped,
            enlister.enlist,
            self._server_host.step,  # first: the next one begins before the last one is judged
            lambda now: daemon.step(now).more,
            self._assimilator.settle,
            self._watch.look,
            Purger(here.store, here.settings).step,
        )
        timed = [partial(_at, clock, part) for part in parts]
        super().__init__("boinc", self._tasks, submitter, timed, least=_REST, most=_REST)

    def kill_task(self, task: Task) -> bool:
        """Hosts that have begun with its workunit stop at their next contact."""
        return super().kill_task(task) or self._server_host.kill(task)

    def stalled(self, task: Task, patience: float) -> str:
        """See `interfaces.base`."""
        return self._watch.stalled(task, patience)

    def get_status(self) -> dict[str, Any]:
        """Numbers of hosts, and of results by state; what the server computes itself."""
        return {
            **self._resources.store.counts(),
            **super().get_status(),
            "server": self._server_host.get_status(),
        }

    def _run_here(self, task: Task) -> None:
        self._server_host.run(task)

    def _stops_all(self, error: Exception) -> bool:
        return isinstance(error, StoreUnavailable)

    def _finish(self) -> None:
        self._assimilator.write_down(self._clock())

    def _hang_up(self) -> None:
        self._server_host.close()
        self._resources.close()


def _at(clock: Callable[[], float], part: Callable[[float], object]) -> object:
    return part(clock())


def _server_host(resources: Resources, tasks: OpenTasks, workers: int) -> ServerHost:
    return ServerHost(
        resources.store,
        interface=partial(MulticoreInterface, workers, nice=_NICE),
        at_once=workers,
        locate=resources.locate,
        output=resources.output,
        news=tasks.news.set,
    )
