"""What a team takes for granted of its process, when several teams share one."""

from __future__ import annotations

import builtins
import contextlib
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType


class Home:
    """The folder, the path and the modules of one team, while another shares the process.

    Two equal teams have one home, so that the modules beside their main file exist once, as in
    the original's only folder. The names that agents import must be installed.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._here = str(folder)
        self._path = sys.path[:]
        self._finders = sys.meta_path[:]
        self._modules: dict[str, ModuleType] = {}
        self._import = builtins.__import__
        self._main = sys.modules["__main__"]

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Make the process look as the team's own would, and put it back."""
        outside, path, finders = os.getcwd(), sys.path[:], sys.meta_path[:]
        importing, main = builtins.__import__, sys.modules["__main__"]
        os.chdir(self._here)
        sys.path[:], sys.meta_path[:] = self._path, self._finders
        builtins.__import__ = self._import
        sys.modules.update(self._modules, __main__=self._main)
        known = len(sys.modules)
        try:
            yield
        finally:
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

    def _own_modules(self) -> dict[str, ModuleType]:
        home = f"{self.folder}{os.sep}"
        return {
            name: module
            for name, module in sys.modules.items()
            if f"{_place_of(module)}{os.sep}".startswith(home)
        }


def _place_of(module: ModuleType) -> str:
    """The file of a module, or the folder of a package without one."""
    folders = list(getattr(module, "__path__", None) or [""])
    return str(getattr(module, "__file__", None) or folders[0])
