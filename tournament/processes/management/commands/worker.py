"""`manage.py worker`: run background work such as submission checks and GIF rendering.

With `--play`, the command instead plays matches as a lab machine for another site.
"""

from __future__ import annotations

import warnings
from argparse import ArgumentParser
from threading import Event
from typing import Any

from celery.platforms import SecurityWarning
from celery.signals import worker_ready, worker_shutting_down
from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from pymw_bridge import InterfaceException
from pymw_bridge.celery import reconnection_log
from tournament import celery_app
from tournament.core import memory
from tournament.core.background import work_queue
from tournament.processes import pool_watchdog, subprocesses
from tournament.processes.backup import guard
from tournament.processes.sandbox_images import NumpyBuilder, prepare_image
from tournament.processes.work_sweeper import start_sweeper


class Command(BaseCommand):
    help = (
        "Run a background worker, which checks submissions, renders GIFs and sends email. "
        "You can run several workers, on one or more machines."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument(
            "--processes",
            type=int,
            help="number of tasks to run in parallel (default: $WORKER_PROCESSES or 2; with "
            "--play, one per CPU core as far as the memory allows)",
        )
        parser.add_argument(
            "--play",
            action="store_true",
            help="run as a lab machine that plays matches for a site with "
            "PYMW_INTERFACE=celery; the only setting required is CELERY_BROKER_URL",
        )

    def execute(self, *args: Any, **options: Any) -> str | None:
        """Skip Django's system checks with `--play`, because a lab machine has no site to check."""
        options["skip_checks"] = options["skip_checks"] or options["play"]
        return super().execute(*args, **options)

    def handle(self, *args: Any, processes: int | None, play: bool, **options: Any) -> None:
        warnings.filterwarnings("ignore", category=SecurityWarning)  # See check tournament.W004.
        if play:
            _play(memory.lab_processes() if processes is None else max(1, processes))
        else:
            self._work(settings.WORKER_PROCESSES if processes is None else processes)

    def _work(self, processes: int) -> None:
        prepare_image(self.stdout.write)
        stop, numpy = Event(), NumpyBuilder()
        pools: list[Any] = []

        def on_ready(sender: Any, **kwargs: Any) -> None:
            pools.append(sender.pool)
            pool_watchdog.watch(sender.pool)
            start_sweeper(stop, numpy)

        def on_shutdown(**kwargs: Any) -> None:
            for pool in pools:
                pool_watchdog.unwatch(pool)
            stop.set()

        reconnection_log.shorten()
        worker_ready.connect(on_ready)
        worker_shutting_down.connect(on_shutdown)
        subprocesses.kill_forks_on_exit()
        with guard.service():
            celery_app.worker_main(worker_arguments(processes))


def _play(processes: int) -> None:
    from tournament.processes.lab_machines import run_lab_worker, why_unable_to_play

    if reason := why_unable_to_play():
        raise CommandError(f"This machine cannot play matches. {reason}", returncode=2)
    try:
        run_lab_worker(processes=processes)
    except InterfaceException as error:
        raise CommandError(f"CELERY_BROKER_URL: {error}.", returncode=2) from error


def worker_arguments(processes: int) -> list[str]:
    """Return the command-line arguments for the Celery worker.

    Each kind of work has its own queue, so that GIFs never delay submission checks.
    """
    queues = ",".join(kind.name for kind in work_queue.kinds()) or "none"
    return [
        *("--quiet", "worker", "--pool", "prefork", "--concurrency", str(max(1, processes))),
        *("--queues", queues, "--loglevel", "INFO", "--hostname", "worker@%h"),
        *("--without-gossip", "--without-mingle", "--without-heartbeat"),
    ]
