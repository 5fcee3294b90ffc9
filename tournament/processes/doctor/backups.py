"""Checks of the nightly backups. Problems are only warnings, as the site works without backups."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

from django.conf import settings
from django.utils import timezone
from django.utils.timesince import timesince

from pacman_engine.teams.upload.sizes import format_size
from tournament.core.files import backup_status
from tournament.core.files.backup_status import Outcome, Status
from tournament.core.plurals import listed
from tournament.core.times import age
from tournament.processes.backup import guard, nightly, rotation, space
from tournament.processes.backup.archive import BackupError

MAX_AGE = timedelta(hours=36)
_RETRY = "To try again now, run `manage.py backup --nightly`."


def summary() -> str:
    if settings.BACKUP_DIR is None:
        return "Nightly backups are off. To turn them on, set BACKUP_DIR."
    status = backup_status.read()
    if not status.has_good_backup():
        return f"The site has no good nightly backup in {settings.BACKUP_DIR} yet."
    return (
        f"The last good nightly backup is {_age_text(status.good_at)} old: "
        f"{settings.BACKUP_DIR / status.good_name}"
    )


def warnings(*, has_database: bool) -> list[str]:
    if settings.BACKUP_DIR is None:
        return []
    status = backup_status.read()
    found = [*_last_run(status), *_last_good_backup(status)]
    try:
        folder = nightly.usable_folder()
        if has_database:
            found += [*_space(folder), *_protected_backups(folder)]
    except BackupError as error:
        found.append(str(error))
    except OSError as error:
        found.append(f"Cannot use {settings.BACKUP_DIR}: {error.strerror or error}.")
    return found


def _last_run(status: Status) -> Iterator[str]:
    run = f"The last nightly backup, {_age_text(status.started_at)} ago,"
    if status.outcome == Outcome.FAILED:
        yield f"{run} failed. {status.reason} {_RETRY}"
    elif status.outcome == Outcome.INCOMPLETE:
        yield f"{run} was saved without some files. {status.reason}"
    elif status.outcome == Outcome.UNFINISHED and not guard.is_nightly_backup_running():
        yield f"{run} was interrupted. {_RETRY}"


def _last_good_backup(status: Status) -> Iterator[str]:
    if not status.good_name:
        return
    if not status.has_good_backup():
        yield f"The last good backup, {status.good_name}, is no longer in BACKUP_DIR. {_RETRY}"
    elif age(_moment(status.good_at)) > MAX_AGE:
        yield (
            f"There has been no good backup for {_age_text(status.good_at)}. The master process "
            f"should start one every night. {_RETRY}"
        )


def _space(folder: Path) -> Iterator[str]:
    """Yield a warning unless `folder` has space for two more backups. Each night may add one."""
    size, free = space.estimate(), shutil.disk_usage(folder).free
    needed = backup_status.space_needed(size)
    if free < needed + size:
        yield (
            f"The disk of {folder} {'is' if free < needed else 'will soon be'} too small. It has "
            f"{format_size(free)} free, and the next backup needs {format_size(needed)}, including "
            f"the site's reserve. {space.ADVICE}"
        )


def _protected_backups(folder: Path) -> Iterator[str]:
    if names := [path.name for path in rotation.inventory(folder).protected]:
        yield (
            f"These backups in {folder} are unreadable or have data that is not from this site's "
            f"database, so they are never deleted: {listed(names, 3)}. {rotation.ADVICE}"
        )


def _moment(timestamp: float) -> datetime:
    return datetime.fromtimestamp(timestamp, UTC)


def _age_text(timestamp: float) -> str:
    return timesince(_moment(timestamp), timezone.now()).replace("\N{NO-BREAK SPACE}", " ")
