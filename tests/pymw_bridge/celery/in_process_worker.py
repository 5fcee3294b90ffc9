"""A real Celery worker that runs in a thread of the test process, with an in-memory broker."""

from __future__ import annotations

import hashlib
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from types import MappingProxyType

from celery.app import app_or_default
from celery.contrib.testing.worker import TestWorkController, setup_app_for_worker

from pymw_bridge import Master, get_interface
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.celery.broker import get_broker
from pymw_bridge.celery.executor import Executor
from pymw_bridge.celery.file_cache import FileCache
from pymw_bridge.codec import ResultDocument
from pymw_bridge.interfaces.celery import CeleryInterface
from pymw_bridge.interpreter.images import Image, ImageStore
from tests.pymw_bridge.boinc import scripted_hosts
from tests.timeouts import LONG_TIMEOUT

MEMORY = "memory://localhost/"


def compute(document: bytes, image: str, *, progress: Callable[[float], None]) -> ResultDocument:
    """Run a workunit document's task directly, in place of the sandboxed interpreter."""
    task = WorkunitDocument.load(document)
    files = {opened: Path(name).absolute() for opened, name in task.files.items()}
    return scripted_hosts.compute(task, files, progress)


def make_interface(folder: Path, broker: str = MEMORY, **options: object) -> CeleryInterface:
    """Return a Celery interface that sends functions with a dummy runtime image, which is never
    run.
    """
    image = folder / "image"
    image.write_bytes(b"no image")
    found = Image(hashlib.sha256(b"no image").hexdigest(), image)
    return CeleryInterface(broker=broker, function_image=lambda: found, **options)


@contextmanager
def lab_machine(
    folder: Path,
    workers: int = 1,
    *,
    program: str = "pymw",
    entries: Mapping[str, str] = MappingProxyType({}),
    compute: str = f"{__name__}:compute",
) -> Iterator[Executor]:
    """Run a Celery worker with `workers` threads, and yield its executor."""
    broker = get_broker(MEMORY, program)
    with ExitStack() as stack:
        pymw = stack.enter_context(Master(get_interface("inline")))
        cache = FileCache(folder / "files", ImageStore(folder / "images"))
        executor = Executor(broker, pymw, cache, entries, compute=compute)
        stack.callback(executor.close)
        app, before = executor.app(), app_or_default()
        stack.callback(before.set_default)  # A worker makes its own app the process-wide default.
        stack.callback(before.set_current)
        app.log.setup = lambda **options: None  # Stop the worker from reconfiguring logging.
        setup_app_for_worker(app, "ERROR", None)
        worker = TestWorkController(
            app=app,
            pool="threads",
            concurrency=workers,
            hostname=f"{broker.queue}@test",
            without_heartbeat=True,
            without_mingle=True,
            without_gossip=True,
        )
        # Avoid Celery's `start_worker`, which stops every worker in the process when it exits.
        thread = threading.Thread(target=worker.start, daemon=True)
        thread.start()
        worker.ensure_started()
        stack.callback(thread.join, LONG_TIMEOUT)
        stack.callback(worker.stop)
        stack.callback(executor.leave)
        executor.open()
        yield executor
