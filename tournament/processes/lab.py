"""Machines of a lab play for this site: what the master gives them, and the worker that they run.

They need the broker and nothing else of the site: jobs, archives and images come through it.
"""

from __future__ import annotations

from django.conf import settings

from pymw_bridge.interfaces.fallback import FallbackInterface
from pymw_bridge.interfaces.multicore import MulticoreInterface
from tournament.core import lab


def lab_interface(*, workers: int, nice: int) -> FallbackInterface:
    """The lab, and `workers` processes here for what nobody there takes for VOLUNTEER_PATIENCE
    seconds.

    Raises InterfaceException if no machine but this one can reach the site's broker.
    """
    server = MulticoreInterface(workers, nice=nice)
    return FallbackInterface(lab.interface(), server, patience=float(settings.VOLUNTEER_PATIENCE))


def run_lab_worker(*, processes: int) -> None:
    """Play for any master at the broker until SIGTERM; raises InterfaceException."""
    from pymw_bridge.celery.broker import broker_at
    from pymw_bridge.celery.worker import run_worker

    broker = broker_at(settings.CELERY_BROKER_URL, lab.PROGRAM)
    run_worker(broker, processes=processes, images=settings.IMAGES, entries=lab.ENTRIES)
