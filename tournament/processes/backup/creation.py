"""Writing a backup of a running site."""

from __future__ import annotations

import os
import shutil
from collections.abc import Container, Iterator
from contextlib import suppress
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
from tournament.core.database.transactions import snapshot
from tournament.core.files import runtime_images, store
from tournament.core.plurals import listed
from tournament.domain.files.references import missing_files
from tournament.processes.backup import archive, destination, keys, manifest, tables
from tournament.processes.backup.archive import BackupError, Writer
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


def back_up(path: Path, *, without: Container[str] = ()) -> Report:
    """Save a verified backup as `path`, leaving out the stored files and images in `without`."""
    path = path.resolve()
    destination.check(path)
    with destination.writing(path) as file:
        # The private key must stay out of reach of the web server, which can read VAR_DIR.
        is_outside = not path.is_relative_to(settings.VAR.resolve())
        report = _write(file, path.parent, without, with_signing_key=is_outside)
        if report.problems and path.exists():
            earlier = path.with_name(f"{path.name}.earlier")
            if not earlier.exists():
                _keep(path, earlier)
            report.notes.append(f"{earlier} is an earlier backup, which may have the lost files.")
    return report


def back_up_to_stream(stream: IO[bytes]) -> Report:
    """Write a backup to a temporary file, verify it, and copy it to `stream`."""
    with TemporaryFile(dir=settings.VAR) as file:
        report = _write(file, settings.VAR, (), with_signing_key=True)
        file.seek(0)
        shutil.copyfileobj(file, stream, archive.CHUNK)
        stream.flush()
    return report


def _keep(path: Path, earlier: Path) -> None:
    try:
        os.link(path, earlier)
    except OSError:  # The file system has no hard links.
        path.rename(earlier)


def _write(
    file: IO[bytes], folder: Path, without: Container[str], *, with_signing_key: bool
) -> Report:
    if "django_migrations" not in tables.names():
        raise BackupError("The database contains no site. Check DATABASE_URL and VAR_DIR.")
    report = Report()
    with store.deletion_blocked(), TemporaryFile(dir=folder) as checksums:
        writer = Writer(file, checksums)
        referenced = _add_database(writer, folder, report)
        for name, path in _boinc_files(report):  # The master deletes these soon after using them.
            with suppress(FileNotFoundError):
                writer.add_file(name, path)
        found, report.notes = keys.collect(with_signing_key=with_signing_key)
        for name, content in found.items():
            writer.add_bytes(name, content)
        _add_images(writer, without, report)
        _add_store(writer, referenced, without, report)
        writer.finish()
    report.size = file.tell()
    destination.sync(file)
    manifest.verify(file)
    return report


def _add_database(writer: Writer, folder: Path, report: Report) -> dict[str, set[str]]:
    """Add the manifest and the tables. Return the files that their rows refer to, by kind."""
    with TemporaryFile(dir=folder) as rows:  # A tar header needs the size before the content.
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
        writer.add_bytes(archive.MANIFEST, description.dump())
        rows.seek(0)
        for table, end in dumped:
            writer.add(table.member, rows, end - rows.tell())
            report.rows += table.rows
    return referenced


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
