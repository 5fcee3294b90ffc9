"""The master's side: which tasks wait, who computes the others, and what workers are answered.

A worker begins nothing that its master has not handed to it, and the master hands a task to one
worker at a time. So it does no harm if a wake, a question or a result comes twice or never.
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
"""Seconds without a word after which a worker counts as lost."""
_QUIET = 5.0  # seconds without a message on a line that works, at most
_RECENT = 60.0
_MOST_LOST = 3
_OWN_ERRORS: dict[str | None, type[TaskError]] = {
    "TaskTimeout": TaskTimeout,
    "WorkerDied": WorkerDied,
}


@dataclass(slots=True, eq=False)
class _Attempt:
    """A task in the hands of a worker."""

    task: Task
    worker: str
    host: str
    heard: float
    job: dict[str, Any]
    document: bytes  # if it is too long to stand in `job`
    result: bytearray = field(default_factory=bytearray)  # as far as it has come in parts


@dataclass(slots=True, eq=False)
class _Wish:
    """A task that is wanted, and the image it needs; `attempt`: "" = it waits."""

    image: Image | None
    attempt: str = ""
    lost: list[str] = field(default_factory=list)


class TaskServer:
    """Hands tasks to workers that ask, and settles them with what these bring. Thread-safe.

    `image_of` gives the runtime image that a worker must have for a task, if it needs one; a task
    for which it raises an error fails at once.
    """

    def __init__(self, packer: Packer, image_of: Callable[[Task], Image | None]) -> None:
        self._packer = packer
        self._image_of = image_of
        self.news = threading.Event()
        """Set when a task came or is wanted no more."""
        self._lock = threading.Lock()
        self._wishes: dict[Task, _Wish] = {}
        self._line: list[tuple[float, int, int, Task]] = []
        self._entries = itertools.count()  # a task may stand in line twice
        self._attempts: dict[str, _Attempt] = {}
        self._files: dict[str, Path] = {}
        self._unwanted: list[tuple[str, str]] = []
        self._heard: dict[str, float] = {}  # by the worker's inbox
        self.asked = 0
        """How many workers have asked for a task so far."""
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
        """How many tasks no worker has."""
        return len(self._wishes) - len(self._attempts)

    @property
    def hosts(self) -> dict[str, int]:
        """By the name of a machine, how many tasks it is at."""
        with self._lock:
            names = [attempt.host for attempt in self._attempts.values()]
        return {name: names.count(name) for name in sorted(set(names))}

    def add(self, tasks: Iterable[Task]) -> None:
        """Tasks to be computed; one that was cancelled before it came is given back."""
        for task in tasks:
            try:
                wish = _Wish(self._image_of(task))
            except Exception as error:
                task.task_finished(error)
            else:
                self._add(task, wish)
        self.news.set()

    def _add(self, task: Task, wish: _Wish) -> None:
        with self._lock:
            late = task.state.terminal
            if not late:
                self._wishes[task] = wish
                self._queue(task)
        if late:
            task.give_back()

    def drop(self, task: Task) -> bool:
        """Nobody wants the task any more; False if it is not here."""
        with self._lock:
            wish = self._wishes.pop(task, None)
            attempt = self._attempts.pop(wish.attempt, None) if wish is not None else None
            if wish is not None and attempt is not None:
                self._unwanted.append((attempt.worker, wish.attempt))
        self.news.set()
        return wish is not None

    def is_waiting(self, task: Task) -> bool:
        """Whether no worker has it."""
        wish = self._wishes.get(task)
        return wish is not None and not wish.attempt

    def unwanted(self) -> list[tuple[str, str]]:
        """Worker and attempt of what was dropped since this was asked last."""
        with self._lock:
            unwanted, self._unwanted = self._unwanted, []
            return unwanted

    def workers(self) -> list[str]:
        """The inboxes of those who were heard of in the last minute."""
        latest = time.monotonic() - _RECENT
        with self._lock:
            return [inbox for inbox, heard in self._heard.items() if heard > latest]

    def take_back(self, since: float, until: float) -> list[str]:
        """Tasks of workers that are lost wait again; the inboxes of these workers.

        Only the time `since` and `until` which the line is known to have worked counts.
        """
        latest = min(time.monotonic(), until + _QUIET) - LEASE
        with self._lock:
            lost = [
                (name, attempt)
                for name, attempt in self._attempts.items()
                if max(attempt.heard, since) < latest
            ]
            hopeless = [attempt for name, attempt in lost if not self._lose(name, attempt)]
        for attempt in hopeless:
            text = (
                f"{_MOST_LOST} workers were lost while running this task, the last one on"
                f" {attempt.host}"
            )
            attempt.task.task_finished(attempt.task.failure(text, WorkerDied))
        return [attempt.worker for _, attempt in lost]

    def _lose(self, name: str, attempt: _Attempt) -> bool:
        """Let the task wait again; False if that has happened too often."""
        _log.warning(
            "a worker on %s has not responded for %g seconds; requeueing %s",
            attempt.host,
            LEASE,
            attempt.task,
        )
        del self._attempts[name]
        self._heard.pop(attempt.worker, None)
        wish = self._wishes[attempt.task]
        wish.attempt = ""
        wish.lost.append(attempt.host)
        if len(wish.lost) < _MOST_LOST:
            self._queue(attempt.task)
            return True
        del self._wishes[attempt.task]
        return False

    def _queue(self, task: Task) -> None:
        heappush(self._line, (-task.priority, task.order, next(self._entries), task))

    # What workers ask. Called by one thread.

    def answer(self, message: Message) -> dict[str, Any] | None:
        """The content of the answer; None for what is no question."""
        question = self._questions.get(message.kind)
        if question is None:
            _log.warning("a worker sent an unknown request: %r", message.kind[:40])
            return None
        with self._lock:
            self._heard[message.sender] = now = time.monotonic()
            attempt = self._attempts.get(message.attempt)
            if attempt is not None:
                attempt.heard = now
        return question(message, attempt)

    def _work(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        self.last_asked = time.monotonic()
        self.asked += attempt is None
        while attempt is None:
            first = self._first()
            if first is None:
                return {}
            task, wish = first
            try:
                job = self._job(task, wish.image)
            except Exception as error:  # a file that vanished
                _log.warning("%s cannot be sent to a worker: %s", task, error)
                self._end(task, Ending(kind=TaskError, message=str(error), exc_type=_name(error)))
                continue
            attempt = self._hand_over(task, message, *job)
        return attempt.job

    def _first(self) -> tuple[Task, _Wish] | None:
        with self._lock:
            while self._line:
                task = heappop(self._line)[-1]
                wish = self._wishes.get(task)
                if wish is not None and not wish.attempt:
                    return task, wish
        return None

    def _job(self, task: Task, image: Image | None) -> tuple[dict[str, Any], bytes]:
        terms = Terms(image=image)
        document = self._packer.document(task, terms, f"{task.order} {task.times.submitted}")
        paths = [Path(path) for path, _ in task.call.files]
        image = self._packer.image(task, terms)  # a function has its own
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
            wish = self._wishes.get(task)
            if wish is None:
                return None  # cancelled meanwhile
            wish.attempt = message.attempt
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
            with suppress(CodecError):  # then the whole cannot be read, which is told
                attempt.result += unpacked(message.content.get("data"), PIECE)
        return {"wanted": attempt is not None}

    def _result(self, message: Message, attempt: _Attempt | None) -> dict[str, Any]:
        if attempt is not None:
            self._end(attempt.task, _ending(message, bytes(attempt.result), attempt.host))
        return {}

    def _end(self, task: Task, ending: Ending) -> None:
        with self._lock:
            wish = self._wishes.pop(task, None)
            if wish is not None:
                self._attempts.pop(wish.attempt, None)
        if wish is not None:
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
