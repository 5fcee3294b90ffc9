"""Tests of `backup --nightly`: which backups stay, and what `doctor` says about them."""

from __future__ import annotations

import errno
import io
import os
import shutil
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.core.management import CommandError, call_command
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone

from tests.tournament.factories import add_agent
from tests.tournament.processes.test_lost_files import doctor
from tournament.core.files import backup_status, disk, store
from tournament.domain.agents.models import Team
from tournament.processes.backup import archive, guard, manifest, space
from tournament.processes.doctor import backups

pytestmark = [pytest.mark.database, pytest.mark.usefixtures("database_file")]
DAY = timedelta(days=1)


@pytest.fixture(autouse=True)
def _locks_in_order():
    """Skip the lock order check, which knows only the site's own tables."""


@pytest.fixture(autouse=True)
def folder(settings, tmp_path, clock, monkeypatch):
    settings.IMAGES, settings.BACKUP_DIR = tmp_path / "images", tmp_path / "backups"
    settings.BACKUP_KEEP = 2
    settings.BACKUP_DIR.mkdir()
    monkeypatch.setattr(disk, "MIN_FREE_BYTES", 1_000_000)
    return settings.BACKUP_DIR


@pytest.fixture
def code(database_file):
    """Give the site a team, and return the path of its submission."""
    team = Team.objects.create(name="Owls", slug="owls")
    return store.path(add_agent(team, sha256=store.put(b"code")).sha256)


@pytest.fixture
def new_database(database_file):
    """Return a function that makes the database look as if it had been created again."""
    first = MigrationRecorder.Migration.objects.earliest("applied")
    row = MigrationRecorder.Migration.objects.filter(pk=first.pk)
    yield lambda: row.update(applied=first.applied - DAY)
    row.update(applied=first.applied)


def nightly():
    """Run the command, and return its exit status."""
    try:
        call_command("backup", "--nightly", stdout=io.StringIO(), stderr=io.StringIO())
    except CommandError as error:
        return error.returncode
    except SystemExit as end:
        return end.code
    return 0


def days(folder):
    return sorted(int(path.stem[-2:]) for path in folder.glob("nightly-2026-10-??.tar"))


def contents(folder):
    return {path.name: path.read_bytes() for path in folder.iterdir()}


def warnings():
    return " ".join(backups.warnings(has_database=True))


def test_the_newest_backups_are_kept_and_other_files_are_left_alone(folder, code, clock):
    assert nightly() == 0
    first = folder / "nightly-2026-10-23.tar"
    assert first.stat().st_mode & 0o777 == 0o600
    others = {"by-hand.tar", "nightly-2026-10-01.tar.gz", "nightly-2099-01-01.tar"}
    for name in others:
        shutil.copy(first, folder / name)
    for wait in (DAY, DAY, timedelta(0)):
        clock.shift(wait)
        assert nightly() == 0
    assert set(contents(folder)) == {*others, "nightly-2026-10-24.tar", "nightly-2026-10-25.tar"}
    with (folder / "nightly-2026-10-25.tar").open("rb") as file:
        manifest.verify(file)
    assert warnings() == ""


def test_incomplete_backups_rotate_but_the_last_complete_one_stays(folder, code, clock, settings):
    settings.BACKUP_KEEP = 1
    nightly()
    good_at = backup_status.read().good_at
    code.unlink()
    for _ in range(2):
        clock.shift(DAY)
        assert nightly() == 1
    assert days(folder) == [23, 25]
    assert code.name in (folder / "nightly-2026-10-25.incomplete.txt").read_text()
    assert len(contents(folder)) == 3
    assert backup_status.read().good_at == good_at
    assert "without some files" in warnings()
    code.write_bytes(b"code")
    assert nightly() == 0
    assert list(contents(folder)) == ["nightly-2026-10-25.tar"]


def test_an_incomplete_backup_does_not_destroy_a_complete_one_of_the_same_day(folder, code):
    nightly()
    (complete,) = contents(folder).values()
    code.unlink()
    assert [nightly(), nightly()] == [1, 1]
    assert (folder / backup_status.read().good_name).read_bytes() == complete


