"""Tests that an upgrade backs up and migrates an older database, and rejects a newer one."""

from __future__ import annotations

import os
import sqlite3
import subprocess
import sys
from contextlib import closing

import pytest

from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db

UPGRADE = (
    "import django; django.setup()\n"
    "from tournament.processes.migrate import bring_up_to_date\n"
    "bring_up_to_date(print)"
)


@pytest.fixture
def run(tmp_path):
    """Return a function that runs Python for a site with its own temporary database."""
    own = {"VAR_DIR": str(tmp_path / "var"), "DJANGO_SETTINGS_MODULE": "tournament.settings"}
    environment = {k: v for k, v in os.environ.items() if k != "DATABASE_URL"} | own

    def python(*arguments):
        return subprocess.run(
            [sys.executable, *arguments], cwd=ROOT, env=environment, capture_output=True, text=True
        )

    return python


def migration_count(path):
    with closing(sqlite3.connect(path)) as database:
        return database.execute("SELECT count(*) FROM django_migrations").fetchone()[0]


@pytest.mark.slow
def test_an_older_database_is_backed_up_and_migrated(run, tmp_path):
    assert run("-c", UPGRADE).stdout == ""  # creating a new database prints nothing
    file = tmp_path / "var" / "site.sqlite3"
    now = migration_count(file)
    assert run("manage.py", "migrate", "-v0", "replays", "zero").returncode == 0
    before = migration_count(file)
    output = run("-c", UPGRADE).stdout.splitlines()
    (copy,) = file.parent.glob("site-before-*.sqlite3")
    assert output[0].endswith(f" {copy}")
    assert f" {now - before} migrations" in output[1]
    assert (migration_count(copy), migration_count(file)) == (before, now)


@pytest.mark.slow
def test_a_database_from_a_newer_version_is_rejected(run, tmp_path):
    copy_migrated_db(tmp_path / "var")
    with closing(sqlite3.connect(tmp_path / "var" / "site.sqlite3")) as database:
        database.execute(
            "INSERT INTO django_migrations (app, name, applied) "
            "VALUES ('agents', '0999_later', '2030-01-01')"
        )
        database.commit()
    for arguments in (["migrate"], ["doctor"], ["up"]):
        done = run("manage.py", *arguments)
        assert done.returncode != 0
        assert "newer version" in done.stdout + done.stderr
        assert "agents.0999_later" in done.stdout + done.stderr
