"""Runs a Celery worker together with the pool of local processes that execute its tasks."""

from __future__ import annotations

import logging
import os
import shutil
import socket
import warnings
from collections.abc import Mapping
from pathlib import Path

from celery.platforms import SecurityWarning
from celery.signals import worker_ready, worker_shutting_down

from pymw_bridge.celery import reconnection_log
from pymw_bridge.celery.broker import Broker
from pymw_bridge.celery.executor import COMPUTE, Executor
from pymw_bridge.celery.file_cache import FileCache
from pymw_bridge.interfaces.multicore import MulticoreInterface
from pymw_bridge.interpreter.images import ImageStore
from pymw_bridge.local.temp_directories import new_directory
from pymw_bridge.master import Master

__all__ = ["run_worker"]

_log = logging.getLogger(__name__)

NICE = 10


def run_worker(
    broker: Broker,
    *,
    processes: int,
    images: Path,
    entries: Mapping[str, str],
    nice: int = NICE,
    compute: str = COMPUTE,
) -> None:
    """Run tasks until SIGTERM or Ctrl-C. Unfinished tasks are then reassigned to other workers.

    `images` is the folder for runtime images, which are kept after the worker exits. Data files are
    deleted on exit. See `Executor` for `entries`.
    """
    folder = new_directory()
    pymw = Master(MulticoreInterface(processes, nice=nice), remember=0)
    executor = Executor(
        broker, pymw, FileCache(folder, ImageStore(images.absolute())), entries, compute=compute
    )

    def ready(**_: object) -> None:
        _log.info(
            "worker ready (queue: %s, processes: %s, broker: %s)", broker.queue, processes, broker
        )

    def leave(**_: object) -> None:
        executor.leave()

    # These environment variables take precedence over the Celery application's broker URL.
    os.environ["CELERY_BROKER_URL"] = broker.url
    for name in ("CELERY_BROKER_READ_URL", "CELERY_BROKER_WRITE_URL"):
        os.environ.pop(name, None)
    # The warning is about pickle, and this worker accepts only JSON.
    warnings.filterwarnings("ignore", category=SecurityWarning)
    reconnection_log.shorten()
    worker_ready.connect(ready)
    worker_shutting_down.connect(leave)
    executor.open()
    try:
        executor.app().worker_main(_arguments(broker, processes))
    finally:
        executor.leave()
        pymw.leave()
        executor.close()
        shutil.rmtree(folder, ignore_errors=True)


def _arguments(broker: Broker, processes: int) -> list[str]:
    name = f"{broker.queue}@{socket.gethostname()}-{os.getpid()}"
    return [
        *("--quiet", "worker", "--pool", "threads", "--concurrency", str(processes)),
        *("--queues", broker.queue, "--hostname", name, "--loglevel", "INFO"),
        *("--without-gossip", "--without-mingle", "--without-heartbeat"),
    ]
