"""The schedule of nightly backups. The master process never accesses the backup disk itself."""

from __future__ import annotations

import logging
from contextlib import suppress
from datetime import datetime, time, timedelta

from django.conf import settings
from django.utils import timezone

from tournament.core.files import backup_status
from tournament.core.files.backup_status import Outcome, Status
from tournament.processes.backup import guard
from tournament.processes.child_process import describe_exit
from tournament.processes.periodic_command import PeriodicCommand

log = logging.getLogger(__name__)

TIME_OF_DAY = time(3)
FIRST_DELAY = 300.0  # seconds after the master has started
POLL_INTERVAL = 30.0
RETRY_DELAY = 3600.0


def is_due(status: Status, now: datetime) -> bool:
    elapsed = now.timestamp() - status.started_at
    if elapsed < 0:  # The clock has been set back, so the record says nothing about tonight.
        return True
    if status.is_saved:
        return status.started_at < _last_scheduled_time(now)
    return elapsed >= RETRY_DELAY


def _last_scheduled_time(now: datetime) -> float:
    """Return the Unix time at which a backup was last due, which is daily at `TIME_OF_DAY`.

    Unix times compare correctly across clock changes. If the clocks repeat `TIME_OF_DAY`, its first
    occurrence counts. If they skip it, the backup is due when they jump forward.
    """
    zone = timezone.get_default_timezone()
    today = now.astimezone(zone).date()
    tonight, last_night = (
        datetime.combine(day, TIME_OF_DAY, zone).timestamp()
        for day in (today, today - timedelta(days=1))
    )
    return tonight if tonight <= now.timestamp() else last_night


class NightlyBackups(PeriodicCommand):
    activity = "starting the nightly backup"
    arguments = ("backup", "--nightly")
    has_lowest_priority = True

    def __init__(self) -> None:
        super().__init__(first_delay=FIRST_DELAY, interval=POLL_INTERVAL, retry_delay=RETRY_DELAY)
        self._before = Status()

    def is_due(self) -> bool:
        if settings.BACKUP_DIR is None:
            return False
        self._before = backup_status.read()
        return is_due(self._before, timezone.now()) and not guard.is_nightly_backup_running()

    def report_failure(self, status: int) -> bool:
        record = backup_status.read()
        if record == self._before or record.outcome == Outcome.UNFINISHED:
            with suppress(OSError):  # The child could not record its own failure.
                backup_status.update(
                    outcome=Outcome.FAILED,
                    started_at=timezone.now().timestamp(),
                    reason=f"The process {describe_exit(status)}.",
                )
        elif record.outcome == Outcome.INCOMPLETE:
            log.error("The nightly backup lacks some files. Run `manage.py doctor` for details.")
            return False
        log.error(
            "The nightly backup failed and will be retried in an hour. Run `manage.py doctor` to "
            "see why."
        )
        return True
