"""Long work that one process does for others, who can ask for it and see how it gets on."""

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
    """How far the work is."""

    MISSING = "missing"
    WANTED = "wanted"
    BUILDING = "building"
    FAILED = "failed"
    READY = "ready"


@dataclass(frozen=True)
class Standing:
    """`text` is the step that it is at, or the sentence that says why it failed."""

    phase: Phase
    text: str = ""


class Announced:
    """Work on something called ``name``, whose files lie in ``folder``.

    What is said of it counts only for the same ``key``: another one is other work.
    """

    def __init__(self, folder: Path, name: str, key: str) -> None:
        self._lock = folder / f"{name}.lock"
        self._said = folder / f"{name}.json"
        self._key = key

    @contextmanager
    def working(self, progress: Progress | None) -> Iterator[Progress]:
        """Do it in the block, which gets a function for what there is to say.

        Another process that does it is waited for, and ``progress`` told how that one gets on. What
        goes wrong is kept for others to read.
        """

        def tell(text: str) -> None:
            self._say(Standing(Phase.BUILDING, text))
            if progress is not None:
                progress(text)

        with self._alone(progress or (lambda text: None)):
            self._say(Standing(Phase.BUILDING, _SOON))
            end = Standing(Phase.MISSING)
            try:
                yield tell
            except Exception as error:
                end = Standing(Phase.FAILED, str(error) or type(error).__name__)
                raise
            finally:
                self._say(end)

    @contextmanager
    def _alone(self, progress: Progress) -> Iterator[None]:
        with ExitStack() as stack:
            with suppress(ImportError, OSError):  # without locks, who comes second does it again
                self._lock.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                self._wait(stack.enter_context(self._lock.open("w")), progress)
            yield

    def _wait(self, file: IO[str], progress: Progress) -> None:
        import fcntl

        said = None
        for attempt in count():
            try:
                return fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                step = self._read().text
            if attempt and step != said:  # the first time it may be somebody who only looks
                said = step
                progress(f"Waiting for another process to finish the build: {step or 'started'}")
            sleep(_LOOK_EVERY)

    def want(self) -> None:
        """Have whoever looks at `standing` begin it, unless that was done or has failed.

        It may be killed: who goes on waiting asks again from time to time.
        """
        if self.standing().phase == Phase.MISSING:
            self._say(Standing(Phase.WANTED, _SOON))

    def forget(self) -> None:
        """Forget that somebody wanted it, and why it failed; nothing happens while it is done."""
        if not self._is_locked():
            self._say(Standing(Phase.MISSING))

    def standing(self) -> Standing:
        """Whether somebody is at it or should be, or what ended the last attempt."""
        said = self._read()
        if self._is_locked():
            return Standing(Phase.BUILDING, said.text if said.phase == Phase.BUILDING else _SOON)
        return Standing(Phase.MISSING) if said.phase == Phase.BUILDING else said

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

    def _say(self, standing: Standing) -> None:
        document = {"key": self._key, "phase": standing.phase, "text": standing.text}
        with suppress(OSError):  # a full disk is a reason of its own
            write_whole(self._said, json.dumps(document).encode(), PUBLIC)

    def _read(self) -> Standing:
        try:
            document = json.loads(self._said.read_text("utf-8"))
            if document["key"] == self._key:
                return Standing(Phase(document["phase"]), str(document["text"]))
        except (OSError, ValueError, KeyError, TypeError):
            pass
        return Standing(Phase.MISSING)
