"""Conversion of a signed build of the volunteer app into BOINC app versions, one per platform."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from pathlib import Path

from pymw_bridge.boinc.rows import AppFile, AppVersion
from pymw_bridge.boinc.transfer.tokens import public_name
from pymw_bridge.boinc.worker_build_folder import WorkerFile, WorkerFolder

__all__ = ["next_number", "versions_of"]

API_VERSION = "7.20.0"
"""BOINC API version reported to clients.

From 6.0 on, clients talk to the app through a memory-mapped file.
"""
FIRST_NUMBER = 100


def next_number(numbers: Iterable[int]) -> int:
    """Return the number after the highest in `numbers`, or 100 (version 1.00) for the first."""
    return max(numbers, default=FIRST_NUMBER - 1) + 1


def versions_of(
    worker: WorkerFolder, *, app_name: str, friendly_name: str, number: int, kind: str
) -> list[AppVersion]:
    """Return one `AppVersion` for each platform of `worker`, a signed build of the volunteer app.

    Each file's download name consists of the prefix `kind` and a hash of the file's content, so a
    name is never reused for different content. Raises OSError if a file cannot be read.
    """
    return [
        AppVersion(
            id=0,
            app_name=app_name,
            friendly_name=friendly_name,
            number=number,
            platform=platform,
            api_version=API_VERSION,
            files=tuple(_file(worker.folder / one.path, one, kind) for one in files),
        )
        for platform, files in worker.files.items()
    ]


def _file(path: Path, worker_file: WorkerFile, kind: str) -> AppFile:
    with path.open("rb") as file:
        md5 = hashlib.file_digest(file, lambda: hashlib.md5(usedforsecurity=False)).hexdigest()
    ending = path.suffix.lower()
    suffix = ending if ending in (".exe", ".dll") else ""  # Windows requires these extensions
    return AppFile(
        name=public_name(kind, worker_file.sha256) + suffix,
        sha256=worker_file.sha256,
        md5=md5,
        nbytes=path.stat().st_size,
        signature=worker_file.signature,
        main_program=not worker_file.open_name,
        open_name=worker_file.open_name,
    )
