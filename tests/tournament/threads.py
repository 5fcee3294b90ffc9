"""Helpers for tests in which several users, or a user and the master, act concurrently."""

from __future__ import annotations

import threading
from collections.abc import Callable

from django.db import connections

BLOCKED_AFTER = 1.0
"""Seconds after which a thread is assumed to be blocked on a lock."""


def run_concurrently(*functions: Callable[[], object]) -> None:
    """Run each function in its own thread, wait for all threads, and re-raise the first error."""
    errors: list[Exception] = []

    def run(work: Callable[[], object]) -> None:
        try:
            work()
        except Exception as error:
            errors.append(error)
        finally:
            connections.close_all()

    threads = [threading.Thread(target=run, args=(work,)) for work in functions]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if errors:
        raise errors[0]
