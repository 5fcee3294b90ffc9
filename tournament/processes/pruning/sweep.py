"""One pruning run: apply the retention period, then delete what nothing needs.

The process may be killed at any time. Each file is deleted before the `ReleasedFile` rows that mark
it for pruning, so the next run finds the remaining work.
"""

from __future__ import annotations

import contextlib
import os
import re
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path

from django.conf import settings
from django.contrib.sessions.models import Session
from django.utils import timezone

from pymw_bridge.atomic_file import TEMP_PREFIX
from tournament.classroom import retention
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.files.models import ReleasedFile

from .plan import File, Plan, make_plan

GRACE = timedelta(hours=1)
TEMPORARY = "temporary files"
_BATCH_SIZE = 500
_TEMP_NAME = re.compile(rf"{TEMP_PREFIX}[a-z0-9_]{{8}}")  # as `tempfile.mkstemp` makes them


@dataclass
class Report:
    """The outcome of a pruning run, or the expected outcome for a dry run.

    `orphans` are unknown files that were kept. `errors` has one message per failed deletion.
    """

    expired: retention.Expired
    deleted: list[File] = field(default_factory=list)
    waiting: list[File] = field(default_factory=list)
    orphans: list[File] = field(default_factory=list)
    sessions: int = 0
    errors: list[str] = field(default_factory=list)


def prune(
    *,
    dry_run: bool = False,
    grace: timedelta = GRACE,
    delete_orphans: bool = False,
    force: bool = False,
    is_periodic: bool = False,
) -> Report:
    """Prune the site. Raises `store.DeletionBlocked` during a backup, a restore or another run.

    Raises Refusal if `delete_orphans` meets what seems to be a wrong or old database, unless
    `force` is true. A periodic run does not look for orphans, and reads the references only if a
    file may be due.
    """
    with contextlib.nullcontext() if dry_run else store.deleting():
        report = Report((retention.expired if dry_run else retention.apply)(timezone.now()))
        now, plan = timezone.now(), Plan()
        if not is_periodic or ReleasedFile.objects.filter(released_at__lte=now - grace).exists():
            expiring = report.expired.references if dry_run else {}
            plan = make_plan(now, grace, expiring=expiring, with_orphans=not is_periodic)
        if delete_orphans:
            if len(plan.orphans) > plan.referenced and not force:
                raise Refusal(
                    f"No files were deleted. The database knows only {plan.referenced:,} of the "
                    f"files in {store.root()}, and {len(plan.orphans):,} are orphans. Check that "
                    "DATABASE_URL and VAR_DIR belong to the same site, and that the database is "
                    "not an old copy. To delete the orphans anyway, add --force."
                )
            if plan.is_outdated and not force:
                raise Refusal(
                    "No files were deleted. Some orphans are newer than every file that the "
                    "database knows, so it may be an old copy. Check DATABASE_URL. To delete the "
                    "orphans anyway, add --force."
                )
            plan.due, plan.orphans = plan.due + plan.orphans, []
        report.waiting, report.orphans = plan.waiting, plan.orphans
        if dry_run:
            report.deleted += plan.due
        else:
            _delete_files(plan, report)
        _delete_temporary_files(report, dry_run=dry_run)
        sessions = Session.objects.filter(expire_date__lt=now)
        report.sessions = sessions.count() if dry_run else atomically(sessions.delete)[0]
        return report


def _delete_files(plan: Plan, report: Report) -> None:
    pending = {file.name for file in plan.waiting}
    for file in plan.due:
        try:
            if store.delete(file.name, stored_by=file.stored_by):
                report.deleted.append(file)
        except OSError as error:
            report.errors.append(str(error))
            pending.add(file.name)
    # A file that is still needed will be released again when it loses its next reference.
    settled = [pk for digest, keys in plan.releases.items() if digest not in pending for pk in keys]
    for at in range(0, len(settled), _BATCH_SIZE):
        atomically(ReleasedFile.objects.filter(pk__in=settled[at : at + _BATCH_SIZE]).delete)


def _delete_temporary_files(report: Report, *, dry_run: bool) -> None:
    for path in _temporary_files():
        try:
            size = path.stat().st_blocks * 512
            if not dry_run:
                path.unlink()
        except FileNotFoundError:  # `store.put` has just removed it.
            continue
        except OSError as error:
            report.errors.append(str(error))
        else:
            report.deleted.append(File(str(path), TEMPORARY, size, 0.0))


def _temporary_files() -> list[Path]:
    """Return the unfinished files that killed processes left in the store and among the images."""
    images = Path(settings.IMAGES)
    return [
        file
        for folder in (*store.folders(), images, images / "compiled")
        if os.access(folder, os.W_OK)
        for file in store.abandoned_files(folder)
        if _TEMP_NAME.fullmatch(file.name)
    ]
