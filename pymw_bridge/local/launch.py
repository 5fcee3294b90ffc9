"""The protocol for starting worker processes, and a launcher that uses `subprocess`."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

__all__ = ["Descriptors", "Launched", "Launcher", "PlainLauncher", "start_python"]

_PACKAGE_PARENT = str(Path(__file__).resolve().parents[2])


@dataclass(frozen=True, slots=True)
class Descriptors:
    """The file descriptors that a new worker inherits.

    `ends` are the worker's communication descriptors, in the order that `child.main` expects. `out`
    and `err` become the worker's stdout and stderr.
    """

    ends: tuple[int, ...]
    out: int
    err: int


class Launched(Protocol):
    """Handle for a process that has been started but not yet reaped."""

    pid: int

    def ended(self) -> bool:
        """Return True if the process has exited. Does not block."""

    def reap(self) -> int:
        """Wait for the process, and return its exit status or the negated number of its signal."""


class Launcher(Protocol):
    """Starts worker processes that run `child.main`. Not thread-safe."""

    def launch(self, descriptors: Descriptors, directory: str) -> Launched:
        """Start a worker in a new session. Raise OSError if it cannot be started."""

    def close(self) -> None:
        """Release the launcher's resources. Workers that were already started keep running."""


class PlainLauncher:
    """A launcher that starts a new Python interpreter for every worker."""

    def __init__(self, python: str) -> None:
        self._python = python

    def launch(self, descriptors: Descriptors, directory: str) -> Launched:
        arguments = (*map(str, descriptors.ends), directory)
        process = start_python(
            self._python,
            "pymw_bridge.child.main",
            arguments,
            descriptors.ends,
            out=descriptors.out,
            err=descriptors.err,
        )
        return _DirectChild(process)

    def close(self) -> None:
        """Do nothing, because this launcher holds no resources."""


class _DirectChild:
    """Handle for a worker that is a direct child of the master's process."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self._process = process
        self.pid = process.pid

    def ended(self) -> bool:
        flags = os.WEXITED | os.WNOHANG | os.WNOWAIT
        return os.waitid(os.P_PID, self.pid, flags) is not None

    def reap(self) -> int:
        return self._process.wait()


def start_python(
    python: str,
    module: str,
    arguments: Sequence[str],
    inherited: tuple[int, ...],
    *,
    out: int = subprocess.DEVNULL,
    err: int = subprocess.DEVNULL,
) -> subprocess.Popen[bytes]:
    """Start a Python interpreter that calls `main()` in the given module of this package.

    The process gets its own session, so that Ctrl-C reaches only the master and not the workers.
    """
    boot = "; ".join(
        [
            f"import sys; sys.path.insert(0, {_PACKAGE_PARENT!r}); import pymw_bridge",
            "del sys.path[0]",  # Files next to the package could shadow the standard library.
            f"from {module} import main; main()",
        ]
    )
    return subprocess.Popen(  # noqa: S603 - the user chose this interpreter
        [python, "-I", "-c", boot, *arguments],
        stdin=subprocess.DEVNULL,
        stdout=out,
        stderr=err,
        pass_fds=inherited,
        start_new_session=True,
    )
