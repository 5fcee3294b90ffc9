"""What a worker asks a master, again and again until it is answered."""

from __future__ import annotations

import itertools
import threading
import time
from typing import Any

from pymw_bridge.celery.messages import Message
from pymw_bridge.celery.transport import Transport

__all__ = ["PATIENCE", "Leaving", "Questions", "Silence"]

PATIENCE = 60.0
"""Seconds without an answer after which a master counts as gone; the broker must be there."""
_AGAIN = 5.0  # seconds after which a message counts as lost


class Silence(Exception):
    """The master is gone."""


class Leaving(Exception):
    """This worker is about to end."""


class Questions:
    """Asks through a `Transport`, whose messages `answered` must get. Thread-safe."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._numbers = itertools.count(1)
        self._open: dict[str, _Question] = {}
        self._leaving = False
        self._ended: set[str] = set()

    def ask(
        self,
        master: str,
        kind: str,
        attempt: str,
        *,
        patience: float = PATIENCE,
        **content: Any,
    ) -> dict[str, Any]:
        """The content of the answer. Raises `Silence`, or `Leaving` once this worker ends.

        While the broker is away this waits for it.
        """
        message = Message(kind, self._transport.inbox, str(next(self._numbers)), attempt, content)
        question = self._open[message.number] = _Question(master)
        began = time.monotonic()
        try:
            while not question.answered.is_set():
                self.check()
                if master in self._ended:
                    raise Silence
                up_since = self._transport.up_since
                if up_since and self._transport.heard - max(began, up_since) > patience:
                    self._transport.forget(master)
                    raise Silence
                sent = self._transport.send(master, message)
                question.answered.wait(_AGAIN if sent else 1.0)
        finally:
            del self._open[message.number]
        if question.content is None:
            self.check()
            raise Silence
        return question.content

    def answered(self, message: Message) -> None:
        """A message came that may be the answer to a question."""
        question = self._open.get(message.number)
        if question is not None:
            question.content = message.content
            question.answered.set()

    def check(self) -> None:
        """Raise `Leaving` if this worker is about to end."""
        if self._leaving:
            raise Leaving

    def leave(self) -> None:
        """Wait for no more answers."""
        self._leaving = True
        for question in list(self._open.values()):
            question.answered.set()

    def ended(self, master: str) -> None:
        """A master has said that it ends: nobody waits for its answers."""
        self._ended.add(master)
        for question in list(self._open.values()):
            if question.master == master:
                question.answered.set()

    def has_ended(self, master: str) -> bool:
        """Whether a master has said so."""
        return master in self._ended


class _Question:
    def __init__(self, master: str) -> None:
        self.master = master
        self.answered = threading.Event()
        self.content: dict[str, Any] | None = None
