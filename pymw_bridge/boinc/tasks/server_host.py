"""The server as one of its own hosts: it computes what is for trusted hosts, and for no host."""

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

from pymw_bridge.atomic_file import write_whole
from pymw_bridge.boinc.documents import IMAGE_NAME, TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.boinc.rows import Assignment, InputFile, Result
from pymw_bridge.boinc.states import ClientState, Outcome, ServerState
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.interfaces.proxy_tasks import LegMaster, Legs
from pymw_bridge.task import Task

__all__ = ["ServerHost"]

_log = logging.getLogger(__name__)

_COMPUTE = "pymw_bridge.boinc.tasks.server_task:compute"
_FAILED = 1  # exit status
_UNDER_WAY = int(ServerState.IN_PROGRESS), int(Outcome.INIT)
_LEAST_STEP = 0.01  # of progress that is worth a write


class ServerHost:
    """Takes results that are `for_trusted`, and no others, like any host; bounded at a time.
    After them it runs the tasks that it is given, whatever their number.

    `interface` makes the PyMW interface that computes, when there is something to compute for the
    first time; `at_once` is how many. `locate` tells where input files lie, `output` where the
    output of a result goes. `news` is called, from any thread, when `step` has something to do.

    Results that a former server left under way are computed anew.
    """

    def __init__(
        self,
        store: Store,
        *,
        interface: Callable[[], Any],
        at_once: int,
        locate: Callable[[InputFile], Path],
        output: Callable[[str], Path],
        news: Callable[[], None],
    ) -> None:
        self._store = store
        self._interface = interface
        self._at_once = at_once
        self._locate = locate
        self._output = output
        self._news = news
        self._master: LegMaster | None = None
        self._tasks = Legs()
        self._host = 0
        self._running: dict[int, tuple[Result, Task]] = {}
        self._ended: queue.SimpleQueue[tuple[Assignment, Task]] = queue.SimpleQueue()
        self._ours: deque[Assignment] = deque()  # under way by name of this host, not begun here

    def step(self, now: float) -> bool:
        """Report what has ended, begin what waits; never waits for a computation. Whether there
        was anything. One thread calls it."""
        if not self._host:
            host = self._store.server_host().id
            self._ours.extend(self._store.assigned_to(host))
            self._host = host
        reported = self._report_ended(now)
        self._show_progress()
        room = self._at_once - len(self._running)
        if room > len(self._ours):
            self._ours.extend(self._take(room - len(self._ours), now))
        begun = min(room, len(self._ours))
        for _ in range(begun):
            self._begin(self._ours[0])
            self._ours.popleft()
        return reported or begun > 0

    def run(self, task: Task) -> None:
        """Run a task here that is for no host. The thread that steps calls it."""
        task.set_progress(0.0)
        self._tasks.begin(task, self._open_master())

    def kill(self, task: Task) -> bool:
        """Stop a task that was to `run`; False if there is none. From any thread."""
        return self._tasks.kill(task)

    def get_status(self) -> dict[str, int]:
        """How many results it is computing, and how many at most."""
        return {"computing": len(self._running), "at_once": self._at_once}

    def close(self) -> None:
        """Stop computing; what is under way goes back to the queue, for another program of this
        project may be the server already."""
        if self._master is not None:
            self._master.leave()
        left = [each.result for each in self._ours]
        while not self._ended.empty():
            left.append(self._ended.get()[0].result)
        was = dict.fromkeys((each.id for each in left), _UNDER_WAY)
        unsent = ServerState.UNSENT
        back = [replace(r, server_state=unsent, host=0, sent=0.0, deadline=0.0) for r in left]
        with contextlib.suppress(StoreUnavailable):  # a later server finds them as its own
            self._store.atomically(lambda: self._store.save_results(back, was=was))

    def _take(self, room: int, now: float) -> list[Assignment]:
        """Make unsent results ours, as the scheduler does for other hosts."""
        waiting = self._store.unsent_for_trusted(limit=room)
        if not waiting:
            return []
        # Before they are ours: what is ours and was not begun would wait for its deadline.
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
            if before is ServerState.IN_PROGRESS:  # over now: the transitioner is to look at it
                self._store.wake([result.workunit for result in results], now=results[0].received)
            return self._store.save_results(results, was=was)

        return self._store.atomically(write)

    def _begin(self, assignment: Assignment) -> None:
        """Send the computation off; inputs that are not there are this host's failure."""
        result = assignment.result
        try:
            task = self._submit(assignment)
        except Exception as error:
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

    def _open_master(self) -> LegMaster:
        if self._master is None:
            self._master = LegMaster(self._interface(), remember=0)
        return self._master

    def _show_progress(self) -> None:
        """What other hosts say when they call."""
        further = []
        for result, task in self._running.values():
            if task.progress >= result.progress + _LEAST_STEP:
                result.progress = task.progress
                further.append(result)
        if further:
            was = dict.fromkeys((result.id for result in further), _UNDER_WAY)
            self._store.atomically(lambda: self._store.save_results(further, was=was))

    def _on_end(self, assignment: Assignment, task: Task, _done: Any) -> None:
        self._ended.put((assignment, task))
        self._news()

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
            over = self._over(assignment, task, now)
            self._save([over], ServerState.IN_PROGRESS)
        except Exception:
            # The store is away or the disk is full: once more at the next step.
            self._ended.put((assignment, task))
            raise

    def _over(self, assignment: Assignment, task: Task, now: float) -> Result:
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
        write_whole(output, data)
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
