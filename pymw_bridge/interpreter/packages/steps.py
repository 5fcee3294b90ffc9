"""Steps of a build: programs that end with it, and folders that are there whole or not at all."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from pymw_bridge.interpreter.errors import ImageError

_PR_SET_PDEATHSIG = 1
_TOLD = 1_500


@contextmanager
def making(folder: Path) -> Iterator[Path | None]:
    """A new folder to fill, which gets its name when the block ends; None if it has been made."""
    if folder.exists():
        yield None
        return
    unfinished = folder.with_name(f"{folder.name}.new")
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir(parents=True)
    yield unfinished
    unfinished.rename(folder)


def run(
    command: list[str | Path],
    environment: Mapping[str, str],
    failure: str,
    line: Callable[[str], None] = lambda text: None,
) -> None:
    """Run a program, which is ended when this process ends; ``line`` gets what it prints.

    `ImageError` with ``failure`` and its last words if it does not succeed.
    """
    last = ""
    with subprocess.Popen(  # noqa: S603 - our own commands
        command,
        env={**os.environ, **environment},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        preexec_fn=_ends_with_us(),
    ) as process:
        assert process.stdout is not None  # noqa: S101 - it is a pipe
        for text in process.stdout:
            last = (last + text)[-_TOLD:]
            line(text.rstrip())
    if process.returncode != 0:
        raise ImageError(f"{failure}: {' '.join(last.split()) or 'no reason given'}")


def _ends_with_us() -> Callable[[], None] | None:
    if sys.platform != "linux":
        return None
    import ctypes

    library, parent = ctypes.CDLL(None), os.getpid()

    def begin() -> None:
        library.prctl(_PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)  # ninja ends its compilers then
        if os.getppid() != parent:
            os._exit(1)

    return begin
