"""Master side of the Celery interface: the task queue, leases, and replies to workers.

A worker runs only tasks that the master has assigned to it, and the master assigns a task to one
worker at a time. A lost or duplicated wake-up message, request or result therefore does no harm.
"""

from __future__ import annotations

import itertools
import logging
import threading
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from heapq import heappop, heappush
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.documents import read_output
from pymw_bridge.boinc.tasks.outcome import Ending, told
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.boinc.tasks.terms import Terms
from pymw_bridge.celery.jobs import Job
from pymw_bridge.celery.messages import LARGEST, PIECE, Message, packed, unpacked
from pymw_bridge.errors import CodecError, TaskError, TaskTimeout, WorkerDied, WorkunitFailed
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task

__all__ = ["TaskServer"]

_log = logging.getLogger(__name__)

LEASE = 30.0
"""Seconds without a message after which a worker is considered lost."""
_QUIET = 5.0  # Maximum seconds between two messages on a working broker connection.
_RECENT = 60.0
_MOST_LOST = 3
_OWN_ERRORS: dict[str | None, type[TaskError]] = {
    "TaskTimeout": TaskTimeout,
    "WorkerDied": WorkerDied,
}


@dataclass(slots=True, eq=False)
class _Attempt:
    """One run of a task on one worker."""

    task: Task
    worker: str
    host: str
    heard: float
    job: dict[str, Any]
    document: bytes  # The task document, if it is too large to embed in `job`.
    result: bytearray = field(default_factory=bytearray)  # The chunks received so far.


@dataclass(slots=True, eq=False)
class _Wish:
    """State of an unfinished task.

    `image` is the runtime image that the task needs. `attempt` is the ID of the current attempt, or
    "" while the task is queued. `lost` lists the hosts whose workers were lost while running the
    task.
    """

    image: Image | None
    attempt: str = ""
    lost: list[str] = field(default_factory=list)


