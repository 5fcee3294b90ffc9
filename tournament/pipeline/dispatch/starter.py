"""Begins tournaments and their later rounds beside the dispatcher: pairing takes a while."""

from __future__ import annotations

from threading import Thread

from django.db import connections

from tournament.pipeline.planning.jobs import add_due_jobs, out_of_jobs
from tournament.pipeline.planning.start import begin_decided, decided

PATIENCE = 10.0
"""Seconds for a beginning to come to its end when the master stops; what is cut short is undone."""


class Beginner:
    """`look()` in every round; a thread of its own lives only while something begins."""

    def __init__(self) -> None:
        self._thread: Thread | None = None

    def look(self) -> None:
        """Begins what waited for checks and need not any more; returns at once."""
        if self._thread is not None and self._thread.is_alive():
            return
        self._thread = None
        if decided() or out_of_jobs().exists():
            self._thread = Thread(target=_begin, name="beginner", daemon=True)
            self._thread.start()

    def end(self) -> None:
        if self._thread is not None:
            self._thread.join(PATIENCE)


def _begin() -> None:
    try:
        begin_decided()
        add_due_jobs()
    finally:
        connections.close_all()
