"""Sending of wake-up messages: Celery messages that notify a background worker of a queued task.

Callers never wait for a remote broker. If a message is lost, the next `work_queue.sweep`
sends it again.
"""

from __future__ import annotations

import os
import threading
from collections.abc import Iterable
from functools import cache

from tournament.core.background import broker
from tournament.core.background.celery import app
from tournament.core.failures import outages
from tournament.core.failures.causes import cause_of

_ACTIVITY = "waking the background worker"
TASK = "tournament.tasks.run_work"
_LOCAL_SCHEMES = ("filesystem:", "memory:")
_enabled = True
LONG_TIME_LIMIT = 12 * 3600
"""Seconds after which Celery ends a task of a long-running kind, which must then be stuck."""
_long_running: set[str] = set()


def extend_time_limit(kind: str) -> None:
    """Raise Celery's time limit for tasks of this `kind` to `LONG_TIME_LIMIT`."""
    _long_running.add(kind)


def disable() -> None:
    """Send no more wake-up messages, because this process runs its background tasks itself."""
    global _enabled
    _enabled = False


def send(kind: str, pk: int) -> None:
    """Notify a background worker that the task with primary key `pk` is in the queue `kind`."""
    if not _enabled:
        return
    if app.conf.broker_url.startswith(_LOCAL_SCHEMES):
        _publish([(kind, pk)])
    else:
        _sender(os.getpid()).add(kind, pk)


def _publish(messages: Iterable[tuple[str, int]]) -> None:
    """Send a wake-up message for each (kind, primary key) pair, and log any failure.

    Each call reconnects. RabbitMQ sends no replies, so a dead connection would go unnoticed.
    """
    try:
        with app.connection_for_write() as connection:
            connection.ensure_connection(max_retries=len(connection.alt), interval_start=0)
            producer = app.amqp.Producer(connection)
            for kind, pk in messages:
                limit = LONG_TIME_LIMIT if kind in _long_running else None
                app.send_task(
                    TASK,
                    (kind, pk),
                    queue=kind,
                    producer=producer,
                    retry=False,
                    ignore_result=True,
                    soft_time_limit=limit,
                    time_limit=limit and limit + 60,
                )
    except Exception as error:  # each type of broker raises its own exceptions
        outages.report(_ACTIVITY, cause_of(error) or broker.unreachable(error))
    else:
        outages.clear(_ACTIVITY)


class _Sender:
    """A thread that publishes wake-up messages, so that other threads never block on the broker."""

    def __init__(self) -> None:
        self._waiting: dict[tuple[str, int], None] = {}
        self._condition = threading.Condition()
        threading.Thread(target=self._run, name="wakes", daemon=True).start()

    def add(self, kind: str, pk: int) -> None:
        with self._condition:
            self._waiting[kind, pk] = None
            self._condition.notify()

    def _run(self) -> None:
        while True:
            with self._condition:
                self._condition.wait_for(lambda: self._waiting)
                messages, self._waiting = self._waiting, {}
            _publish(messages)


@cache
def _sender(pid: int) -> _Sender:
    """Return the thread that sends this process's wake-up messages.

    `pid` is only the cache key, because a forked child does not inherit its parent's threads.
    """
    return _Sender()
