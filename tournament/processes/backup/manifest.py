"""The manifest of a backup, and the verification of a whole backup against it."""

from __future__ import annotations

import json
import zlib
from collections.abc import Callable
from dataclasses import asdict, dataclass
from gzip import BadGzipFile, GzipFile
from typing import IO
from urllib.parse import quote

from tournament.processes.backup import archive
from tournament.processes.backup.archive import BackupError, Damaged, Member

FORMAT = "pacman-backup/1"
_MAX_SIZE = 10_000_000


@dataclass(frozen=True)
class Table:
    """A database table. `next_id` is its auto-increment counter, if it has one."""

    name: str
    columns: list[str]
    rows: int
    next_id: int | None

    @property
    def member(self) -> str:
        """The name of the file that contains the rows, one JSON array per line."""
        return f"database/{quote(self.name, safe='')}.jsonl.gz"


@dataclass(frozen=True)
class Manifest:
    """A backup's table of contents. `migrations` lists the applied ones as [app label, name]."""

    created_at: str
    version: str
    site_url: str
    secret_key_fingerprint: str
    migrations: list[list[str]]
    tables: list[Table]

    def dump(self) -> bytes:
        return json.dumps({"format": FORMAT, **asdict(self)}, indent=1).encode()


def read(file: IO[bytes]) -> Manifest:
    """Return a backup's manifest without verifying the backup. Raises BackupError."""
    return _parse(next(archive.members(file)))


def verify(file: IO[bytes], visit: Callable[[Member], None] = lambda member: None) -> Manifest:
    """Read a whole backup, and return its manifest. Raises BackupError if anything is wrong.

    `visit` receives every member except the manifest and the tables.
    """
    members = archive.members(file)
    manifest = _parse(next(members))
    rows = {}
    for member in members:
        if member.name.startswith("database/"):
            rows[member.name] = count_rows(member.name, member)
        else:
            visit(member)
    if rows != {table.member: table.rows for table in manifest.tables}:
        raise Damaged("its tables do not match its manifest")
    return manifest


def _parse(member: Member) -> Manifest:
    try:
        content = json.loads(member.read(_MAX_SIZE))
        _check_format(str(content.pop("format", "")))
        tables = [Table(**table) for table in content.pop("tables")]
        return Manifest(tables=tables, **content)
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise Damaged("its manifest cannot be read") from error


def _check_format(name: str) -> None:
    if name.partition("/")[0] != FORMAT.partition("/")[0]:
        raise BackupError("The file was not made by `manage.py backup`.")
    if name != FORMAT:
        raise BackupError(
            f"The backup has the format {name!r}, which needs a newer version of the site."
        )


def count_rows(name: str, content: IO[bytes] | Member) -> int:
    try:
        with GzipFile(fileobj=content, mode="rb") as lines:
            return sum(1 for _ in lines)
    except (BadGzipFile, EOFError, zlib.error) as error:
        raise Damaged(f"{name} cannot be decompressed") from error
