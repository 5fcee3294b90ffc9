"""A thread that starts tournaments and pairs rounds, which is too slow for the dispatcher."""

from __future__ import annotations

from threading import Thread

from django.db import connections

from tournament.core.failures.duty import Duty
from tournament.pipeline.planning.job_creation import add_due_jobs, tournaments_needing_jobs
from tournament.pipeline.planning.start import ready_to_start, start_ready_tournaments

SHUTDOWN_TIMEOUT = 10.0
"""Seconds that a stopping master waits for the thread. An interrupted transaction is
rolled back.
"""


class Starter:
    """Starts tournaments and pairs rounds in a thread that exists only while there is work.

    Call `poll()` in every iteration of the dispatcher's loop.
    """

    def __init__(self) -> None:
        self._thread: Thread | None = None
        self._duties = (
            Duty("starting tournaments", start_ready_tournaments),
            Duty("creating pairings", add_due_jobs),
        )

    def poll(self) -> None:
        """Start a thread for any due starts and pairings, unless one is running. Does not block."""
        if self._thread is not None and self._thread.is_alive():
            return
        self._thread = None
        if ready_to_start() or tournaments_needing_jobs().exists():
            self._thread = Thread(target=self._start_and_pair, name="beginner", daemon=True)
            self._thread.start()

    def join(self) -> None:
        if self._thread is not None:
            self._thread.join(SHUTDOWN_TIMEOUT)

    def _start_and_pair(self) -> None:
        try:
            for duty in self._duties:
                duty.run()
        finally:
            connections.close_all()
