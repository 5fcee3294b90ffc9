"""Offloading of matches, submission checks and GIF rendering to a university's computer lab.

The lab's machines run PyMW workers that connect to the site's Celery broker.
"""

from __future__ import annotations

import logging
import os
import time
from collections.abc import Callable, Sequence
from functools import cache
from typing import Any

from django.conf import settings

from pacman_engine import ENGINE_VERSION
from pacman_engine.rules import RULES_VERSION
from pacman_engine.runtime.pinned import image_for
from pacman_engine.runtime.versions import METERED_BACKEND
from pymw_bridge import Master, TaskError, WorkunitFailed
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.task import Task
from tournament.core.failures.blame import lab_machines

LAB_INTERFACE = "celery"
"""Name of the PyMW interface that sends jobs to lab machines."""
PROGRAM_ID = f"pacman-{ENGINE_VERSION}.{RULES_VERSION}"
"""Version identifier that a lab worker must share with this site to play identical matches."""
PLAY = "pacman_engine.job:play_job"
CHECK = "pacman_engine.errands:check"
DRAW = "pacman_engine.errands:draw"
TRIAL = "pacman_engine.errands:trial"
ENTRY_POINTS = {PLAY: "pacman_engine.errands:play", CHECK: CHECK, DRAW: DRAW, TRIAL: TRIAL}
"""Maps each task name that lab machines accept to the function that they call for it."""

log = logging.getLogger(__name__)

_ACCEPT_TIMEOUT = 3.0  # seconds for a lab machine to accept a task; a user may be waiting
_POLL_INTERVAL = 0.5
_HEARTBEAT_INTERVAL = 30.0
_STEP_TIMEOUT = 180.0  # seconds without progress; a check reports only whole steps


class LabUnavailable(Exception):
    """No machine in the computer lab can run the task now, so the caller should run it locally."""


def interface() -> Any:
    """Return the PyMW interface that sends tasks to lab machines.

    Raises InterfaceException if the site's broker cannot be reached from other machines.
    """
    from pymw_bridge.interfaces.celery import CeleryInterface

    return CeleryInterface(
        broker=settings.CELERY_BROKER_URL,
        program=PROGRAM_ID,
        entries=ENTRY_POINTS,
        image_of=_image_of,
        health=lab_machines,
    )


def run_in_lab(
    entry: str,
    *arguments: Any,
    files: Sequence[tuple[str, str]] = (),
    watch: Callable[[float], None] = lambda share: None,
) -> Any:
    """Run a task on a machine in the computer lab, and return its result.

    - `entry` is the task name, a key of `ENTRY_POINTS`.
    - `files` lists the files to send with the task, as (local path, remote name) pairs.
    - `watch` is called with the task's progress (0 to 1) at least every 30 seconds. If `watch`
      raises, the remote task is cancelled.

    Raises LabUnavailable if no lab is configured, no machine accepts the task promptly, or the task
    fails or stands still.
    """
    if settings.PYMW_INTERFACE != LAB_INTERFACE:
        raise LabUnavailable
    task = _master(os.getpid()).submit_task(entry, arguments, data_files=files)
    try:
        _wait_for(task, watch)
        result = task.result()
    except TaskError as error:
        log.info("A task will run on the server, because %s", error.message)
        raise LabUnavailable from error
    finally:
        task.cancel()
    lab_machines.accept(task)
    return result


def is_waiting(task: Task) -> bool:
    """Return True if the task is unfinished and no lab machine is running it at the moment."""
    return not task.done() and task.workers.current is None


def _wait_for(task: Task, watch: Callable[[float], None]) -> None:
    last_progress = 0.0
    reported_at = progressed_at = taken_at = time.monotonic()
    while not task.done():
        now = time.monotonic()
        taken_at = taken_at if is_waiting(task) else now
        progressed_at = progressed_at if task.progress == last_progress else now
        if now - taken_at > _ACCEPT_TIMEOUT or now - progressed_at > _STEP_TIMEOUT:
            raise LabUnavailable
        if task.progress != last_progress or time.monotonic() > reported_at + _HEARTBEAT_INTERVAL:
            last_progress, reported_at = task.progress, time.monotonic()
            watch(last_progress)
        try:
            task.exception(_POLL_INTERVAL)
        except TimeoutError:
            continue


@cache
def _master(pid: int) -> Master:
    """Return the PyMW master that sends this process's tasks to the computer lab.

    `pid` is only the cache key, so that a forked child creates a new master.
    """
    return Master(interface(), remember=0)


def _image_of(task: Task) -> Image | None:
    """Return the runtime image that a lab machine needs for `task`, or None if it runs no agents.

    Raises WorkunitFailed for matches outside the WebAssembly sandbox, which only the server runs.
    """
    if task.executable == PLAY:
        spec = task.input_data[0]
        if spec["backend"] != METERED_BACKEND:
            raise task.failure(
                f"jobs that use the {spec['backend']} backend can only run on the server",
                WorkunitFailed,
            )
        return image_for(spec["backend"], spec["engine_version"], spec["runtime"])
    if task.executable in (CHECK, TRIAL):
        return ImageStore(settings.IMAGES).get(task.input_data[1])
    return None
