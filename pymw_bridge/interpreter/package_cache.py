"""Compiled packages by their names, for all checkouts of a user: making them takes minutes."""

from __future__ import annotations

import json
import shutil
import sys
import tempfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from pymw_bridge.atomic_file import PUBLIC, write_whole
from pymw_bridge.interpreter.build import Progress
from pymw_bridge.interpreter.build_status import Announced


class PackageCache:
    """A folder that may vanish, be full or not be writable: then it is as if there were none."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def obtain(self, package: Path, make: Callable[[Progress], object], tell: Progress) -> None:
        """Have ``package``: as it is, as it was kept, or made by ``make`` in its folder.

        One process of a user makes it at a time. The others are told how it gets on, and take it
        over. What was begun in another place is begun anew.
        """
        if not package.exists():
            shared = Announced(self._folder.parent, self._folder.name, package.name)
            with shared.working(tell) as say:
                self.bring(package)
                if not package.exists():
                    _begin_here(package.parent)
                    make(say)
        self.keep(package)

    def bring(self, package: Path) -> None:
        """Make ``package`` a copy of what was kept under its name, unless it is there."""
        if not package.exists():
            _copy_whole(self._folder / package.name, package)

    def keep(self, package: Path) -> None:
        """Keep a copy, in place of those of other names."""
        if (self._folder / package.name).exists():
            return
        _copy_whole(package, self._folder / package.name)
        with suppress(OSError):
            for other in self._folder.iterdir():
                if other.name != package.name:
                    shutil.rmtree(other, ignore_errors=True)


def _begin_here(folder: Path) -> None:
    """Remove unfinished work of another place or another Python, whose paths are all over it."""
    place = json.dumps([str(folder.resolve()), str(Path(__file__).resolve()), sys.executable])
    begun = folder / "begun.json"
    with suppress(OSError):
        if begun.read_text("utf-8") == place:
            return
    for work in folder.glob("work-*"):
        shutil.rmtree(work)
    folder.mkdir(parents=True, exist_ok=True)
    write_whole(begun, place.encode(), PUBLIC)


def _copy_whole(source: Path, target: Path) -> None:
    """Copy a folder, if it is there; the copy appears whole or not at all."""
    if not source.is_dir():
        return
    with suppress(OSError):
        target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="unfinished-", dir=target.parent) as folder:
            shutil.copytree(source, f"{folder}/whole")
            Path(folder, "whole").rename(target)
