"""Wakes on their way to the broker. Nobody waits for them: the sweeper sends again what is lost."""

from __future__ import annotations

import logging
import os
import threading
from collections.abc import Iterable
from functools import cache

from tournament.core.background.celery import app

log = logging.getLogger(__name__)

TASK = "tournament.tasks.run_work"
_AT_HAND = ("filesystem:", "memory:")


def send(kind: str, pk: int) -> None:
    """Have a worker told that a row waits."""
    if app.conf.broker_url.startswith(_AT_HAND):
        _publish([(kind, pk)])
    else:
        _sender(os.getpid()).add(kind, pk)


def _publish(wakes: Iterable[tuple[str, int]]) -> None:
    """On a new line: RabbitMQ answers no message, so an old one may be dead unnoticed."""
    try:
        with app.connection_for_write() as line:
            line.ensure_connection(max_retries=len(line.alt), interval_start=0)  # each address
            producer = app.amqp.Producer(line)
            for kind, pk in wakes:
                app.send_task(
                    TASK, (kind, pk), queue=kind, producer=producer, retry=False, ignore_result=True
                )
    except Exception as error:  # each kind of broker has its own
        reason = str(error) or "no response"
        log.warning("Could not send a task to the message broker; will retry later: %s", reason)


class _Sender:
    """A thread that waits for the broker in the place of all others."""

    def __init__(self) -> None:
        self._waiting: dict[tuple[str, int], None] = {}
        self._news = threading.Condition()
        threading.Thread(target=self._run, name="wakes", daemon=True).start()

    def add(self, kind: str, pk: int) -> None:
        with self._news:
            self._waiting[kind, pk] = None
            self._news.notify()

    def _run(self) -> None:
        while True:
            with self._news:
                self._news.wait_for(lambda: self._waiting)
                wakes, self._waiting = self._waiting, {}
            _publish(wakes)


@cache
def _sender(process: int) -> _Sender:
    """That of this process: a fork has none of its parent's threads."""
    return _Sender()
