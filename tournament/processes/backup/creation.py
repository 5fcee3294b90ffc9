"""Writing a backup of a running site."""

from __future__ import annotations

import os
from collections.abc import Callable, Container, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO

from django.conf import settings
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.utils import timezone

from pymw_bridge.atomic_file import TEMP_PREFIX
from tournament import __version__
from tournament.core.database.migration_journal import unfinished_migrations
from tournament.core.database.transactions import snapshot
from tournament.core.files import runtime_images, store
from tournament.core.plurals import listed
from tournament.domain.files.references import missing_files
from tournament.processes.backup import archive, destination, guard, keys, manifest, tables
from tournament.processes.backup.archive import BackupError, Damaged, Writer
from tournament.processes.backup.manifest import Manifest
from tournament.volunteers.keyring import keyring_path

_EXAMPLES = 5


@dataclass
class Report:
    """The contents of a new backup. `problems` describes files that could not be included."""

    rows: int = 0
    files: int = 0
    images: int = 0
    size: int = 0
    notes: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class _Dump:
    """The database and the keys at one moment.

    `ends` has the offset in `rows` at which each table ends. `referenced` has the digests of the
    stored files that the rows refer to, by kind.
    """

    description: Manifest
    rows: IO[bytes]
    ends: list[int]
    referenced: dict[str, set[str]]
    keys: dict[str, bytes]


def back_up(path: Path, *, without: Container[str] = ()) -> Report:
    """Save a verified backup as `path`. `without` names stored files and images to leave out."""
    path = path.resolve()
    destination.check(path)
    with destination.writing(path) as file:
        # The private key must stay out of reach of the web server, which can read VAR_DIR.
        is_outside = not path.is_relative_to(settings.VAR.resolve())
        report = write_verified(file, path.parent, without, with_signing_key=is_outside)
        if report.problems and path.exists():
            keep_earlier(path, report)
    return report


def back_up_to_stream(stream: IO[bytes]) -> Report:
    """Write a backup to a stream, which cannot be read back.

    The rows are verified before the first byte is written, and each file before it is added. The
    database connection is closed first, so a stalled reader delays nothing except pruning.
    """
    report = Report()
    with store.deletion_blocked(), _dumped(settings.VAR, report, with_signing_key=True) as dump:
        guard.leave()
        _verify_rows(dump)
        _write(stream, settings.VAR, dump, (), report)
    stream.flush()
    return report


def write_verified(
    file: IO[bytes],
    folder: Path,
    without: Container[str] = (),
    *,
    with_signing_key: bool,
    check: Callable[[], None] = lambda: None,
) -> Report:
    """Write a backup to `file`, which is in `folder`, and verify it by reading it back.

    `check` is called regularly, and may raise to stop the backup.
    """
    report = Report()
    with (
        store.deletion_blocked(),
        _dumped(folder, report, with_signing_key=with_signing_key) as dump,
    ):
        _write(file, folder, dump, without, report, check)
    destination.sync(file)
    manifest.verify(file)
    return report


def keep_earlier(path: Path, report: Report) -> Path:
    """Keep the backup at `path` as `NAME.earlier`, because an incomplete one will replace it."""
    earlier = path.with_name(f"{path.name}.earlier")
    if not earlier.exists():
        try:
            os.link(path, earlier)
        except OSError:  # The file system has no hard links.
            path.rename(earlier)
    report.notes.append(f"{earlier} is an earlier backup, which may have the lost files.")
    return earlier


def check_migrations() -> None:
    if unfinished := unfinished_migrations(connection):
        raise BackupError(
            f"The migration {min(unfinished)} is unfinished, so a backup could not be restored. "
            "Run `manage.py migrate` first."
        )


def check_site() -> None:
    if "django_migrations" not in tables.names():
        raise BackupError("The database contains no site. Check DATABASE_URL and VAR_DIR.")


