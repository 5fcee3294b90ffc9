"""A thread in the background worker that resends abandoned and waiting work to the task queue.

The thread also starts building the sandbox's runtime image with numpy, which submissions that
import numpy may be waiting for.
"""

from __future__ import annotations

import logging
from threading import Event, Thread

from django.db import connections

from tournament.core.background import work_queue
from tournament.core.failures import outages
from tournament.processes.sandbox_images import NumpyBuilder
from tournament.web.stalls.background import record_sweep

log = logging.getLogger(__name__)
INTERVAL = 10.0
"""Seconds between two sweeps."""


def start_sweeper(stop: Event, numpy: NumpyBuilder) -> Thread:
    """Start and return a thread that resends pending tasks to Celery until `stop` is set.

    Its first successful scan resends every task that is ready to run. Later scans resend abandoned
    tasks, but only the oldest few queued tasks of each kind.
    """
    thread = Thread(target=_sweep_until, args=(stop, numpy), name="sweeper", daemon=True)
    thread.start()
    return thread


def _sweep_until(stop: Event, numpy: NumpyBuilder) -> None:
    everything = True
    while True:
        with outages.attempt("starting to build the numpy image"):
            numpy.start_if_requested()
        everything = not _sweep(everything) and everything
        if stop.wait(INTERVAL):
            return


def _sweep(everything: bool) -> bool:
    """Record a heartbeat and call `work_queue.sweep`. Return False if the sweep fails."""
    with outages.attempt("sending the background worker's heartbeat"):
        record_sweep()
    sent = None
    with outages.attempt("looking for pending tasks"):
        sent = work_queue.sweep(everything=everything)
    connections.close_all()
    if sent and not outages.has_any():
        log.info("Sent pending or interrupted tasks to the background workers: %s", sent)
    return sent is not None
