"""The server's processes and the lab machines, as places in which a trial match can run."""

from __future__ import annotations

import secrets
import shutil
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from django.conf import settings

from pymw_bridge import Master, get_interface
from pymw_bridge.child.workdir import ensure_directory
from pymw_bridge.local.temp_directories import new_directory
from tournament.core import lab_workers

from .tasks import MatchTask

MAX_PAUSED = 3
"""The number of matches that may keep their process while they wait for a core, if they fit."""
LAB_PATIENCE = 60.0
"""The seconds without progress after which a lab machine, or the way to it, counts as lost."""
_NICE = 1
"""With 0, a process's session would keep the default priority, and so come before the checks."""


@dataclass(eq=False)
class Attempt:
    """A match sent to a lab machine or to this server. Only the latter has a `pause_file`.

    `seconds` is how long it has had a core, an estimate of its CPU time until the result arrives.
    """

    match: MatchTask
    task: Any
    pause_file: Path | None = None
    is_paused: bool = False
    seconds: float = 0.0
    _progress: float = 0.0
    _seconds_at_progress: float = 0.0

    @property
    def is_in_lab(self) -> bool:
        return self.pause_file is None

    @property
    def is_offer(self) -> bool:
        return self.is_in_lab and lab_workers.is_waiting(self.task)

    @property
    def is_lost(self) -> bool:
        return self.is_in_lab and self.seconds - self._seconds_at_progress > LAB_PATIENCE

    def add_time(self, seconds: float) -> None:
        if not (self.is_paused or self.is_offer):
            self.seconds += seconds
        if self.is_offer or self.task.progress != self._progress:
            self._progress, self._seconds_at_progress = self.task.progress, self.seconds

    def set_paused(self, is_paused: bool) -> None:
        if self.pause_file and is_paused != self.is_paused:
            if is_paused:
                ensure_directory(self.pause_file.parent)
                self.pause_file.touch()
            else:
                self.pause_file.unlink(missing_ok=True)
            self.is_paused = is_paused

    def end(self) -> None:
        self.task.cancel()
        self.set_paused(False)


def server_master(workers: int) -> Master:
    return Master(get_interface("multicore", workers=workers, nice=_NICE), remember=0)


def lab_master() -> Master:
    return Master(lab_workers.interface(), remember=0)


class Computers:
    """Starts matches on this server or on lab machines. Any thread may call `wake` as one ends."""

    def __init__(self, workers: int, wake: Callable[[], None]) -> None:
        self._workers, self._wake = workers, wake
        self._server: Master | None = None
        self._lab: Master | None = None
        self._folder = new_directory()

    @property
    def has_lab(self) -> bool:
        return bool(settings.PYMW_INTERFACE == lab_workers.LAB_INTERFACE)

    def start(self, match: MatchTask, *, in_lab: bool) -> Attempt:
        if in_lab:
            self._lab = self._lab or lab_master()
            attempt = Attempt(match, match.submit_to_lab(self._lab))
        else:
            self._server = self._server or server_master(self._workers + MAX_PAUSED)
            pause_file = self._folder / secrets.token_hex(8)
            attempt = Attempt(match, match.submit_to_server(self._server, pause_file), pause_file)
        attempt.task.add_done_callback(lambda _: self._wake())
        return attempt

    def close(self) -> None:
        for master in filter(None, (self._server, self._lab)):
            master.leave()
        self._server = self._lab = None
        shutil.rmtree(self._folder, ignore_errors=True)
