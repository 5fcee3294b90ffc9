"""Helpers for build steps: running a subprocess, and creating a folder atomically."""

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
_OUTPUT_TAIL_LENGTH = 1_500


@contextmanager
def atomic_folder(folder: Path) -> Iterator[Path | None]:
    """Yield a temporary folder that is renamed to `folder` when the block succeeds.

    Yield None if `folder` already exists.
    """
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
    """Run a command and pass each line of its output to `line`.

    On Linux, the subprocess is terminated when this process exits. If the command fails, raise
    `ImageError` with the message `failure` and the end of the output.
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
        preexec_fn=_die_with_parent(),
    ) as process:
        assert process.stdout is not None  # noqa: S101 - stdout is a pipe
        for text in process.stdout:
            last = (last + text)[-_OUTPUT_TAIL_LENGTH:]
            line(text.rstrip())
    if process.returncode != 0:
        raise ImageError(f"{failure}: {' '.join(last.split()) or 'no reason given'}")


def _die_with_parent() -> Callable[[], None] | None:
    if sys.platform != "linux":
        return None
    import ctypes

    library, parent = ctypes.CDLL(None), os.getpid()

    def begin() -> None:
        # On SIGTERM, ninja also stops its compilers.
        library.prctl(_PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)
        if os.getppid() != parent:
            os._exit(1)

    return begin
