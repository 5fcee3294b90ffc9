"""The machines of a lab, which play for this site and lend a hand with its background work."""

from __future__ import annotations

import logging
import os
import time
from collections.abc import Callable, Sequence
from functools import cache
from typing import Any

from django.conf import settings

from pacman_engine import ENGINE_VERSION
from pacman_engine.fuel import METERED_BACKEND
from pacman_engine.pinned_runtime import image_for
from pacman_engine.rules import RULES_VERSION
from pymw_bridge import Master, TaskError, TaskState, WorkunitFailed
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.task import Task

LAB = "celery"
"""The interface of PyMW that hands jobs to them."""
PROGRAM = f"pacman-{ENGINE_VERSION}.{RULES_VERSION}"
"""What a worker must have in common with this site: then both play the same matches."""
PLAY = "pacman_engine.job:play_job"
CHECK = "pacman_engine.errands:check"
DRAW = "pacman_engine.errands:draw"
ENTRIES = {PLAY: "pacman_engine.errands:play", CHECK: CHECK, DRAW: DRAW}
"""What may be asked of them, and what they call then."""

log = logging.getLogger(__name__)

_PATIENCE = 3.0  # seconds for a machine to take a piece of work; a person may wait for it
_LOOK = 0.5
_SIGN_OF_LIFE = 30.0


class NobodyFree(Exception):
    """The lab does not do it now: do it here."""


def interface() -> Any:
    """The interface to the lab; raises InterfaceException if no other machine can reach the
    site's broker."""
    from pymw_bridge.interfaces.celery import CeleryInterface

    return CeleryInterface(
        broker=settings.CELERY_BROKER_URL, program=PROGRAM, entries=ENTRIES, image_of=_image_of
    )


def lend_a_hand(
    entry: str,
    *arguments: Any,
    files: Sequence[tuple[str, str]] = (),
    watch: Callable[[float], None] = lambda share: None,
) -> Any:
    """What a function of the engine returns on a machine of the lab.

    `watch` is told the share that is done, at least every 30 s; what it raises ends the work
    there. Raises NobodyFree where there is no lab, no machine takes the work at once, or it failed
    there.
    """
    if settings.PYMW_INTERFACE != LAB:
        raise NobodyFree
    task = _master(os.getpid()).submit_task(entry, arguments, data_files=files)
    try:
        _follow(task, watch)
        return task.result()
    except TaskError as error:
        log.warning(
            "A task failed on a lab machine and will run locally instead: %s", error.message
        )
        raise NobodyFree from error
    finally:
        task.cancel()


def _follow(task: Task, watch: Callable[[float], None]) -> None:
    until, shown, told = time.monotonic() + _PATIENCE, 0.0, time.monotonic()
    while not task.done():
        if task.state is not TaskState.RUNNING and time.monotonic() > until:
            raise NobodyFree
        if task.progress != shown or time.monotonic() > told + _SIGN_OF_LIFE:
            shown, told = task.progress, time.monotonic()
            watch(shown)
        try:
            task.exception(_LOOK)
        except TimeoutError:
            continue


@cache
def _master(process: int) -> Master:
    """The master of this process: a fork needs its own."""
    return Master(interface(), remember=0)


def _image_of(task: Task) -> Image | None:
    """What must be on the machine before it begins; WorkunitFailed for what is not for the lab."""
    if task.executable == PLAY:
        spec = task.input_data[0]
        if spec["backend"] != METERED_BACKEND:
            raise task.failure(
                f"jobs that use the {spec['backend']} backend can only run on the server",
                WorkunitFailed,
            )
        return image_for(spec["backend"], spec["engine_version"], spec["runtime"])
    if task.executable == CHECK:
        return ImageStore(settings.IMAGES).get(task.input_data[1])
    return None
