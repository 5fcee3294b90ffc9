"""Shares the status of a long build between processes, through a status file and a lock file."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from enum import StrEnum
from itertools import count
from pathlib import Path
from time import sleep
from typing import IO

from pymw_bridge.atomic_file import PUBLIC, write_atomically
from pymw_bridge.interpreter.file_lock import try_lock
from pymw_bridge.interpreter.progress import Progress

_POLL_INTERVAL = 0.5
_STARTING_TEXT = "about to start"


class Phase(StrEnum):
    MISSING = "missing"
    WANTED = "wanted"
    BUILDING = "building"
    FAILED = "failed"
    READY = "ready"


@dataclass(frozen=True)
class BuildStatus:
    """A build's phase, with `text` giving the current step or the reason for a failure."""

    phase: Phase
    text: str = ""


class SharedBuild:
    """A build that one process runs and that other processes can request and monitor.

    The status and lock files are stored in `folder` and named after `name`. `key` identifies the
    version being built. A status that was recorded for a different key is ignored.
    """

    def __init__(self, folder: Path, name: str, key: str) -> None:
        self._lock = folder / f"{name}.lock"
        self._status_file = folder / f"{name}.json"
        self._key = key

    @contextmanager
    def building(self, progress: Progress | None) -> Iterator[Progress]:
        """Lock the build for the duration of the block, and yield a callback that reports progress.

        If another process is building, wait for it first and pass its progress to `progress`. An
        exception from the block is recorded so that other processes can read the reason.
        """

        def report(text: str) -> None:
            self._write(BuildStatus(Phase.BUILDING, text))
            if progress is not None:
                progress(text)

        with self._exclusive(progress or (lambda text: None)):
            self._write(BuildStatus(Phase.BUILDING, _STARTING_TEXT))
            end = BuildStatus(Phase.MISSING)
            try:
                yield report
            except Exception as error:
                end = BuildStatus(Phase.FAILED, str(error) or type(error).__name__)
                raise
            finally:
                self._write(end)

    @contextmanager
    def _exclusive(self, progress: Progress) -> Iterator[None]:
        with ExitStack() as stack:
            # Without file locks, a second process simply repeats the build.
            with suppress(OSError):
                self._lock.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                self._wait(stack.enter_context(self._lock.open("a")), progress)
            yield

    def _wait(self, file: IO[str], progress: Progress) -> None:
        last_step = None
        for attempt in count():
            if try_lock(file):
                return
            step = self._read().text
            # On the first attempt, the lock may be held by a process that is only reading the
            # status.
            if attempt and step != last_step:
                last_step = step
                progress(f"Waiting for another process to finish the build: {step or 'started'}")
            sleep(_POLL_INTERVAL)

    def request(self) -> None:
        """Mark the build as wanted, so that a process that polls `status` starts it.

        Does nothing if the build is already wanted, is running or has failed. The building process
        may be killed, so callers that keep waiting should repeat the request periodically.
        """
        if self.status().phase == Phase.MISSING:
            self._write(BuildStatus(Phase.WANTED, _STARTING_TEXT))

    def reset(self) -> None:
        """Clear a recorded failure or request, unless the build is running."""
        if not self._is_locked():
            self._write(BuildStatus(Phase.MISSING))

    def status(self) -> BuildStatus:
        """Return the build's status. A build whose process was killed is `Phase.MISSING`."""
        recorded = self._read()
        if self._is_locked():
            return BuildStatus(
                Phase.BUILDING,
                recorded.text if recorded.phase == Phase.BUILDING else _STARTING_TEXT,
            )
        return BuildStatus(Phase.MISSING) if recorded.phase == Phase.BUILDING else recorded

    def _is_locked(self) -> bool:
        with suppress(OSError), self._lock.open() as file:
            return not try_lock(file, shared=True)
        return False

    def _write(self, status: BuildStatus) -> None:
        document = {"key": self._key, "phase": status.phase, "text": status.text}
        with suppress(OSError):  # A full disk makes the build fail with its own error.
            write_atomically(self._status_file, json.dumps(document).encode(), PUBLIC)

    def _read(self) -> BuildStatus:
        try:
            document = json.loads(self._status_file.read_text("utf-8"))
            if document["key"] == self._key:
                return BuildStatus(Phase(document["phase"]), str(document["text"]))
        except OSError, ValueError, KeyError, TypeError:
            pass
        return BuildStatus(Phase.MISSING)
