"""Per-user cache of compiled packages, shared by all checkouts because a build takes minutes."""

from __future__ import annotations

import json
import shutil
import sys
import tempfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from pymw_bridge.atomic_file import PUBLIC, write_atomically
from pymw_bridge.interpreter.build_status import SharedBuild
from pymw_bridge.interpreter.progress import Progress


class PackageCache:
    """A best-effort cache of compiled package folders, keyed by folder name.

    If the cache folder is missing, full or read-only, the cache behaves as if it were empty.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def obtain(self, package: Path, make: Callable[[Progress], object], progress: Progress) -> None:
        """Ensure that the folder `package` exists, by copying it from the cache or with `make`.

        Only one process per user builds at a time. Other processes wait, report the build's
        progress to their `progress` callback, and then copy the result. An interrupted build starts
        again from scratch if its folder, this checkout or the Python executable has a different
        path than before.
        """
        if not package.exists():
            shared = SharedBuild(self._folder.parent, self._folder.name, package.name)
            with shared.building(progress) as report:
                self.restore(package)
                if not package.exists():
                    _discard_foreign_builds(package.parent)
                    make(report)
        self.keep(package)

    def restore(self, package: Path) -> None:
        """Copy the cached folder of the same name to `package`, unless `package` already exists."""
        if not package.exists():
            _copy_atomically(self._folder / package.name, package)

    def keep(self, package: Path) -> None:
        """Copy the folder `package` into the cache and evict all other entries."""
        if (self._folder / package.name).exists():
            return
        _copy_atomically(package, self._folder / package.name)
        with suppress(OSError):
            for other in self._folder.iterdir():
                if other.name != package.name:
                    shutil.rmtree(other, ignore_errors=True)


def _discard_foreign_builds(folder: Path) -> None:
    """Delete unfinished builds that were started in another location or by another Python.

    Their files contain absolute paths, so they cannot be resumed here.
    """
    location = json.dumps([str(folder.resolve()), str(Path(__file__).resolve()), sys.executable])
    begun = folder / "begun.json"
    with suppress(OSError):
        if begun.read_text("utf-8") == location:
            return
    for work in folder.glob("work-*"):
        shutil.rmtree(work)
    folder.mkdir(parents=True, exist_ok=True)
    write_atomically(begun, location.encode(), PUBLIC)


def _copy_atomically(source: Path, target: Path) -> None:
    """Copy a folder atomically. Do nothing if the source is missing or the copy fails."""
    if not source.is_dir():
        return
    with suppress(OSError):
        target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="unfinished-", dir=target.parent) as folder:
            shutil.copytree(source, f"{folder}/whole")
            Path(folder, "whole").rename(target)