class TaskServer:
    """Assigns tasks to workers on request and completes the tasks with their results. Thread-safe.

    `image_of(task)` returns the runtime image that a worker needs for the task, or None. If
    `image_of` raises an exception, the task fails immediately.
    """

    def __init__(self, packer: Packer, image_of: Callable[[Task], Image | None]) -> None:
        self._packer = packer
        self._image_of = image_of
        self.news = threading.Event()
        """Event that is set when a task is added or cancelled."""
        self._lock = threading.Lock()
        self._wishes: dict[Task, _Wish] = {}
        self._line: list[tuple[float, int, int, Task]] = []
        self._entries = itertools.count()  # Tie-breaker, because a task may be in the heap twice.
        self._attempts: dict[str, _Attempt] = {}
        self._files: dict[str, Path] = {}
        self._unwanted: list[tuple[str, str]] = []
        self._heard: dict[str, float] = {}  # Time of the last message, keyed by the worker's inbox.
        self.asked = 0
        """Number of task requests received from workers so far."""
        self.last_asked = 0.0
        self._questions = {
            "work": self._work,
            "piece": self._piece,
            "beat": self._beat,
            "back": self._back,
            "part": self._part,
            "end": self._result,
        }

    def __len__(self) -> int:
        return len(self._wishes)

    @property
    def waiting(self) -> int:
        """The number of tasks that are not assigned to a worker."""
        return len(self._wishes) - len(self._attempts)

    @property
    def hosts(self) -> dict[str, int]:
        """The number of running tasks on each machine, keyed by host name."""
        with self._lock:
            names = [attempt.host for attempt in self._attempts.values()]
        return {name: names.count(name) for name in sorted(set(names))}

    def add(self, tasks: Iterable[Task]) -> None:
        """Queue the tasks. A task that has already been cancelled is returned to the master."""
        for task in tasks:
            try:
                pending = _Wish(self._image_of(task))
            except Exception as error:
                task.task_finished(error)
            else:
                self._add(task, pending)
        self.news.set()

    def _add(self, task: Task, pending: _Wish) -> None:
        with self._lock:
            late = task.state.terminal
            if not late:
                self._wishes[task] = pending
                self._queue(task)
        if late:
            task.give_back()

    def drop(self, task: Task) -> bool:
        """Remove a cancelled task. Return False if this server does not have the task."""
        with self._lock:
            pending = self._wishes.pop(task, None)
            attempt = self._attempts.pop(pending.attempt, None) if pending is not None else None
            if pending is not None and attempt is not None:
                self._unwanted.append((attempt.worker, pending.attempt))
        self.news.set()
        return pending is not None

    def is_waiting(self, task: Task) -> bool:
        """Return True if the task is queued and not assigned to a worker."""
        pending = self._wishes.get(task)
        return pending is not None and not pending.attempt

    def unwanted(self) -> list[tuple[str, str]]:
        """Return `(worker inbox, attempt ID)` for each attempt cancelled since the last call."""
        with self._lock:
            unwanted, self._unwanted = self._unwanted, []
            return unwanted

    def workers(self) -> list[str]:
        """Return the inboxes of the workers that sent a message in the last minute."""
        latest = time.monotonic() - _RECENT
        with self._lock:
            return [inbox for inbox, heard in self._heard.items() if heard > latest]

    def take_back(self, since: float, until: float) -> list[str]:
        """Requeue the tasks of workers whose lease has expired, and return those workers' inboxes.

        The broker connection is known to have worked from `since` to `until`, and only that period
        counts against a lease. A task that has lost `_MAX_LOST_WORKERS` workers fails instead.
        """
        latest = min(time.monotonic(), until + _QUIET) - LEASE
        with self._lock:
            lost = [
                (name, attempt)
                for name, attempt in self._attempts.items()
                if max(attempt.heard, since) < latest
            ]
            failed = [attempt for name, attempt in lost if not self._lose(name, attempt)]
        for attempt in failed:
            text = (
                f"{_MOST_LOST} workers were lost while running this task, the last one on"
                f" {attempt.host}"
            )
            attempt.task.task_finished(attempt.task.failure(text, WorkerDied))
        return [attempt.worker for _, attempt in lost]

    def _lose(self, name: str, attempt: _Attempt) -> bool:
        """Requeue a lost worker's task. Return False instead if it has lost too many workers."""
        _log.warning(
            "a worker on %s has not responded for %g seconds; requeueing %s",
            attempt.host,
            LEASE,
            attempt.task,
        )
        del self._attempts[name]
        self._heard.pop(attempt.worker, None)
        pending = self._wishes[attempt.task]
        pending.attempt = ""
        pending.lost.append(attempt.host)
        if len(pending.lost) < _MOST_LOST:
            self._queue(attempt.task)
            return True
        del self._wishes[attempt.task]
        return False

    def _queue(self, task: Task) -> None:
        heappush(self._line, (-task.priority, task.order, next(self._entries), task))

    # Handlers for workers' requests. They are all called from one thread.

    def answer(self, message: Message) -> dict[str, Any] | None:
        """Handle a worker's request and return the reply's content, or None for an
        unknown request.
        """
        handler = self._questions.get(message.kind)
        if handler is None:
            _log.warning("a worker sent an unknown request: %r", message.kind[:40])
            return None
        with self._lock:
            self._heard[message.sender] = now = time.monotonic()
            attempt = self._attempts.get(message.attempt)
            if attempt is not None:
                attempt.heard = now
        return handler(message, attempt)

    def _work(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        self.last_asked = time.monotonic()
        self.asked += attempt is None
        while attempt is None:
            first = self._first()
            if first is None:
                return {}
            task, pending = first
            try:
                job = self._job(task, pending.image)
            except Exception as error:  # For example, a data file has been deleted.
                _log.warning("%s cannot be sent to a worker: %s", task, error)
                self._end(task, Ending(kind=TaskError, message=str(error), exc_type=_name(error)))
                continue
            attempt = self._hand_over(task, message, *job)
        return attempt.job

    def _first(self) -> tuple[Task, _Wish] | None:
        with self._lock:
            while self._line:
                task = heappop(self._line)[-1]
                pending = self._wishes.get(task)
                if pending is not None and not pending.attempt:
                    return task, pending
        return None

    def _job(self, task: Task, image: Image | None) -> tuple[dict[str, Any], bytes]:
        terms = Terms(image=image)
        document = self._packer.document(task, terms, f"{task.order} {task.times.submitted}")
        paths = [Path(path) for path, _ in task.call.files]
        image = self._packer.image(task, terms)  # A function sent as source has its own image.
        hashes = [self._packer.hashed(path).sha256 for path in paths]
        self._files.update(zip(hashes, paths, strict=True))
        if image is not None:
            self._files[image.sha256] = image.path
        names = [name for _, name in task.call.files]
        return Job(document, dict(zip(names, hashes, strict=True)), task.timeout).content()

    def _hand_over(
        self, task: Task, message: Message, job: dict[str, Any], document: bytes
    ) -> _Attempt | None:
        host = str(message.content.get("host", "?"))[:100]
        attempt = _Attempt(task, message.sender, host, time.monotonic(), job, document)
        with self._lock:
            pending = self._wishes.get(task)
            if pending is None:
                return None  # The task was cancelled in the meantime.
            pending.attempt = message.attempt
            self._attempts[message.attempt] = attempt
        task.task_started()
        return attempt

    def _piece(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        sha256, offset = message.content.get("sha256"), message.content.get("offset")
        if not isinstance(sha256, str) or not isinstance(offset, int) or offset < 0:
            return {}
        if attempt is not None and sha256 == attempt.job.get("sha256"):
            return {"data": packed(attempt.document[offset : offset + PIECE])}
        path = self._files.get(sha256)
        if path is None:
            return {}
        try:
            with path.open("rb") as file:
                file.seek(offset)
                return {"data": packed(file.read(PIECE))}
        except OSError as error:
            _log.warning("cannot read %s, which a worker requested: %s", path, error)
            return {}

    def _beat(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        progress = message.content.get("progress")
        if attempt is not None and isinstance(progress, int | float):
            attempt.task.set_progress(progress)
        return {"wanted": attempt is not None}

    def _back(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        with self._lock:
            if attempt is not None and message.attempt in self._attempts:
                del self._attempts[message.attempt]
                self._wishes[attempt.task].attempt = ""
                self._queue(attempt.task)
        return {}

    def _part(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        if attempt is not None and message.content.get("offset") == len(attempt.result) < LARGEST:
            # A corrupt chunk makes the complete result unreadable, which is reported later.
            with suppress(CodecError):
                attempt.result += unpacked(message.content.get("data"), PIECE)
        return {"wanted": attempt is not None}

    def _result(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        if attempt is not None:
            self._end(attempt.task, _ending(message, bytes(attempt.result), attempt.host))
        return {}

    def _end(self, task: Task, ending: Ending) -> None:
        with self._lock:
            pending = self._wishes.pop(task, None)
            if pending is not None:
                self._attempts.pop(pending.attempt, None)
        if pending is not None:
            ending.tell(task)


def _ending(message: Message, parts: bytes, host: str) -> Ending:
    try:
        output = parts + unpacked(message.content.get("result"), LARGEST)
        ending = told(read_output(output, LARGEST))
    except CodecError as error:
        return Ending(
            kind=WorkunitFailed, message=f"the result from {host} cannot be read: {error}"
        )
    own = _OWN_ERRORS.get(ending.exc_type)
    return ending if own is None else replace(ending, kind=own)


def _name(error: Exception) -> str:
    return type(error).__name__
