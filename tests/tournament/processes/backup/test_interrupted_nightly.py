"""Tests that kill and stop real processes during a nightly backup."""

from __future__ import annotations

import os
import shutil
import signal
import sys
from contextlib import contextmanager

import pytest

from tests.subprocesses import Program, await_gone
from tests.tournament.processes.backup.conftest import Site
from tests.tournament.processes.backup.test_commands import WITHOUT_IMAGE
from tournament.processes.backup import archive

IMPATIENT_MASTER = """
import os, sys, django
django.setup()
from tournament.__main__ import main
from tournament.processes import subprocesses
from tournament.processes.backup import schedule

schedule.FIRST_DELAY = 0
schedule.is_due = lambda *arguments: True
schedule.NightlyBackups.has_lowest_priority = False  # It could starve beside other tests.
if child := os.environ["CHILD"]:
    subprocesses.manage_command = lambda *arguments: [sys.executable, "-c", child, *arguments]
main()
"""
HANGING_BACKUP = """
import os, signal, django
django.setup()
from tournament.__main__ import main
from tournament.processes.backup import creation

def hang(*arguments):
    print("halfway", os.getpid(), flush=True)
    signal.pause()

creation._add_store = hang
main()
"""
OLD = "nightly-2020-01-01.tar"


@pytest.fixture
def site(new_site):
    """Return a site that keeps one backup, and has one that is old."""
    site = new_site().fill("ada")
    (site.var / "boinc/uploads/ab/large").write_bytes(bytes(3 * archive.CHUNK))
    site.backups = site.folder / "backups"
    site.backups.mkdir()
    site.environment |= {"BACKUP_DIR": str(site.backups), "BACKUP_KEEP": "1", **WITHOUT_IMAGE}
    site.manage("backup", site.backups / OLD)
    return site


@contextmanager
def master(site, child=""):
    site.sql("UPDATE tournaments_masterseat SET owner = '', lease_until = NULL")
    variables = [f"{name}={value}" for name, value in site.environment.items()]
    variables.append(f"CHILD={child}")
    argv = ["env", "-i", *variables, sys.executable, "-c", IMPATIENT_MASTER, "master"]
    with Program([*argv, "--workers", "1"]) as program:
        yield program


@contextmanager
def halfway(site):
    """Yield a master, and the PID of its backup, which hangs after writing part of its file."""
    with master(site, HANGING_BACKUP) as program:
        yield program, int(program.await_line(r"halfway (\d+)")[1])


@pytest.mark.database
def test_killing_the_site_during_a_scheduled_backup_loses_nothing(site, tmp_path):
    old = (site.backups / OLD).read_bytes()
    with halfway(site) as (program, child):
        os.kill(child, signal.SIGKILL)
        program.await_line("ERROR.*The nightly backup failed")
    for ending in (signal.SIGKILL, signal.SIGTERM):
        with halfway(site) as (program, child):
            program.process.send_signal(ending)
            program.await_end()
            await_gone(child)
        assert (site.backups / OLD).read_bytes() == old
        (leftover,) = site.backups.glob(".*")  # Leftovers do not add up.
        assert leftover.stat().st_size > archive.CHUNK

    site.sql("UPDATE accounts_user SET username = 'eve'")
    with master(site) as program:
        program.await_line("Saved and verified")
    (new,) = site.backups.iterdir()
    copy = Site(tmp_path / "copy")
    copy.manage("restore", new)
    assert copy.sql("SELECT username FROM accounts_user") == [("eve",)]
    assert copy.files().items() >= {one for one in site.files().items() if "var/" in one[0]}


@pytest.mark.database
def test_a_restore_stops_a_scheduled_backup_and_rotation_continues(site):
    with halfway(site) as (program, child):
        site.manage("restore", site.backups / OLD, "--overwrite")
        assert program.await_end() == 0
        await_gone(child)
    site.manage("backup", "--nightly")
    assert [path.name != OLD for path in site.backups.iterdir()] == [True]


def test_a_kill_after_any_step_leaves_a_good_backup(site):
    old = (site.backups / OLD).read_bytes()
    for step in ("tables:dump", "manifest:verify", "destination:sync_folder"):
        site.kill_after(step, "backup", "--nightly")
        assert (site.backups / OLD).read_bytes() == old
    site.manage("backup", "--nightly")
    (new,) = site.backups.iterdir()

    shutil.rmtree(site.var)
    lost = Site(site.folder).fill()
    assert "The site is empty" in lost.manage(
        "backup", "--nightly", status=2, BACKUP_DIR=str(site.backups)
    )
    lost.manage("restore", new)
    lost.manage("backup", "--nightly", BACKUP_DIR=str(site.backups))
