"""Machines of a lab: tasks on Celery workers, through a Redis or RabbitMQ server."""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Collection
from typing import Any

from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.celery.broker import broker_at
from pymw_bridge.celery.messages import Message
from pymw_bridge.celery.server import TaskServer
from pymw_bridge.celery.transport import Transport
from pymw_bridge.celery.wakeups import Wakes
from pymw_bridge.interfaces.remote_base import SendingInterface
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task

__all__ = ["CeleryInterface"]

_REST = 1.0  # seconds after a failure
_LONELY = 15.0  # seconds without a question after which one asks who else is there


class CeleryInterface(SendingInterface):
    """Sends tasks to workers that `python -m pymw_bridge.celery worker` starts on any machine.

    `broker`: its address; None = $CELERY_BROKER_URL. `program` and `entries` must be those of the
    workers: a word, and the "module:name" of what is installed there. All other functions travel
    as for `BoincInterface`, and so do data files: nothing is shared but the broker.
    `image_of` gives the runtime image that an entry needs on its machine, or raises an error for a
    task that is not for them. `function_image` gives the one for functions; None: it is kept for
    this user. `workers` is of no use here.

    While the broker does not answer, tasks wait. What a worker had that is lost, another one gets.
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
    ) -> None:
        self._broker = broker_at(broker, program)
        packer = Packer(entries, function_image)
        self._tasks = TaskServer(packer, image_of)
        self._transport = Transport(self._broker, f"pymw-master-{secrets.token_hex(8)}", self._read)
        self._wakes = Wakes(self._broker, self._transport.inbox)
        self._lonely_since = time.monotonic()
        parts = (self._tell_unwanted, self._call_workers, self._look_for_others)
        super().__init__("celery", self._tasks, packer, parts, least=_REST, most=_REST)

    def attach(self, wake: Callable[[], None]) -> None:
        """Begin to work; see `interfaces.base`."""
        self._transport.open()
        super().attach(wake)

    def stalled(self, task: Task, patience: float) -> str:
        """See `interfaces.base`."""
        if not self._tasks.is_waiting(task) or time.monotonic() - self._idle_since() < patience:
            return ""
        trouble: str = self.get_status()["trouble"]
        return trouble or f"no worker has requested a task for {patience:g} seconds"

    def get_status(self) -> dict[str, Any]:
        """Tasks by the name of the machine that is at them, and what is in the way."""
        status = {"broker": str(self._broker), "hosts": self._tasks.hosts, **super().get_status()}
        trouble = self._transport.trouble
        if trouble:
            status["trouble"] = f"cannot reach the broker {self._broker}: {trouble}"
        return status

    def _read(self, message: Message) -> None:
        answer = self._tasks.answer(message)
        if answer is not None:
            mine = Message("answer", self._transport.inbox, message.number, message.attempt, answer)
            self._transport.send(message.sender, mine)

    def _idle_since(self) -> float:
        return max(self._lonely_since, self._tasks.last_asked, self._transport.up_since)

    # The thread that looks after everything.

    def _turn(self) -> float:
        return super()._turn() if self._transport.up_since else self._idle()

    def _tell_unwanted(self) -> None:
        for inbox, attempt in self._tasks.unwanted():
            self._transport.send(inbox, Message("stop", self._transport.inbox, "", attempt))

    def _call_workers(self) -> None:
        for inbox in self._tasks.take_back(self._transport.up_since, self._transport.heard):
            self._transport.forget(inbox)
        self._wakes.see_to(self._tasks.waiting, self._tasks.asked)

    def _look_for_others(self) -> None:
        """Why does nobody ask for tasks?"""
        if not self._tasks.waiting or self._tasks.hosts:
            self._lonely_since = time.monotonic()
        elif time.monotonic() - self._idle_since() > _LONELY:
            others = self._wakes.others()
            advice = f"no worker for the queue {self._broker.queue} is connected to the broker"
            if others:
                advice += (
                    f" (other workers found: {', '.join(others[:5])}); use the same release and"
                    " program name on the master and the workers"
                )
            raise _Lonely(advice)

    def _explained(self, error: Exception) -> str:
        if isinstance(error, _Lonely):
            return str(error)
        self._wakes.hang_up()
        reason = str(error) or "no response"
        return f"broker error: {reason}"  # each kind of broker has its own errors

    def _finish(self) -> None:
        for inbox in self._tasks.workers() if self._transport.up_since else ():
            self._transport.send(inbox, Message("gone", self._transport.inbox))
        self._wakes.hang_up()

    def _hang_up(self) -> None:
        self._transport.close()


class _Lonely(Exception):
    """Nobody is there who could compute anything."""
