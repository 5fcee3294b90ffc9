"""Preloading of PyMW in the fork server, so that tasks that import PyMW start quickly.

Importing PyMW takes ten times as long as forking a worker. Most tasks do not need PyMW, so the fork
server waits until one worker reports that a task imported it. Workers that are forked after that
inherit the loaded modules.
"""

from __future__ import annotations

import gc
import os
import sys
from mmap import mmap

# Only tasks import these modules. The worker itself does not.
_TASK_ONLY_MODULES = {"pymw_bridge.master", "pymw_bridge.options"}
_PRELOAD_MODULE = "pymw_bridge.compat"  # Imports every part of PyMW that programs use.


class Preloaded:
    """The PyMW modules that a fork server has imported on demand for its workers."""

    def __init__(self) -> None:
        # Shared with all workers. Non-zero once a worker has imported PyMW.
        self._requested = mmap(-1, 1)
        self._tried = False
        self._modules: list[str] = []

    def load_if_requested(self) -> None:
        """Import PyMW in the fork server if an earlier worker has imported PyMW."""
        if self._tried or not self._requested[0]:
            return
        self._tried = True
        before, succeeded = set(sys.modules), True
        try:
            __import__(_PRELOAD_MODULE)
        except Exception:  # A dependency is missing. Tasks that need it will report the error.
            succeeded = False
        self._modules = [name for name in sys.modules if name not in before]
        if not succeeded:
            self._unload()
        gc.freeze()

    def unload_if_shadowed(self) -> None:
        """Unload the preloaded modules if a module of the user's program shadows one of them.

        A worker calls this after setting `sys.path`. For example, if the program has its own
        `statistics.py`, its tasks must import that file too.
        """
        if self._modules and self._is_shadowed():
            self._unload()

    def report_usage(self) -> None:
        """Notify the fork server if this worker has imported PyMW. Called when the worker exits."""
        if _TASK_ONLY_MODULES & sys.modules.keys():
            self._requested[0] = 1

    def _is_shadowed(self) -> bool:
        """Return True if a path entry before the standard library shadows a preloaded module."""
        library = os.path.dirname(os.__file__)
        before = sys.path[: sys.path.index(library)] if library in sys.path else sys.path
        names = {name.partition(".")[0] for name in self._modules} - {__name__.partition(".")[0]}
        return any(_contains_module(entry, names) for entry in before)

    def _unload(self) -> None:
        for name in self._modules:
            del sys.modules[name]
            package, _, part = name.rpartition(".")
            if package in sys.modules:
                vars(sys.modules[package]).pop(part, None)
        self._modules = []


def _contains_module(entry: str, names: set[str]) -> bool:
    try:
        candidates = names & {file.partition(".")[0] for file in os.listdir(entry)}
    except FileNotFoundError:
        return False
    except OSError:  # The entry is an archive.
        candidates = names
    if not candidates:
        return False
    # Slow, but reliably distinguishes modules from other files.
    from importlib.machinery import PathFinder

    specs = (PathFinder.find_spec(name, [entry]) for name in candidates)
    return any(spec is not None and spec.loader is not None for spec in specs)
