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

from pymw_bridge.atomic_file import PUBLIC, write_whole
from pymw_bridge.interpreter.build import Progress

_LOOK_EVERY = 0.5
_SOON = "about to start"


class Phase(StrEnum):
    """The state of a build."""

    MISSING = "missing"
    WANTED = "wanted"
    BUILDING = "building"
    FAILED = "failed"
    READY = "ready"


@dataclass(frozen=True)
class Standing:
    """A build's phase, with `text` giving the current step or the reason for a failure."""

    phase: Phase
    text: str = ""


class Announced:
    """A build that one process runs and that other processes can request and monitor.

    The status and lock files are stored in `folder` and named after `name`. `key` identifies the
    version being built. A status that was recorded for a different key is ignored.
    """

    def __init__(self, folder: Path, name: str, key: str) -> None:
        self._lock = folder / f"{name}.lock"
        self._said = folder / f"{name}.json"
        self._key = key

    @contextmanager
    def working(self, progress: Progress | None) -> Iterator[Progress]:
        """Lock the build for the duration of the block, and yield a callback that reports progress.

        If another process is building, wait for it first and pass its progress to `progress`. An
        exception from the block is recorded so that other processes can read the reason.
        """

        def report(text: str) -> None:
            self._say(Standing(Phase.BUILDING, text))
            if progress is not None:
                progress(text)

        with self._alone(progress or (lambda text: None)):
            self._say(Standing(Phase.BUILDING, _SOON))
            end = Standing(Phase.MISSING)
            try:
                yield report
            except Exception as error:
                end = Standing(Phase.FAILED, str(error) or type(error).__name__)
                raise
            finally:
                self._say(end)

    @contextmanager
    def _alone(self, progress: Progress) -> Iterator[None]:
        with ExitStack() as stack:
            # Without file locks, a second process simply repeats the build.
            with suppress(ImportError, OSError):
                self._lock.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                self._wait(stack.enter_context(self._lock.open("w")), progress)
            yield

    def _wait(self, file: IO[str], progress: Progress) -> None:
        import fcntl

        last_step = None
        for attempt in count():
            try:
                return fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                step = self._read().text
            # On the first attempt, the lock may be held by a process that is only reading the
            # status.
            if attempt and step != last_step:
                last_step = step
                progress(f"Waiting for another process to finish the build: {step or 'started'}")
            sleep(_LOOK_EVERY)

    def want(self) -> None:
        """Mark the build as wanted, so that a process that polls `status` starts it.

        Does nothing if the build is already wanted, is running or has failed. The building process
        may be killed, so callers that keep waiting should repeat the request periodically.
        """
        if self.standing().phase == Phase.MISSING:
            self._say(Standing(Phase.WANTED, _SOON))

    def forget(self) -> None:
        """Clear a recorded request or failure. Does nothing while the build is running."""
        if not self._is_locked():
            self._say(Standing(Phase.MISSING))

    def standing(self) -> Standing:
        """Return the current status. A build whose process was killed counts as missing."""
        recorded = self._read()
        if self._is_locked():
            return Standing(
                Phase.BUILDING, recorded.text if recorded.phase == Phase.BUILDING else _SOON
            )
        return Standing(Phase.MISSING) if recorded.phase == Phase.BUILDING else recorded

    def _is_locked(self) -> bool:
        try:
            import fcntl

            with self._lock.open() as file:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
        except (ImportError, OSError):
            pass
        return False

    def _say(self, status: Standing) -> None:
        document = {"key": self._key, "phase": status.phase, "text": status.text}
        with suppress(OSError):  # A full disk makes the build fail with its own error.
            write_whole(self._said, json.dumps(document).encode(), PUBLIC)

    def _read(self) -> Standing:
        try:
            document = json.loads(self._said.read_text("utf-8"))
            if document["key"] == self._key:
                return Standing(Phase(document["phase"]), str(document["text"]))
        except (OSError, ValueError, KeyError, TypeError):
            pass
        return Standing(Phase.MISSING)
