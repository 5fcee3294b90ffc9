"""One nightly backup, in an order that makes it safe to kill the process at any moment.

A backup gets its name only once it is verified and on the disk. Old backups are deleted after
that. A kill can leave a complete backup marked as incomplete, but never the reverse.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

from django.conf import settings
from django.utils import timezone

from tournament.core.files import backup_status
from tournament.core.files.backup_status import Outcome
from tournament.core.plurals import listed
from tournament.processes.backup import creation, database, destination, guard, rotation, space
from tournament.processes.backup.archive import BackupError
from tournament.processes.backup.command import reported_errors
from tournament.processes.backup.creation import Report


def back_up() -> tuple[Path, Report]:
    """Save today's backup in `BACKUP_DIR`, delete old ones, and record the outcome."""
    if settings.BACKUP_DIR is None:
        raise BackupError("Set BACKUP_DIR to the folder for nightly backups.")
    guard.require_site_user("creates")
    now = timezone.now()
    with guard.nightly_backup(), _recorded(now.timestamp()), reported_errors(settings.BACKUP_DIR):
        folder = usable_folder()
        path = rotation.path_for(folder, timezone.localdate(now))
        own = _prepare(path)
        report = _save(path)
        if not report.problems:
            backup_status.update(good_name=path.name, good_at=now.timestamp())
        rotation.delete_old(own, path, settings.BACKUP_KEEP)
        backup_status.update(
            outcome=Outcome.INCOMPLETE if report.problems else Outcome.COMPLETE,
            reason=" ".join(report.problems),
        )
    return path, report


def usable_folder() -> Path:
    """Return `BACKUP_DIR`, or raise BackupError. Never create it: its disk may be unmounted."""
    folder = Path(os.path.realpath(settings.BACKUP_DIR or ""))
    if not os.path.isdir(folder):
        raise BackupError(
            f"The folder {folder} (BACKUP_DIR) does not exist. Mount its disk, or create it for "
            "the site's user."
        )
    if not os.access(folder, os.R_OK | os.W_OK | os.X_OK):
        raise BackupError(
            f"The folder {folder} (BACKUP_DIR) is not writable. Give the site's user access to it."
        )
    return folder


@contextmanager
def _recorded(started_at: float) -> Iterator[None]:
    backup_status.update(outcome=Outcome.UNFINISHED, started_at=started_at, reason="")
    try:
        yield
    except Exception as error:
        with suppress(OSError):
            backup_status.update(outcome=Outcome.FAILED, reason=str(error))
        raise


def _prepare(path: Path) -> list[Path]:
    """Return this site's earlier backups. Raise BackupError if none may be written to `path`."""
    folder = path.parent
    destination.delete_leftovers(folder)
    creation.check_migrations()
    creation.check_site()
    backup_status.update(estimated_size=(size := space.estimate()))
    found = rotation.inventory(folder)
    # A backup of an empty site would look like the newest one to a person who needs to restore.
    if found.protected and database.state() is database.State.EMPTY:
        names = listed([one.name for one in found.protected], 3)
        raise BackupError(
            f"The site is empty, but {folder} contains earlier backups: {names}. {rotation.ADVICE}"
        )
    if path in found.protected:
        raise BackupError(f"{path} is unreadable or from another database. {rotation.ADVICE}")
    destination.check(path)
    space.require(folder, size)
    return found.own


def _save(path: Path) -> Report:
    with destination.writing(path) as file:
        # The web server can read BACKUP_DIR, so the volunteer app's private key must stay out.
        report = creation.write_verified(
            file,
            path.parent,
            with_signing_key=False,
            check=partial(space.require_reserve, path.parent),
        )
        if report.problems:
            if path.exists() and rotation.is_complete(path):
                earlier = creation.keep_earlier(path, report)
                if backup_status.read().good_name == path.name:
                    backup_status.update(good_name=earlier.name)
            rotation.mark_incomplete(path, report.problems)
    if not report.problems:
        rotation.mark_complete(path)
    return report
