"""Playing matches on lab machines, which are remote computers that run a Celery worker.

This module has both sides: the PyMW interface through which the site sends jobs, and the worker
that a lab machine runs. A lab machine needs access only to the message broker, which delivers the
jobs, the teams' code and the sandbox's runtime images.
"""

from __future__ import annotations

from django.conf import settings

from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.interface import BackendUnavailable
from pymw_bridge.interfaces.fallback import FallbackInterface
from pymw_bridge.interfaces.multicore import MulticoreInterface
from pymw_bridge.interpreter.images import ImageStore
from tournament.core import lab_workers
from tournament.core.failures import folders


def lab_interface(*, workers: int, nice: int) -> FallbackInterface:
    """Return a PyMW interface that sends jobs to lab machines and falls back to this server.

    A job that no lab machine takes within `VOLUNTEER_PATIENCE` seconds runs in one of `workers`
    local processes. Raises `InterfaceException` if only this machine can reach the broker.
    """
    server = MulticoreInterface(workers, nice=nice)
    return FallbackInterface(
        lab_workers.interface(), server, patience=float(settings.VOLUNTEER_PATIENCE)
    )


def why_unable_to_play() -> str:
    try:
        require_backend(METERED_BACKEND)
    except BackendUnavailable as error:
        return str(error)
    has_images = bool(ImageStore(settings.IMAGES).all())  # They may be shared and read-only.
    cause = folders.temporary_folder_failure() or (
        None if has_images else folders.write_failure(settings.IMAGES, "IMAGES_DIR")
    )
    return cause.sentence if cause else ""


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
