"""Running queued background tasks, such as checks and GIFs, in a pool of forked processes."""

from __future__ import annotations

import logging
import multiprocessing
import signal
from collections.abc import Callable, Generator, Sequence
from concurrent.futures import ProcessPoolExecutor, as_completed
from concurrent.futures.process import BrokenProcessPool
from contextlib import closing
from typing import Any, TypeVar

from django.db import connections
from django.db.models import QuerySet

from pymw_bridge.interpreter.pool_worker import follow_parent
from tournament.core.background import work
from tournament.core.failures.causes import cause_of
from tournament.core.process_pools import kill_pool
from tournament.processes.run.errors import DISK_FULL, RunError, is_disk_full
from tournament.processes.terminal import count_progress, progress_bar

log = logging.getLogger(__name__)

W = TypeVar("W", bound=work.Work)
Runner = Callable[[Any], None]
PROCESS_DIED = "The process was killed, perhaps because the computer ran out of memory."


def run_tasks(
    rows: QuerySet[W], runner: Callable[[W], None], *, label: str, workers: int
) -> dict[int, str]:
    """Run the unfinished tasks among `rows`, and show a progress bar named `label`.

    Return the error message of each task that failed, by primary key. Repeating the command retries
    those tasks. Raises RunError after an error that would hit every task, such as a full disk.
    """
    keys = list(rows.exclude(state=work.WorkState.DONE).order_by("pk").values_list("pk", flat=True))
    if not keys:
        return {}
    bar = progress_bar(label)
    errors: dict[int, str] = {}
    try:
        bar(*count_progress(0, len(keys)))
        with closing(_outcomes(rows.model, keys, runner, workers)) as outcomes:
            for done, (key, error) in enumerate(outcomes, 1):
                errors |= {key: error} if error else {}
                bar(*count_progress(done, len(keys)))
    finally:
        bar.done()
    return errors


def _outcomes(
    model: type[work.Work], keys: Sequence[int], runner: Runner, workers: int
) -> Generator[tuple[int, str]]:
    unfinished = dict.fromkeys(keys)
    connections.close_all()  # An SQLite connection must not be used across a fork.
    pool = ProcessPoolExecutor(
        min(workers, len(keys)), multiprocessing.get_context("fork"), _init_process
    )
    try:
        futures = {pool.submit(_run_task, model, key, runner): key for key in keys}
        for future in as_completed(futures):
            yield futures[future], future.result()
            del unfinished[futures[future]]
    except BrokenProcessPool:
        pass
    finally:
        kill_pool(pool)
    if len(keys) == 1:
        yield from ((key, PROCESS_DIED) for key in unfinished)
    else:  # A process died. Run the rest one by one, so that one task cannot fail the others.
        for key in unfinished:
            yield from _outcomes(model, [key], runner, 1)


def _init_process() -> None:
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    follow_parent()


def _run_task(model: type[work.Work], key: int, runner: Runner) -> str:
    """Run one task, and return its error message or an empty string."""
    row = model._default_manager.get(pk=key)
    if row.state == work.WorkState.RUNNING:
        work.postpone(row)  # The private folder is locked, so the task's process has ended.
    try:
        if claimed := work.claim(model, key):
            runner(claimed)
    except Exception as error:
        log.exception("%s failed", row)
        if cause := cause_of(error):
            # The chain of exceptions does not reach the parent process.
            raise RunError(DISK_FULL if is_disk_full(error) else cause.sentence) from error
        return f"{type(error).__name__}: {error}"
    return ""
