"""The `celery` interface, which runs tasks on lab machines through a Redis or RabbitMQ broker."""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Collection
from typing import Any

from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.celery.broker import get_broker
from pymw_bridge.celery.messages import Message
from pymw_bridge.celery.server import TaskServer
from pymw_bridge.celery.transport import Transport
from pymw_bridge.celery.wakeups import WakeupSender
from pymw_bridge.celery.worker_health import WorkerHealth
from pymw_bridge.interfaces.remote_base import RemoteInterface
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task

__all__ = ["CeleryInterface"]

_RETRY_DELAY = 1.0  # Seconds to wait after a background step fails.
# Seconds without a request from any worker before the master checks which workers are connected.
_NO_WORKER_TIMEOUT = 15.0
_ALL_FAILING = "every connected worker is failing"


class CeleryInterface(RemoteInterface):
    """Sends tasks to workers that were started with `python -m pymw_bridge.celery worker`.

    - `broker`: the broker's URL. The default is CELERY_BROKER_URL.
    - `program`: a one-word program name, which must match the workers' setting.
    - `entries`: the functions installed on the workers, as "module:name". The list must match the
      workers' setting.
    - `image_of`: a function that takes a task for one of the `entries`, and returns the runtime
      image (WebAssembly build of Python) that the task needs. The function raises an exception if
      the task must not go to these workers.
    - `function_image`: a function that returns the runtime image for all other tasks. By default,
      the image comes from the current user's cache.
    - `health`: if given, a task that fails goes to another worker, and the first worker rests. A
      task that is left without a worker to try fails with `WorkunitFailed`.
    - `workers`: ignored.

    Functions that are not in `entries` are sent as source code. Data files are sent too, so the
    machines need to share only the broker. Tasks wait while the broker is unreachable. If a worker
    is lost, its task goes to another worker.
    """

    _tasks: TaskServer

    def __init__(
        self,
        workers: int = 1,
        *,
        broker: str | None = None,
        program: str = "pymw",
        entries: Collection[str] = (),
        image_of: Callable[[Task], Image | None] = lambda task: None,
        function_image: Callable[[], Image] | None = None,
        health: WorkerHealth | None = None,
    ) -> None:
        self._broker = get_broker(broker, program)
        packer = Packer(entries, function_image)
        self._tasks = TaskServer(packer, image_of, health)
        self._transport = Transport(
            self._broker, f"pymw-master-{secrets.token_hex(8)}", self._handle_message
        )
        self._wakes = WakeupSender(self._broker, self._transport.inbox)
        self._no_workers_since = time.monotonic()
        steps = (self._send_stop_messages, self._wake_workers, self._check_for_workers)
        super().__init__(
            "celery", self._tasks, packer, steps, min_delay=_RETRY_DELAY, max_delay=_RETRY_DELAY
        )

    def attach(self, wake: Callable[[], None]) -> None:
        self._transport.open()
        super().attach(wake)

    def stalled(self, task: Task, patience: float) -> str:
        """Return the reason why a task is stuck, or "" if it is not stuck.

        A waiting task is stuck if no worker has been active for `patience` seconds, or if every
        worker is failing. If `health` is set, a running task is stuck after `patience` seconds
        without progress.
        """
        if not self._tasks.is_waiting(task):
            up_since = self._transport.up_since  # No progress arrives while the broker is away.
            has_heard = up_since and time.monotonic() - up_since >= patience
            return self._tasks.give_up_without_progress(task, patience) if has_heard else ""
        idle = time.monotonic() - self._idle_since()
        if idle > _NO_WORKER_TIMEOUT and self._tasks.has_only_failing_workers():
            return _ALL_FAILING
        if idle < patience:
            return ""
        return self.trouble or f"no worker has requested a task for {patience:g} seconds"

    @property
    def trouble(self) -> str:
        error = self._transport.error
        return f"cannot reach the broker {self._broker}: {error}" if error else super().trouble

    def get_status(self) -> dict[str, Any]:
        """Return the broker, the tasks per worker machine, and any error that is blocking tasks."""
        return {"broker": str(self._broker), "hosts": self._tasks.hosts, **super().get_status()}

    def _handle_message(self, message: Message) -> None:
        answer = self._tasks.answer(message)
        if answer is not None:
            reply = Message(
                "answer", self._transport.inbox, message.number, message.attempt, answer
            )
            self._transport.send(message.sender, reply)

    def _idle_since(self) -> float:
        return max(self._no_workers_since, self._tasks.last_request_time, self._transport.up_since)

    # The background thread.

    def _run_once(self) -> float:
        return super()._run_once() if self._transport.up_since else self._idle_delay()

    def _send_stop_messages(self) -> None:
        for inbox, attempt in self._tasks.pop_cancelled():
            self._transport.send(inbox, Message("stop", self._transport.inbox, "", attempt))

    def _wake_workers(self) -> None:
        for inbox in self._tasks.requeue_expired(
            self._transport.up_since, self._transport.last_received
        ):
            self._transport.purge_inbox(inbox)
        self._wakes.replenish(self._tasks.waiting, self._tasks.request_count)

    def _check_for_workers(self) -> None:
        """Raise `_NoWorkers` if tasks are queued but no worker has been active for too long.

        Once raised, the "all workers fail" error is raised again even if the queue is empty,
        because the tasks may only have moved to a fallback interface.
        """
        if super().trouble == _ALL_FAILING and self._tasks.has_only_failing_workers():
            raise _NoWorkers(_ALL_FAILING)
        if not self._tasks.waiting or self._tasks.has_working_hosts():
            self._no_workers_since = time.monotonic()
        elif time.monotonic() - self._idle_since() > _NO_WORKER_TIMEOUT:
            if self._tasks.has_only_failing_workers():
                raise _NoWorkers(_ALL_FAILING)
            others = self._wakes.other_workers()
            advice = f"no worker for the queue {self._broker.queue} is connected to the broker"
            if others:
                advice += (
                    f" (other workers found: {', '.join(others[:5])}); use the same release and"
                    " program name on the master and the workers"
                )
            raise _NoWorkers(advice)

    def _describe_error(self, error: Exception) -> str:
        if isinstance(error, _NoWorkers):
            return str(error)
        self._wakes.disconnect()
        reason = str(error) or "no response"
        return f"broker error: {reason}"  # Exception types differ between brokers.

    def _finish(self) -> None:
        for inbox in self._tasks.workers() if self._transport.up_since else ():
            self._transport.send(inbox, Message("gone", self._transport.inbox))
        self._wakes.disconnect()

    def _disconnect(self) -> None:
        self._transport.close()


class _NoWorkers(Exception):
    """Raised when the broker has no worker connected that can run this program's tasks."""
