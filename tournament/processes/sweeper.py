"""The sweeper: a thread of the worker that re-sends what expired or was never woken.

It also sees to numpy, for which uploads may wait.
"""

from __future__ import annotations

import logging
from threading import Event, Thread

from django.db import connections

from tournament.core.background import work
from tournament.processes.sandbox import NumpyForOthers
from tournament.web.stalls.background import record_sweep

log = logging.getLogger(__name__)
INTERVAL = 10.0
"""Seconds between two sweeps."""


def start_sweeper(stop: Event, numpy: NumpyForOthers) -> Thread:
    """Sweep everything now, then what is due every INTERVAL seconds, until `stop` is set."""
    thread = Thread(target=_sweep_until, args=(stop, numpy), name="sweeper", daemon=True)
    thread.start()
    return thread


def _sweep_until(stop: Event, numpy: NumpyForOthers) -> None:
    everything = True
    while True:
        try:
            numpy.look()
        except Exception:
            log.exception("Could not start building the numpy image; retrying in %.0f s", INTERVAL)
        everything = not _sweep(everything) and everything
        if stop.wait(INTERVAL):
            return


def _sweep(everything: bool) -> bool:
    """One sweep; False if the database could not be reached, so that the next one tries again."""
    try:
        sent = work.sweep(everything=everything)
        record_sweep()
    except Exception:
        log.exception("Could not scan for pending tasks; retrying in %.0f s", INTERVAL)
        return False
    finally:
        connections.close_all()
    if sent:
        log.info("Sent pending or interrupted tasks to the background workers: %s", sent)
    return True