def test_a_site_that_lost_its_database_never_replaces_the_old_backups(
    folder, code, clock, settings, new_database
):
    settings.BACKUP_KEEP = 1
    nightly()
    old = contents(folder)
    new_database()
    assert nightly() == 2  # Today's name is taken.
    clock.shift(DAY)
    for _ in range(2):
        assert nightly() == 0
        clock.shift(DAY)
    assert days(folder) == [23, 25]
    assert old.items() <= contents(folder).items()
    assert "never deleted: nightly-2026-10-23.tar" in warnings()


def test_an_empty_site_adds_no_backup_to_those_with_data(folder, clock):
    team = Team.objects.create(name="Owls", slug="owls")
    nightly()
    old = contents(folder)
    team.delete()
    clock.shift(DAY)
    assert nightly() == 2
    assert contents(folder) == old
    assert "The site is empty" in warnings()


def test_the_backup_of_an_empty_site_may_be_replaced_after_a_restore(folder, new_database):
    assert nightly() == 0
    new_database()
    Team.objects.create(name="Owls", slug="owls")
    assert (nightly(), days(folder), warnings()) == (0, [23], "")


def test_an_unreadable_file_is_reported_and_kept(folder, code, settings):
    settings.BACKUP_KEEP = 1
    (folder / "nightly-2026-10-01.tar").write_bytes(b"damaged")
    assert (nightly(), days(folder)) == (0, [1, 23])
    assert "nightly-2026-10-01.tar" in warnings()


def test_doctor_warns_before_the_disk_is_too_small_for_a_backup(folder, code, clock, monkeypatch):
    nightly()
    old, size = contents(folder), space.estimate()
    assert size >= sum(map(len, old.values()))
    usage = SimpleNamespace(free=disk.MIN_FREE_BYTES + size * 3 // 2)
    monkeypatch.setattr(shutil, "disk_usage", lambda path: usage)
    assert "will soon be too small" in warnings()
    usage.free = disk.MIN_FREE_BYTES + size // 2
    clock.shift(DAY)
    assert nightly() == 2
    assert contents(folder) == old
    assert "must stay free for the site" in warnings()


def test_a_disk_that_fills_up_during_a_run_costs_no_backup(folder, code, settings, monkeypatch):
    def fail(writer):
        raise OSError(errno.ENOSPC, "No space left on device")

    settings.BACKUP_KEEP = 1
    nightly()
    old = contents(folder)
    store.put(os.urandom(2 * archive.CHUNK))
    with monkeypatch.context() as patch:
        free = iter([10**12, 0])
        patch.setattr(shutil, "disk_usage", lambda path: SimpleNamespace(free=next(free)))
        assert nightly() == 2
    assert "was stopped" in warnings()
    monkeypatch.setattr(archive.Writer, "finish", fail)
    assert nightly() == 2
    assert "is full" in warnings()
    assert contents(folder) == old


def test_a_missing_folder_is_reported_and_not_created(folder, settings):
    folder.rmdir()
    assert "does not exist" in warnings()
    assert (nightly(), folder.exists()) == (2, False)
    settings.BACKUP_DIR = None
    assert nightly() == 2


def test_only_one_runs_at_a_time():
    backup_status.update(outcome=backup_status.Outcome.UNFINISHED)
    with guard.nightly_backup():
        assert (nightly(), warnings()) == (2, "")
    assert "interrupted" in warnings()


def test_doctor_reports_the_age_without_changing_its_exit_status(folder, clock, settings):
    nightly()
    assert backup_status.read().good_at == timezone.now().timestamp()
    clock.shift(timedelta(hours=35))
    assert warnings() == ""
    clock.shift(timedelta(hours=2))
    late = doctor()
    assert "backup is 1 day, 13 hours old" in late
    assert "backups: There has been no good backup" in late
    (folder / "nightly-2026-10-23.tar").unlink()
    assert "no longer in BACKUP_DIR" in warnings()
    settings.BACKUP_DIR = None
    off = doctor()
    assert ("Nightly backups are off" in off, "backups:" in off) == (True, False)
    assert late.endswith("exit 1") == off.endswith("exit 1")
