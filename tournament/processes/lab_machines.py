"""Playing matches on lab machines, which are remote computers that run a Celery worker.

This module has both sides: the PyMW interface through which the site sends jobs, and the worker
that a lab machine runs. A lab machine needs access only to the message broker, which delivers the
jobs, the teams' code and the sandbox's runtime images.
"""

from __future__ import annotations

from django.conf import settings

from pymw_bridge.interfaces.fallback import FallbackInterface
from pymw_bridge.interfaces.multicore import MulticoreInterface
from tournament.core import lab_workers


def lab_interface(*, workers: int, nice: int) -> FallbackInterface:
    """Return a PyMW interface that sends jobs to lab machines and falls back to this server.

    A job that no lab machine takes within `VOLUNTEER_PATIENCE` seconds runs in one of `workers`
    local processes. Raises `InterfaceException` if only this machine can reach the broker.
    """
    server = MulticoreInterface(workers, nice=nice)
    return FallbackInterface(
        lab_workers.interface(), server, patience=float(settings.VOLUNTEER_PATIENCE)
    )


def run_lab_worker(*, processes: int) -> None:
    """Play the matches that any site sends through the message broker, until SIGTERM arrives.

    Raises `InterfaceException` if the broker cannot be used.
    """
    from pymw_bridge.celery.broker import get_broker
    from pymw_bridge.celery.worker import run_worker

    broker = get_broker(settings.CELERY_BROKER_URL, lab_workers.PROGRAM_ID)
    run_worker(
        broker, processes=processes, images=settings.IMAGES, entries=lab_workers.ENTRY_POINTS
    )
