"""The nightly backups in a folder, and the rules for deleting them.

Everything is derived from the folder itself, so the rules still hold after the loss of `VAR_DIR`.

A site that has lost its database must not replace the backups of that database. A database is
identified by the time of its first migration, which a restore preserves. The secret key would not
do, as it may outlive the database, nor would row counts, which recover as people register again.
"""

from __future__ import annotations

import gzip
import json
import re
import zlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from pathlib import Path

from pymw_bridge.atomic_file import write_atomically
from tournament.processes.backup import archive, database, manifest, tables
from tournament.processes.backup.archive import BackupError

ADVICE = (
    "If the site has lost its data, run `manage.py restore --overwrite FILE`. Otherwise, move the "
    "old backups to another folder."
)
_NAME = re.compile(r"nightly-\d{4}-\d\d-\d\d\.tar", re.ASCII)
_NOTE_SUFFIX = ".incomplete.txt"


@dataclass(frozen=True)
class Inventory:
    """The nightly backups in a folder, newest first.

    `protected` backups are never deleted or replaced. They are unreadable, or contain the data of
    another database, or contain data although the site is empty.
    """

    own: list[Path]
    protected: list[Path]


def path_for(folder: Path, day: date) -> Path:
    return folder / f"nightly-{day.isoformat()}.tar"


def inventory(folder: Path) -> Inventory:
    is_empty = database.state() is database.State.EMPTY
    origin = None if is_empty else _origin(tables.run("SELECT applied FROM django_migrations"), 0)
    found = Inventory([], [])
    for path in sorted(folder.iterdir(), reverse=True):
        if _NAME.fullmatch(path.name):
            (found.own if _is_replaceable(path, origin) else found.protected).append(path)
    return found


def is_complete(path: Path) -> bool:
    return not _note(path).exists()


def mark_incomplete(path: Path, problems: Sequence[str]) -> None:
    """List a backup's missing files in a note beside it, as the archive has no place for them."""
    write_atomically(_note(path), "".join(f"{problem}\n" for problem in problems).encode())


def mark_complete(path: Path) -> None:
    _note(path).unlink(missing_ok=True)


def delete_old(own: Sequence[Path], new: Path, keep: int) -> None:
    """Delete old backups, except the newest `keep` (including `new`) and the last complete one.

    Backups dated after `new` are kept and not counted, because the clock is or was wrong.
    """
    backups = [new, *(path for path in own if path.name < new.name)]
    last_complete = next(filter(is_complete, backups), None)
    for path in backups[keep:]:
        if path != last_complete:
            path.unlink(missing_ok=True)
            _note(path).unlink(missing_ok=True)


def _note(path: Path) -> Path:
    return path.with_suffix(_NOTE_SUFFIX)


def _is_replaceable(path: Path, origin: str | None) -> bool:
    if path.is_symlink() or not path.is_file():
        return False
    try:
        with path.open("rb") as file:
            by_name = {table.name: table for table in manifest.read(file).tables}
            if not any(by_name[name].rows for name in database.MAIN_TABLES if name in by_name):
                return True  # a backup of an empty site, such as one that awaits a restore
            migrations = by_name["django_migrations"]
            lines = gzip.decompress(archive.find(file, migrations.member).read()).splitlines()
        return _origin(map(json.loads, lines), migrations.columns.index("applied")) == origin
    except BackupError, OSError, EOFError, zlib.error, LookupError, ValueError:
        return False


def _origin(migrations: Iterable[Sequence[object]], column: int) -> str:
    return min((str(row[column]) for row in migrations), default="")
