"""A worker's side: woken by Celery, it asks the master for a task and computes it here."""

from __future__ import annotations

import logging
import secrets
import socket
import threading
import time
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from celery import Celery

from pymw_bridge.boinc.documents import pack_output
from pymw_bridge.celery.broker import WORK, Broker
from pymw_bridge.celery.file_cache import FileCache, Gone
from pymw_bridge.celery.jobs import Job, failure, result_of, too_large
from pymw_bridge.celery.messages import LARGEST, PIECE, Message, packed, unpacked
from pymw_bridge.celery.rpc import Leaving, Questions, Silence
from pymw_bridge.celery.transport import Transport
from pymw_bridge.errors import CodecError
from pymw_bridge.master import Master
from pymw_bridge.task import Task

__all__ = ["COMPUTE", "Executor"]

_log = logging.getLogger(__name__)

COMPUTE = "pymw_bridge.boinc.tasks.server_task:compute"
BEAT = 2.0
"""Seconds between signs of life of a task."""
_FIRST_PATIENCE = 10.0  # a wake may have outlived its master
_IGNORED = 10.0  # seconds in which the other wakes of such a master are thrown away


class Executor:
    """Computes tasks of any master whose wake comes; `work` is called by many threads at once.

    `pymw` runs them on this machine. `entries` are the "module:name" that masters may call, each
    with what is called then; all other functions come as source and run in the interpreter.
    `compute` is for tests.
    """

    def __init__(
        self,
        broker: Broker,
        pymw: Master,
        cache: FileCache,
        entries: Mapping[str, str],
        *,
        compute: str = COMPUTE,
    ) -> None:
        self.host = socket.gethostname()
        self._broker = broker
        self._pymw = pymw
        self._files = cache
        self._entries = dict(entries)
        self._compute = compute
        self._transport = Transport(broker, f"pymw-worker-{secrets.token_hex(8)}", self._read)
        self._questions = Questions(self._transport)
        self._tasks: dict[str, Task] = {}
        self._silent: dict[str, float] = {}

    def app(self) -> Celery:
        """The application of a Celery worker whose wakes reach this executor."""
        app = self._broker.app()
        app.task(name=WORK, shared=False)(self.work)
        return app

    def open(self) -> None:
        """Begin to talk with masters."""
        self._transport.open()

    def leave(self) -> None:
        """Give all tasks back, soon: their threads end by themselves."""
        self._questions.leave()
        for task in list(self._tasks.values()):
            task.cancel()

    def close(self) -> None:
        """The end of all talk."""
        self._transport.close()

    def work(self, master: str) -> None:
        """Compute one task of a master, if it has one."""
        silent = time.monotonic() - self._silent.get(master, -_IGNORED) < _IGNORED
        if silent or self._questions.has_ended(master):
            return
        attempt = secrets.token_hex(16)
        try:
            content = self._questions.ask(
                master, "work", attempt, patience=_FIRST_PATIENCE, host=self.host
            )
            if content:
                self._carry_out(master, attempt, content)
        except Silence:
            if not self._questions.has_ended(master):
                _log.warning("a master has stopped responding; abandoning its task")
                self._silent[master] = time.monotonic()
        except Leaving:
            self._transport.send(master, Message("back", self._transport.inbox, "", attempt))

    def _read(self, message: Message) -> None:
        if message.kind == "answer":
            self._questions.answered(message)
        elif message.kind == "gone":
            self._questions.ended(message.sender)
        elif message.kind == "stop" and (task := self._tasks.get(message.attempt)):
            task.cancel()

    def _carry_out(self, master: str, attempt: str, content: dict[str, Any]) -> None:
        began, name = time.monotonic(), "a task"
        try:
            job = Job.read(content, partial(self._fetch, master, attempt))
            name = job.document.function
            task = self._begin(master, attempt, job)
        except (CodecError, Gone, OSError) as error:
            result = failure(type(error).__name__, f"{error} (on {self.host})")
        else:
            if not self._accompany(master, attempt, task):
                return
            result = result_of(task)
        self._deliver(master, attempt, pack_output(result))
        word = "computed" if result.ok else "failed"
        _log.info("%s %s in %.1f s", name, word, time.monotonic() - began)

    def _deliver(self, master: str, attempt: str, output: bytes) -> None:
        if len(output) > LARGEST:
            reason = too_large("the result", len(output), LARGEST)
            output = pack_output(failure("CodecError", reason))
        *parts, last = range(0, len(output), PIECE)
        for at in parts:
            data = packed(output[at : at + PIECE])
            if not self._questions.ask(master, "part", attempt, offset=at, data=data).get("wanted"):
                return
        self._questions.ask(master, "end", attempt, result=packed(output[last:]))

    def _begin(self, master: str, attempt: str, job: Job) -> Task:
        document = job.document
        if not document.source:
            if document.function not in self._entries:
                raise CodecError(
                    f"this worker does not provide {document.function}; start the worker with"
                    " --entry to allow that function"
                )
            document = replace(document, function=self._entries[document.function])
        fetch = partial(self._fetch, master, attempt)

        def alive() -> None:
            self._questions.ask(master, "beat", attempt)

        image = self._files.image(document.image, fetch, alive).path if document.image else ""
        files = [
            (self._files.file(sha256, fetch, alive), name) for name, sha256 in job.files.items()
        ]
        return self._pymw.submit_task(
            self._compute,
            (document.dump(), str(image)),
            data_files=files,
            timeout=job.timeout,
        )

    def _fetch(self, master: str, attempt: str, sha256: str) -> bytes:
        content = bytearray()
        while True:
            answer = self._questions.ask(
                master, "piece", attempt, sha256=sha256, offset=len(content)
            )
            if not answer:
                raise Gone(
                    f"one of the task's files no longer exists on the master's machine: {sha256}"
                )
            piece = unpacked(answer["data"], PIECE)
            if not piece:
                return bytes(content)
            content += piece

    def _accompany(self, master: str, attempt: str, task: Task) -> bool:
        """Tell how the task gets on until it ends; False if nobody wants it any more."""
        done = threading.Event()
        task.add_done_callback(lambda _: done.set())
        self._tasks[attempt] = task
        try:
            while not done.wait(BEAT):
                answer = self._questions.ask(master, "beat", attempt, progress=task.progress)
                if not answer.get("wanted"):
                    return False
        finally:
            del self._tasks[attempt]
            task.cancel()
        if task.cancelled():
            self._questions.check()
        return not task.cancelled()
