"""The record of the last nightly backup, which the schedule, `doctor` and the metrics read.

The record is a file in `VAR_DIR`. It can therefore describe a failure of the database or of the
backup disk, and a restore does not roll it back.
"""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, replace
from enum import StrEnum
from pathlib import Path
from typing import Any

from django.conf import settings

from pymw_bridge.atomic_file import write_atomically
from tournament.core.files import disk


class Outcome(StrEnum):
    NEVER_RUN = "never-run"
    UNFINISHED = "unfinished"  # still running, or killed
    FAILED = "failed"
    INCOMPLETE = "incomplete"  # saved without some missing or damaged files
    COMPLETE = "complete"


@dataclass(frozen=True)
class Status:
    """The last backup attempt, and the last *good* backup, which is one that lacks no files.

    Times are Unix times at an attempt's start. `reason` explains a failed or incomplete one.
    """

    outcome: str = Outcome.NEVER_RUN
    started_at: float = 0.0
    reason: str = ""
    estimated_size: int = 0
    good_name: str = ""
    good_at: float = 0.0

    @property
    def is_saved(self) -> bool:
        return self.outcome in (Outcome.COMPLETE, Outcome.INCOMPLETE)

    def has_good_backup(self) -> bool:
        """Return True if the last good backup still exists. This accesses the backup disk."""
        return bool(self.good_name) and os.path.isfile(f"{settings.BACKUP_DIR}/{self.good_name}")


def space_needed(size: int) -> int:
    """Return a backup's `size` plus a reserve, because a database server may share the disk."""
    return size + disk.MIN_FREE_BYTES


def read() -> Status:
    """Return the last backup's status, or a blank one if unreadable or `BACKUP_DIR` changed."""
    try:
        fields = json.loads(_path().read_bytes())
        return Status(**fields["status"]) if fields["folder"] == _folder() else Status()
    except OSError, ValueError, KeyError, TypeError:
        return Status()


def update(**changes: Any) -> None:
    fields = {"folder": _folder(), "status": asdict(replace(read(), **changes))}
    write_atomically(_path(), json.dumps(fields, indent=1).encode())


def _folder() -> str:
    return str(settings.BACKUP_DIR)


def _path() -> Path:
    return Path(settings.VAR, "nightly-backup.json")
