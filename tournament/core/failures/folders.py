"""Tests of whether the folders that every match needs can be used."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path

from pymw_bridge.atomic_file import TEMP_PREFIX
from tournament.core.files import store

from .causes import NOT_MOUNTED, Cause, Kind, cause_of

_PROBE_BYTES = 1 << 16


def unwritable() -> list[Cause]:
    return list(filter(None, (store_failure(), temporary_folder_failure())))


def store_failure() -> Cause | None:
    return absent_store() or write_failure(store.root(), "the file store")


def absent_store() -> Cause | None:
    try:
        store.require_mounted()
    except OSError as error:
        if (cause := cause_of(error)) != NOT_MOUNTED:
            return cause
        return Cause(
            Kind.DISK,
            f"{NOT_MOUNTED.sentence} The file store, {store.root()}, had files and is now empty. If"
            f" they are lost, restore a backup, or delete {store.usage_marker()} to go on without"
            " them.",
        )
    return None


def temporary_folder_failure() -> Cause | None:
    try:
        return write_failure(Path(tempfile.gettempdir()), "the temporary folder")
    except FileNotFoundError:
        return Cause(Kind.DISK, "No temporary folder is writable. Check /tmp and TMPDIR.")


def write_failure(folder: Path, name: str) -> Cause | None:
    """Return why no file can be written in `folder`, or None.

    For a missing folder, its parent is tested, because `doctor` must not create it as root.
    """
    existing = next(one for one in (folder, *folder.parents) if os.path.exists(one))
    try:
        with tempfile.NamedTemporaryFile(dir=existing, prefix=TEMP_PREFIX) as file:
            file.write(bytes(_PROBE_BYTES))
            file.flush()
    except FileNotFoundError:
        pass  # A cleaner has just removed the file, which was written all the same.
    except OSError as error:
        cause = cause_of(error) or Cause(Kind.DISK, f"{error.strerror}.")
        return Cause(cause.kind, f"{cause.sentence} Nothing can be written to {name}, {folder}.")
    return None
