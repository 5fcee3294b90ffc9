"""Per-team copies of process-wide state, for running several teams in one process."""

from __future__ import annotations

import builtins
import contextlib
import linecache
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

from pacman_engine.teams.runners.text_files import AS_IN_SANDBOX


class ProcessState:
    """The working directory, import path and hooks, modules and `open` of one team in a process.

    If both teams have identical files, they share one instance, so their helper modules are loaded
    only once. This matches the original Berkeley engine, which loads both teams from one folder.
    Install the agent API's import hook before creating an instance.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._here = str(folder)
        self._path = sys.path[:]
        self._finders = sys.meta_path[:]
        self._modules: dict[str, ModuleType] = {}
        self._import = builtins.__import__
        self._main = sys.modules["__main__"]
        self._text = AS_IN_SANDBOX

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Switch the process to this team's state for the `with` block."""
        outside, path, finders = os.getcwd(), sys.path[:], sys.meta_path[:]
        importing, main = builtins.__import__, sys.modules["__main__"]
        os.chdir(self._here)
        sys.path[:], sys.meta_path[:] = self._path, self._finders
        builtins.__import__ = self._import
        sys.modules.update(self._modules, __main__=self._main)
        known = len(sys.modules)
        text = self._text.install()
        try:
            yield
        finally:
            self._text = text.install()
            with contextlib.suppress(FileNotFoundError):
                self._here = os.getcwd()
            os.chdir(outside)
            self._path, sys.path[:] = sys.path[:], path
            self._finders, sys.meta_path[:] = sys.meta_path[:], finders
            if len(sys.modules) != known:
                self._modules = self._own_modules()
            for name in self._modules:
                sys.modules.pop(name, None)
            self._import, builtins.__import__ = builtins.__import__, importing
            self._main, sys.modules["__main__"] = sys.modules["__main__"], main

    def clear_caches(self) -> None:
        """Drop what Python caches by path, or a long series of matches would grow in memory."""
        home = f"{self.folder}{os.sep}"
        for cache in (sys.path_importer_cache, linecache.cache):
            for path in [path for path in cache if f"{path}{os.sep}".startswith(home)]:
                del cache[path]

    def _own_modules(self) -> dict[str, ModuleType]:
        home = f"{self.folder}{os.sep}"
        return {
            name: module
            for name, module in sys.modules.items()
            if f"{_module_location(module)}{os.sep}".startswith(home)
        }


def _module_location(module: ModuleType) -> str:
    """Return a module's file path, or its directory if it is a package without a file."""
    file = getattr(module, "__file__", None)
    return str(file or next(iter(getattr(module, "__path__", None) or [""])))