@contextmanager
def _dumped(folder: Path, report: Report, *, with_signing_key: bool) -> Iterator[_Dump]:
    """Dump the database to a temporary file in `folder`, as the manifest needs the row counts."""
    check_site()
    with TemporaryFile(dir=folder) as rows:
        with snapshot():
            now = timezone.now().isoformat(timespec="seconds")
            loader = MigrationLoader(connection)
            dumped = [(tables.dump(name, rows), rows.tell()) for name in tables.names()]
            applied = {key for key in loader.applied_migrations if key[0] in loader.migrated_apps}
            # The models can query only a database that has exactly this version's schema.
            referenced = missing_files(set()) if applied == set(loader.disk_migrations) else {}
        description = Manifest(
            created_at=now,
            version=__version__,
            site_url=settings.SITE_URL,
            secret_key_fingerprint=keys.fingerprint(settings.SECRET_KEY),
            migrations=sorted(map(list, loader.applied_migrations)),
            tables=[table for table, _ in dumped],
        )
        report.rows = sum(table.rows for table in description.tables)
        found, report.notes = keys.collect(with_signing_key=with_signing_key)
        yield _Dump(description, rows, [end for _, end in dumped], referenced, found)


def _verify_rows(dump: _Dump) -> None:
    dump.rows.seek(0)
    expected = sum(table.rows for table in dump.description.tables)
    if manifest.count_rows("the temporary copy of the rows", dump.rows) != expected:
        raise Damaged("its tables do not match its manifest")


def _write(
    file: IO[bytes],
    folder: Path,
    dump: _Dump,
    without: Container[str],
    report: Report,
    check: Callable[[], None] = lambda: None,
) -> None:
    with TemporaryFile(dir=folder) as checksums:
        writer = Writer(file, checksums, check)
        writer.add_bytes(archive.MANIFEST, dump.description.dump())
        dump.rows.seek(0)
        for table, end in zip(dump.description.tables, dump.ends, strict=True):
            writer.add(table.member, dump.rows, end - dump.rows.tell())
        dump.rows.close()  # Free its disk space for the files.
        for name, path in _boinc_files(report):  # The master deletes these soon after using them.
            with suppress(FileNotFoundError):
                writer.add_file(name, path)
        for name, content in dump.keys.items():
            writer.add_bytes(name, content)
        _add_images(writer, without, report)
        _add_store(writer, dump.referenced, without, report)
        report.size = writer.finish()


def _boinc_files(report: Report) -> Iterator[tuple[str, Path]]:
    for folder, _, names in os.walk(Path(settings.VAR, "boinc"), followlinks=True):
        for path in (Path(folder, name) for name in names if not name.startswith(TEMP_PREFIX)):
            name = path.relative_to(settings.VAR).as_posix()
            if not archive.is_valid_name(name):
                report.problems.append(f"Left out {path}, because the site did not create it.")
            elif path.is_file() and path != keyring_path():
                yield name, path


def _add_images(writer: Writer, without: Container[str], report: Report) -> None:
    for image in runtime_images.store().all():
        name = f"images/{image.path.name}"
        if name in without:
            continue
        if _is_intact(image.sha256, image.path):
            writer.add_file(name, image.path)
            report.images += 1
        else:
            report.problems.append(f"Left out the damaged or unreadable image {image.path}.")
    for path in Path(settings.IMAGES, "recipes").glob("*"):
        if archive.is_valid_name(name := f"images/recipes/{path.name}"):
            writer.add_file(name, path)


def _add_store(
    writer: Writer, referenced: dict[str, set[str]], without: Container[str], report: Report
) -> None:
    damaged = []
    for digest, path in store.files():
        name = f"store/{digest[:2]}/{path.name}"
        if name not in without:
            if not _is_intact(digest, path):
                damaged.append(str(path))
                continue
            writer.add_file(name, path)
            report.files += 1
        for digests in referenced.values():
            digests.discard(digest)
    if damaged:
        report.problems.append(
            f"Left out damaged or unreadable files: {listed(damaged, _EXAMPLES)}"
        )
    for kind, digests in referenced.items():
        if digests:
            report.problems.append(f"The backup lacks {kind}: {listed(sorted(digests), _EXAMPLES)}")


def _is_intact(digest: str, path: Path) -> bool:
    try:
        return store.is_intact(digest, path)
    except OSError:
        return False
