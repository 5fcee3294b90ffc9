"""Tests of when the master process starts a nightly backup, and of what it does afterwards."""

from __future__ import annotations

import os
from datetime import timedelta

import pytest
from django.utils import timezone

from tests.subprocesses import await_gone
from tests.tournament.simulated_term import utc
from tournament.core.files import backup_status
from tournament.core.files.backup_status import Outcome, Status
from tournament.processes import subprocesses
from tournament.processes.backup import guard, schedule


@pytest.mark.parametrize(
    ("zone", "first_day", "expected"),
    [
        ("Europe/Berlin", "2026-10-24", ["24 01:00", "25 02:00", "26 02:00"]),
        ("Europe/Helsinki", "2026-10-24", ["24 00:00", "25 00:00", "26 01:00"]),  # 03:00 twice
        ("Europe/Helsinki", "2027-03-27", ["27 01:00", "28 01:00", "29 00:00"]),  # no 03:00
        ("Pacific/Auckland", "2026-12-01", ["01 14:00", "02 14:00", "03 14:00"]),
    ],
)
def test_a_backup_is_due_once_a_night(settings, zone, first_day, expected):
    settings.TIME_ZONE = zone
    start = utc(f"{first_day} 00:00")
    status, runs = Status(Outcome.COMPLETE, start.timestamp() - 1), []
    for now in (start + timedelta(minutes=n) for n in range(0, 3 * 24 * 60, 10)):
        if schedule.is_due(status, now):
            status = Status(Outcome.COMPLETE, now.timestamp())
            runs.append(f"{now:%d %H:%M}")
    assert runs == expected


@pytest.mark.parametrize(
    ("outcome", "minutes_ago", "is_due"),
    [
        (Outcome.COMPLETE, 5000, True),  # after downtime
        (Outcome.COMPLETE, -5000, True),  # after the clock was set back
        (Outcome.INCOMPLETE, 120, False),
        (Outcome.FAILED, 59, False),
        (Outcome.FAILED, 60, True),
        (Outcome.UNFINISHED, 59, False),
        (Outcome.UNFINISHED, 60, True),
    ],
)
def test_missed_and_failed_backups_are_made_up_for(outcome, minutes_ago, is_due):
    now = utc("2026-10-23 12:00")
    assert schedule.is_due(Status(outcome, now.timestamp() - 60 * minutes_ago), now) is is_due


@pytest.fixture
def children(settings, tmp_path, monkeypatch):
    """Return the children that have been started. Each one waits until it is killed."""

    def start_waiting(argv, **options):
        assert argv[-2:] == ["backup", "--nightly"]
        started.append(start(["sleep", "infinity"], **options))
        return started[-1]

    settings.BACKUP_DIR = tmp_path / "backups"
    start, started = subprocesses.start, []
    monkeypatch.setattr(subprocesses, "start", start_waiting)
    monkeypatch.setattr(schedule, "FIRST_DELAY", 0)
    monkeypatch.setattr(schedule, "POLL_INTERVAL", 0)
    yield started
    for child in started:
        child.kill()
        child.wait()


def test_nothing_starts_while_off_starting_up_or_already_running(children, settings, monkeypatch):
    with guard.nightly_backup():
        schedule.NightlyBackups().step()
    with monkeypatch.context() as patch:
        patch.setattr(schedule, "FIRST_DELAY", 300)
        schedule.NightlyBackups().step()
    settings.BACKUP_DIR = None
    schedule.NightlyBackups().step()
    assert children == []


@pytest.mark.usefixtures("real_priorities")
def test_a_killed_run_is_logged_and_retried_after_an_hour_across_restarts(children, clock, caplog):
    task = schedule.NightlyBackups()
    task.step()
    task.step()
    (child,) = children
    assert os.getpriority(os.PRIO_PROCESS, child.pid) == 19
    assert os.sched_getscheduler(child.pid) == os.SCHED_IDLE
    child.kill()
    await_gone(child.pid)
    for one in (task, task, schedule.NightlyBackups()):
        one.step()
    assert [record.levelname for record in caplog.records] == ["ERROR"]
    assert "SIGKILL" in backup_status.read().reason
    assert len(children) == 1
    clock.shift(timedelta(hours=1))
    schedule.NightlyBackups().step()
    assert len(children) == 2


def test_an_incomplete_backup_is_logged_but_not_repeated(children, caplog):
    task = schedule.NightlyBackups()
    task.step()
    backup_status.update(outcome=Outcome.INCOMPLETE, started_at=timezone.now().timestamp())
    task.close()
    task.step()
    task.step()
    assert ["lacks" in record.message for record in caplog.records] == [True]
    assert (backup_status.read().outcome, len(children)) == (Outcome.INCOMPLETE, 1)
