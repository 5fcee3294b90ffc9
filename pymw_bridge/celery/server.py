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

from pymw_bridge.boinc.task_documents import read_output
from pymw_bridge.boinc.tasks.outcome import TaskOutcome, outcome_of_document
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.celery.jobs import Job
from pymw_bridge.celery.messages import (
    CHUNK_SIZE,
    MAX_RESULT_SIZE,
    Message,
    decode_bytes,
    encode_bytes,
)
from pymw_bridge.celery.worker_health import WorkerHealth
from pymw_bridge.child.error_info import error_code
from pymw_bridge.errors import CodecError, TaskError, TaskTimeout, WorkerDied, WorkunitFailed
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task, Worker

__all__ = ["TaskServer"]

_log = logging.getLogger(__name__)

LEASE = 30.0
"""Seconds without a message after which a worker is considered lost."""
_MAX_MESSAGE_GAP = 5.0  # Maximum seconds between two messages on a working broker connection.
_RECENT_SECONDS = 60.0
_MAX_LOST_WORKERS = 3
_MAX_FAILED_WORKERS = 3
_ERROR_TYPES: dict[str | None, type[TaskError]] = {
    "TaskTimeout": TaskTimeout,
    "WorkerDied": WorkerDied,
}


@dataclass(slots=True, eq=False)
class _Attempt:
    """One run of a task on one worker."""

    task: Task
    worker: str
    host: str
    last_seen: float
    progressed_at: float
    job: dict[str, Any]
    document: bytes  # The task document, if it is too large to embed in `job`.
    result: bytearray = field(default_factory=bytearray)  # The chunks received so far.


