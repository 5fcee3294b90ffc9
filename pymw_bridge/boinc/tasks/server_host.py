"""Lets the server act as one of its own BOINC hosts.

The server computes workunits that need a result from a trusted host. It also runs tasks that no
other host is allowed to compute.
"""

from __future__ import annotations

import contextlib
import hashlib
import logging
import math
import queue
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from pymw_bridge.atomic_file import write_atomically
from pymw_bridge.boinc.rows import Assignment, InputFile, Result
from pymw_bridge.boinc.states import ClientState, Outcome, ServerState
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.boinc.task_documents import IMAGE_NAME, TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.interfaces.proxy_tasks import ProxyMaster, ProxyTasks
from pymw_bridge.task import Task

__all__ = ["ServerHost"]

_log = logging.getLogger(__name__)

_COMPUTE = "pymw_bridge.boinc.tasks.server_task:compute"
_FAILED = 1  # exit status of a failed computation
_IN_PROGRESS = int(ServerState.IN_PROGRESS), int(Outcome.INIT)
_MIN_PROGRESS_STEP = 0.01  # smaller progress increases are not saved


class ServerHost:
    """A BOINC host that runs on the server and computes the results that need a trusted host.

    It computes at most `max_running` results at a time. Results that an earlier server process left
    in progress are computed again.

    PyMW tasks can also be passed directly to `run`. They have a lower priority and do not count
    towards `max_running`.

    - `interface` creates the PyMW interface that does the computing. It is called on first use.
    - `locate` returns the path of an input file.
    - `output` returns the path for a result's output.
    - `on_work` is called, from any thread, when `step` has work to do.
    """

    def __init__(
        self,
        store: Store,
        *,
        interface: Callable[[], Any],
        max_running: int,
        locate: Callable[[InputFile], Path],
        output: Callable[[str], Path],
        on_work: Callable[[], None],
    ) -> None:
        self._store = store
        self._interface = interface
        self._max_running = max_running
        self._locate = locate
        self._output = output
        self._on_work = on_work
        self._master: ProxyMaster | None = None
        self._tasks = ProxyTasks()
        self._host = 0
        self._running: dict[int, tuple[Result, Task]] = {}
        self._ended: queue.SimpleQueue[tuple[Assignment, Task]] = queue.SimpleQueue()
        self._not_started: deque[Assignment] = deque()  # assigned to this host but not started yet

    def step(self, now: float) -> bool:
        """Report the server's finished computations, and start queued ones.

        Return True if anything was reported or started.

        This method never waits for a computation. Call it from only one thread.
        """
        if not self._host:
            host = self._store.server_host().id
            self._not_started.extend(self._store.assigned_to(host))
            self._host = host
        reported = self._report_ended(now)
        self._save_progress()
        capacity = self._max_running - len(self._running)
        if capacity > len(self._not_started):
            self._not_started.extend(self._take(capacity - len(self._not_started), now))
        started = min(capacity, len(self._not_started))
        for _ in range(started):
            self._start(self._not_started[0])
            self._not_started.popleft()
        return reported or started > 0

    def run(self, task: Task) -> None:
        """Run a task that only the server may compute. Call it in the thread that calls `step`."""
        task.set_progress(0.0)
        self._tasks.begin(task, self._open_master())

    def kill(self, task: Task) -> bool:
        """Stop a task that was passed to `run`, or return False if unknown. Thread-safe."""
        return self._tasks.kill(task)

    def get_status(self) -> dict[str, int]:
        return {"computing": len(self._running), "at_once": self._max_running}

    def close(self) -> None:
        """Stop computing, and mark the unfinished BOINC results as unsent again.

        This lets another program that is already acting as the same project's server compute those
        results.
        """
        if self._master is not None:
            self._master.leave()
        left = [each.result for each in self._not_started]
        while not self._ended.empty():
            left.append(self._ended.get()[0].result)
        was = dict.fromkeys((each.id for each in left), _IN_PROGRESS)
        unsent = ServerState.UNSENT
        back = [replace(r, server_state=unsent, host=0, sent=0.0, deadline=0.0) for r in left]
        # on failure, the next server process resumes these results
        with contextlib.suppress(StoreUnavailable):
            self._store.atomically(lambda: self._store.save_results(back, was=was))

    def _take(self, capacity: int, now: float) -> list[Assignment]:
        """Assign up to `capacity` unsent results that need a trusted host to the server.

        This mirrors what the scheduler does for other hosts.
        """
        waiting = self._store.unsent_for_trusted(limit=capacity)
        if not waiting:
            return []
        # Load the files first. A failure after the assignment would leave the results idle until
        # their deadline.
        files = self._store.input_files([each.workunit.id for each in waiting])
        for each in waiting:
            each.workunit.files = files.get(each.workunit.id, ())
        taken = [replace(each, result=self._taken(each, now)) for each in waiting]
        written = self._save([each.result for each in taken], ServerState.UNSENT)
        return [each for each in taken if each.result.id in written]

    def _taken(self, assignment: Assignment, now: float) -> Result:
        return replace(
            assignment.result,
            server_state=ServerState.IN_PROGRESS,
            host=self._host,
            owner=0,
            sent=now,
            deadline=now + assignment.workunit.delay_bound,
        )

    def _save(self, results: Sequence[Result], before: ServerState) -> set[int]:
        was = {result.id: (int(before), int(Outcome.INIT)) for result in results}

        def write() -> set[int]:
            # the results are finished, so wake the transitioner
            if before is ServerState.IN_PROGRESS:
                self._store.wake([result.workunit for result in results], now=results[0].received)
            return self._store.save_results(results, was=was)

        return self._store.atomically(write)

    def _start(self, assignment: Assignment) -> None:
        """Start computing a result, or record a failure if it cannot be started.

        An OSError other than a missing file would affect every result, so it propagates and the
        caller retries.
        """
        result = assignment.result
        try:
            task = self._submit(assignment)
        except Exception as error:
            if isinstance(error, OSError) and not isinstance(error, FileNotFoundError):
                raise
            _log.exception("the server could not start computing %s", result.name)
            self._save([_failed(result, str(error), result.sent)], ServerState.IN_PROGRESS)
            return
        self._running[result.id] = result, task
        task.add_done_callback(partial(self._on_end, assignment, task))

    def _submit(self, assignment: Assignment) -> Task:
        paths = {file.open_name: self._locate(file) for file in assignment.workunit.files}
        content = paths[TASK_NAME].read_bytes()
        document = WorkunitDocument.load(content)
        return self._open_master().submit_task(
            _COMPUTE,
            (content, str(paths.get(IMAGE_NAME, ""))),
            data_files=[(paths[opened], name) for opened, name in document.files.items()],
            timeout=assignment.workunit.seconds_bound,
            priority=math.inf,
        )

    def _open_master(self) -> ProxyMaster:
        if self._master is None:
            self._master = ProxyMaster(self._interface(), remember=0)
        return self._master

    def _save_progress(self) -> None:
        advanced = []
        for result, task in self._running.values():
            if task.progress >= result.progress + _MIN_PROGRESS_STEP:
                result.progress = task.progress
                advanced.append(result)
        if advanced:
            was = dict.fromkeys((result.id for result in advanced), _IN_PROGRESS)
            self._store.atomically(lambda: self._store.save_results(advanced, was=was))

    def _on_end(self, assignment: Assignment, task: Task, _done: Any) -> None:
        self._ended.put((assignment, task))
        self._on_work()

    def _report_ended(self, now: float) -> bool:
        reported = False
        while not self._ended.empty():
            assignment, task = self._ended.get()
            if not task.cancelled():
                self._report(assignment, task, now)
                reported = True
            self._running.pop(assignment.result.id, None)
        return reported

    def _report(self, assignment: Assignment, task: Task, now: float) -> None:
        try:
            over = self._finished_result(assignment, task, now)
            self._save([over], ServerState.IN_PROGRESS)
        except Exception:
            # The store is unavailable or the disk is full. Retry in the next step.
            self._ended.put((assignment, task))
            raise

    def _finished_result(self, assignment: Assignment, task: Task, now: float) -> Result:
        result, error = assignment.result, task.exception()
        if error is None:
            return self._succeeded(assignment, task, now)
        _log.warning("the server failed to compute %s: %s", result.name, error)
        return _failed(result, str(error), now)

    def _succeeded(self, assignment: Assignment, task: Task, now: float) -> Result:
        document = task.result()
        if not document.stdout and not document.stderr:
            document = replace(document, stdout=task.stdout, stderr=task.stderr)
        data = pack_output(document)
        output = self._output(assignment.result.name)
        output.parent.mkdir(parents=True, exist_ok=True)
        write_atomically(output, data)
        seconds = task.times.execution or 0.0
        return replace(
            assignment.result,
            server_state=ServerState.OVER,
            outcome=Outcome.SUCCESS,
            client_state=ClientState.FILES_UPLOADED,
            received=now,
            progress=1.0,
            elapsed=seconds,
            cpu_time=seconds,
            output_md5=hashlib.md5(data, usedforsecurity=False).hexdigest(),
            output_nbytes=len(data),
        )


def _failed(result: Result, text: str, now: float) -> Result:
    return replace(
        result,
        server_state=ServerState.OVER,
        outcome=Outcome.CLIENT_ERROR,
        client_state=ClientState.COMPUTE_ERROR,
        received=now,
        exit_status=_FAILED,
        stderr=text,
    )
