"""Worker side of the Celery interface: requests tasks from a master and runs them locally."""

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

from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.celery.broker import WAKEUP_TASK, Broker
from pymw_bridge.celery.file_cache import FileCache, Gone
from pymw_bridge.celery.image_preparation import ImagePreparation
from pymw_bridge.celery.jobs import Job, error_result, result_of, too_large_message
from pymw_bridge.celery.messages import (
    CHUNK_SIZE,
    MAX_RESULT_SIZE,
    Message,
    decode_bytes,
    encode_bytes,
)
from pymw_bridge.celery.rpc import MasterUnavailable, RpcClient, ShuttingDown
from pymw_bridge.celery.transport import Transport
from pymw_bridge.child.error_info import error_code
from pymw_bridge.errors import CodecError
from pymw_bridge.master import Master
from pymw_bridge.task import Task

__all__ = ["COMPUTE", "Executor"]

_log = logging.getLogger(__name__)

COMPUTE = "pymw_bridge.boinc.tasks.server_task:compute"
HEARTBEAT_INTERVAL = 2.0
"""Seconds between the heartbeats that a worker sends while it runs a task."""
_FIRST_REQUEST_TIMEOUT = 10.0  # Short, because the master that sent a wake-up may have exited.
_MAX_REST = 60.0
_IGNORE_SECONDS = 10.0  # How long to discard wake-ups from an unresponsive master.


class Executor:
    """Worker-side component that requests tasks from remote masters and runs them on this machine.

    Many threads call `work` at once, one for each notification that a master has tasks waiting.

    - `pymw` is the local master that executes the tasks.
    - `entries` maps each "module:name" that remote masters may request to the function that is
      actually called. All other functions arrive as source code and run in the sandbox.
    - `compute` is the "module:name" of the function that runs each received task. Only tests
      override it.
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
        self._transport = Transport(broker, f"pymw-worker-{secrets.token_hex(8)}", self._on_message)
        self._rpc = RpcClient(self._transport)
        self._images = ImagePreparation(cache, pymw)
        self._is_leaving = threading.Event()
        self._tasks: dict[str, Task] = {}
        self._unresponsive: dict[str, float] = {}

    def app(self) -> Celery:
        """Create a Celery application that calls `work` whenever a master announces a task."""
        app = self._broker.app()
        app.task(name=WAKEUP_TASK, shared=False)(self.work)
        return app

    def open(self) -> None:
        """Start receiving messages from masters."""
        self._transport.open()

    def leave(self) -> None:
        """Cancel all running tasks without waiting. Their threads return them to the masters."""
        self._rpc.leave()
        self._is_leaving.set()
        self._images.leave()
        for task in list(self._tasks.values()):
            task.cancel()

    def close(self) -> None:
        """Stop receiving messages and disconnect from the broker."""
        self._transport.close()

    def work(self, master: str) -> None:
        """Request one task from the master and, if there is a task, run it and send the result."""
        silent = (
            time.monotonic() - self._unresponsive.get(master, -_IGNORE_SECONDS) < _IGNORE_SECONDS
        )
        if silent or self._rpc.has_ended(master):
            return
        attempt = secrets.token_hex(16)
        try:
            content = self._rpc.send_request(
                master,
                "work",
                attempt,
                timeout=_FIRST_REQUEST_TIMEOUT,
                host=self.host,
                can_rest=True,
            )
            if isinstance(rest := content.get("rest"), int | float):
                self._is_leaving.wait(min(_MAX_REST, max(0.0, rest)))
            elif content:
                self._run_attempt(master, attempt, content)
        except MasterUnavailable:
            if not self._rpc.has_ended(master):
                _log.warning("a master has stopped responding; abandoning its task")
                self._unresponsive[master] = time.monotonic()
        except ShuttingDown:
            self._transport.send(master, Message("back", self._transport.inbox, "", attempt))

    def _on_message(self, message: Message) -> None:
        if message.kind == "answer":
            self._rpc.deliver_reply(message)
        elif message.kind == "gone":
            self._rpc.mark_ended(message.sender)
        elif message.kind == "stop" and (task := self._tasks.get(message.attempt)):
            task.cancel()

    def _run_attempt(self, master: str, attempt: str, content: dict[str, Any]) -> None:
        began, name = time.monotonic(), "a task"
        try:
            job = Job.read(content, partial(self._fetch, master, attempt))
            name, image = job.document.function, job.document.image
            if image and self._images.is_needed(image):
                self._rpc.send_request(master, "back", attempt)
                self._images.prepare(image, partial(self._fetch, master, ""))
                return
            task = self._start_task(master, attempt, job)
        except (CodecError, Gone, OSError) as error:
            message = f"{error} (on {self.host})"
            result = error_result(type(error).__name__, message, code=error_code(error))
        else:
            if not self._monitor(master, attempt, task):
                return
            result = result_of(task)
        self._send_result(master, attempt, pack_output(result))
        if result.error:
            _log.warning("%s failed: %s", name, str(result.error["message"])[:200])
        else:
            _log.info("%s computed in %.1f s", name, time.monotonic() - began)

    def _send_result(self, master: str, attempt: str, output: bytes) -> None:
        if len(output) > MAX_RESULT_SIZE:
            reason = too_large_message("the result", len(output), MAX_RESULT_SIZE)
            output = pack_output(error_result("CodecError", reason))
        *parts, last = range(0, len(output), CHUNK_SIZE)
        for offset in parts:
            data = encode_bytes(output[offset : offset + CHUNK_SIZE])
            if not self._rpc.send_request(master, "part", attempt, offset=offset, data=data).get(
                "wanted"
            ):
                return
        self._rpc.send_request(master, "end", attempt, result=encode_bytes(output[last:]))

    def _start_task(self, master: str, attempt: str, job: Job) -> Task:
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
            self._rpc.send_request(master, "beat", attempt)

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
            answer = self._rpc.send_request(
                master, "piece", attempt, sha256=sha256, offset=len(content)
            )
            if not answer:
                raise Gone(
                    f"one of the task's files no longer exists on the master's machine: {sha256}"
                )
            piece = decode_bytes(answer["data"], CHUNK_SIZE)
            if not piece:
                return bytes(content)
            content += piece

    def _monitor(self, master: str, attempt: str, task: Task) -> bool:
        """Send heartbeats with the task's progress until the task ends.

        Return False if the task was cancelled or the master does not need the result any more.
        """
        done = threading.Event()
        task.add_done_callback(lambda _: done.set())
        self._tasks[attempt] = task
        try:
            while not done.wait(HEARTBEAT_INTERVAL):
                answer = self._rpc.send_request(master, "beat", attempt, progress=task.progress)
                if not answer.get("wanted"):
                    return False
        finally:
            del self._tasks[attempt]
            task.cancel()
        if task.cancelled():
            self._rpc.raise_if_leaving()
        return not task.cancelled()