@dataclass(slots=True, eq=False)
class _PendingTask:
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
    `image_of` raises an exception, the task fails immediately. For `health`, see `CeleryInterface`.
    """

    def __init__(
        self,
        packer: Packer,
        image_of: Callable[[Task], Image | None],
        health: WorkerHealth | None = None,
    ) -> None:
        self._health = health
        self._packer = packer
        self._image_of = image_of
        self.work_available = threading.Event()
        """Event that is set when a task is added or cancelled."""
        self._lock = threading.Lock()
        self._pending: dict[Task, _PendingTask] = {}
        self._heap: list[tuple[float, int, int, Task]] = []
        self._sequence = itertools.count()  # Tie-breaker, because a task may be in the heap twice.
        self._attempts: dict[str, _Attempt] = {}
        self._files: dict[str, Path] = {}
        self._cancelled: list[tuple[str, str]] = []
        self._last_seen: dict[
            str, float
        ] = {}  # Time of the last message, keyed by the worker's inbox.
        self.request_count = 0
        """Number of task requests received from workers so far."""
        self.last_request_time = 0.0
        self._handlers = {
            "work": self._on_work,
            "piece": self._on_piece,
            "beat": self._on_beat,
            "back": self._on_back,
            "part": self._on_part,
            "end": self._on_end,
        }

    def __len__(self) -> int:
        return len(self._pending)

    @property
    def waiting(self) -> int:
        """The number of tasks that are not assigned to a worker."""
        return len(self._pending) - len(self._attempts)

    @property
    def hosts(self) -> dict[str, int]:
        """The number of running tasks on each machine, keyed by host name."""
        with self._lock:
            names = [attempt.host for attempt in self._attempts.values()]
        return {name: names.count(name) for name in sorted(set(names))}

    def add(self, tasks: Iterable[Task]) -> None:
        """Queue the tasks for workers.

        A task that has already been cancelled is not queued, but handed back to the master
        immediately.
        """
        for task in tasks:
            try:
                pending = _PendingTask(self._image_of(task))
            except Exception as error:
                task.task_finished(error)
            else:
                self._add(task, pending)
        self.work_available.set()

    def _add(self, task: Task, pending: _PendingTask) -> None:
        with self._lock:
            late = task.state.terminal
            if not late:
                self._pending[task] = pending
                self._enqueue(task)
        if late:
            task.give_back()

    def drop(self, task: Task) -> bool:
        """Remove a cancelled task. Return False if this server does not have the task."""
        with self._lock:
            pending = self._pending.pop(task, None)
            attempt = self._attempts.pop(pending.attempt, None) if pending is not None else None
            if pending is not None and attempt is not None:
                self._cancelled.append((attempt.worker, pending.attempt))
        self.work_available.set()
        return pending is not None

    def is_waiting(self, task: Task) -> bool:
        pending = self._pending.get(task)
        return pending is not None and not pending.attempt

    def has_working_hosts(self) -> bool:
        """Return True if a task is running on a worker that has not failed recently."""
        with self._lock:
            return not all(self._is_failing(one.worker) for one in self._attempts.values())

    def has_only_failing_workers(self) -> bool:
        workers = self.workers()
        return bool(workers) and all(map(self._is_failing, workers))

    def _is_failing(self, worker: str) -> bool:
        return self._health is not None and self._health.is_failing(worker)

    def give_up_without_progress(self, task: Task, seconds: float) -> str:
        """Count a failure against the worker if its task has made no progress for `seconds`.

        Return the reason to abandon the task, or "" if no failure was counted.
        """
        with self._lock:
            pending = self._pending.get(task)
            attempt = self._attempts.get(pending.attempt) if pending else None
        if not (self._health and attempt) or time.monotonic() - attempt.progressed_at < seconds:
            return ""
        self._health.reject(task, f"A task made no progress for {seconds:g} seconds.")
        return f"it has made no progress on {attempt.host} for {seconds:g} seconds"

    def pop_cancelled(self) -> list[tuple[str, str]]:
        """Return `(worker's queue, attempt ID)` per running task cancelled since the last call."""
        with self._lock:
            unwanted, self._cancelled = self._cancelled, []
            return unwanted

    def workers(self) -> list[str]:
        """Return the queue names of the workers that sent a message in the last minute."""
        latest = time.monotonic() - _RECENT_SECONDS
        with self._lock:
            return [inbox for inbox, heard in self._last_seen.items() if heard > latest]

    def requeue_expired(self, since: float, until: float) -> list[str]:
        """Requeue the tasks of workers that stopped responding, and return their queue names.

        A worker is considered lost after `LEASE` seconds without a message. `since` and `until`
        delimit the period in which the broker connection is known to have worked. Silence outside
        that period is not counted, because a broker outage may have caused it.

        A task fails instead of being requeued once `_MAX_LOST_WORKERS` workers have been lost while
        running it.
        """
        latest = min(time.monotonic(), until + _MAX_MESSAGE_GAP) - LEASE
        with self._lock:
            lost = [
                (name, attempt)
                for name, attempt in self._attempts.items()
                if max(attempt.last_seen, since) < latest
            ]
            failed = [attempt for name, attempt in lost if not self._requeue_lost(name, attempt)]
        for attempt in failed:
            text = (
                f"{_MAX_LOST_WORKERS} workers were lost while running this task, the last one on"
                f" {attempt.host}"
            )
            kind = WorkunitFailed if self._health else WorkerDied
            attempt.task.task_finished(attempt.task.failure(text, kind))
        return [attempt.worker for _, attempt in lost]

    def _requeue_lost(self, name: str, attempt: _Attempt) -> bool:
        """Requeue a lost worker's task, or return False if too many were lost while running it."""
        _log.warning(
            "a worker on %s has not responded for %g seconds; requeueing %s",
            attempt.host,
            LEASE,
            attempt.task,
        )
        del self._attempts[name]
        self._last_seen.pop(attempt.worker, None)
        pending = self._pending[attempt.task]
        pending.attempt, attempt.task.workers.current = "", None
        pending.lost.append(attempt.host)
        if len(pending.lost) < _MAX_LOST_WORKERS:
            self._enqueue(attempt.task)
            return True
        del self._pending[attempt.task]
        return False

    def _enqueue(self, task: Task) -> None:
        heappush(self._heap, (-task.priority, task.order, next(self._sequence), task))

    # Handlers for workers' requests. They are all called from one thread.

    def answer(self, message: Message) -> dict[str, Any] | None:
        """Return the content of the reply to a request, or None for an unknown request."""
        handler = self._handlers.get(message.kind)
        if handler is None:
            _log.warning("a worker sent an unknown request: %r", message.kind[:40])
            return None
        with self._lock:
            self._last_seen[message.sender] = now = time.monotonic()
            attempt = self._attempts.get(message.attempt)
            if attempt is not None:
                attempt.last_seen = now
        return handler(message, attempt)

    def _on_work(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        self.request_count += attempt is None
        if not self._is_failing(message.sender):
            self.last_request_time = time.monotonic()
        elif self._health and not attempt and (rest := self._health.rest_left(message.sender)):
            return {"rest": rest} if message.content.get("can_rest") else {}
        while attempt is None:
            first = self._pop_next()
            if first is None:
                return {}
            task, pending = first
            try:
                job = self._build_job(task, pending.image)
            except Exception as error:  # For example, a data file has been deleted.
                _log.warning("%s cannot be sent to a worker: %s", task, error)
                name, code = type(error).__name__, error_code(error)
                self._finish(
                    task, TaskOutcome(kind=TaskError, message=str(error), exc_type=name, code=code)
                )
                continue
            attempt = self._assign(task, message, *job)
        return attempt.job

    def _pop_next(self) -> tuple[Task, _PendingTask] | None:
        with self._lock:
            while self._heap:
                task = heappop(self._heap)[-1]
                pending = self._pending.get(task)
                if pending is not None and not pending.attempt:
                    return task, pending
        return None

    def _build_job(self, task: Task, image: Image | None) -> tuple[dict[str, Any], bytes]:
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

    def _assign(
        self, task: Task, message: Message, job: dict[str, Any], document: bytes
    ) -> _Attempt | None:
        host = str(message.content.get("host", "?"))[:100]
        now = time.monotonic()
        attempt = _Attempt(task, message.sender, host, now, now, job, document)
        with self._lock:
            pending = self._pending.get(task)
            if pending is None:
                return None  # The task was cancelled in the meantime.
            pending.attempt, task.workers.current = message.attempt, Worker(message.sender, host)
            self._attempts[message.attempt] = attempt
        task.task_started()
        return attempt

    def _on_piece(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        sha256, offset = message.content.get("sha256"), message.content.get("offset")
        if not isinstance(sha256, str) or not isinstance(offset, int) or offset < 0:
            return {}
        if attempt is not None and sha256 == attempt.job.get("sha256"):
            return {"data": encode_bytes(attempt.document[offset : offset + CHUNK_SIZE])}
        path = self._files.get(sha256)
        if path is None:
            return {}
        try:
            with path.open("rb") as file:
                file.seek(offset)
                return {"data": encode_bytes(file.read(CHUNK_SIZE))}
        except OSError as error:
            _log.warning("cannot read %s, which a worker requested: %s", path, error)
            return {}

    def _on_beat(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        progress = message.content.get("progress")
        if attempt is not None and isinstance(progress, int | float):
            if progress != attempt.task.progress:
                attempt.progressed_at = time.monotonic()
            attempt.task.set_progress(progress)
        return {"wanted": attempt is not None}

    def _on_back(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        self._requeue(message.attempt)
        return {}

    def _requeue(self, name: str) -> None:
        with self._lock:
            if attempt := self._attempts.pop(name, None):
                self._pending[attempt.task].attempt, attempt.task.workers.current = "", None
                self._enqueue(attempt.task)
        self.work_available.set()

    def _on_part(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        if (
            attempt is not None
            and message.content.get("offset") == len(attempt.result) < MAX_RESULT_SIZE
        ):
            # A corrupt chunk makes the complete result unreadable, which is reported later.
            with suppress(CodecError):
                attempt.result += decode_bytes(message.content.get("data"), CHUNK_SIZE)
        return {"wanted": attempt is not None}

    def _on_end(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        if attempt is None:
            return {}
        task, ending = attempt.task, _ending(message, bytes(attempt.result), attempt.host)
        if self._health and ending.kind:
            error = TaskError(ending.message, exc_type=ending.exc_type, code=ending.code)
            self._health.record_error(task, error)
            others = not all(map(self._is_failing, self.workers()))
            if others and len(task.workers.failed) < _MAX_FAILED_WORKERS:
                self._requeue(message.attempt)
                return {}
            text = f"it failed on {attempt.host} with {error.exc_type}: {error.message}"
            ending = replace(ending, kind=WorkunitFailed, message=text)
        self._finish(task, ending)
        return {}

    def _finish(self, task: Task, ending: TaskOutcome) -> None:
        with self._lock:
            pending = self._pending.pop(task, None)
            if pending is not None:
                self._attempts.pop(pending.attempt, None)
        if pending is not None:
            ending.apply_to(task)


def _ending(message: Message, parts: bytes, host: str) -> TaskOutcome:
    try:
        output = parts + decode_bytes(message.content.get("result"), MAX_RESULT_SIZE)
        ending = outcome_of_document(read_output(output, MAX_RESULT_SIZE))
    except CodecError as error:
        return TaskOutcome(
            kind=WorkunitFailed, message=f"the result from {host} cannot be read: {error}"
        )
    own = _ERROR_TYPES.get(ending.exc_type)
    return ending if own is None else replace(ending, kind=own)
