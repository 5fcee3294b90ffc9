"""Tests that an upgrade backs up and migrates an older database, and rejects a newer one."""

from __future__ import annotations

import os
import re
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


def test_an_older_database_is_backed_up_and_migrated(run, tmp_path):
    assert "Upgrading" not in run("-c", UPGRADE).stdout
    file = tmp_path / "var" / "site.sqlite3"
    now = migration_count(file)
    assert run("manage.py", "migrate", "-v0", "replays", "zero").returncode == 0
    before = migration_count(file)
    output = run("-c", UPGRADE).stdout.splitlines()
    (copy,) = file.parent.glob("site-before-*.sqlite3")
    assert output[0].endswith(f" {copy}")
    assert f" {now - before} migrations" in output[1]
    assert len(output) == 2 + now - before
    assert (migration_count(copy), migration_count(file)) == (before, now)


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


def schema_and_rows(path):
    """Return each table's columns, indexes, foreign keys, named constraints and number of rows."""
    with closing(sqlite3.connect(path)) as database:

        def rows(sql):
            return database.execute(sql).fetchall()

        def indexes(table):
            for _, name, unique, _, partial in rows(f"PRAGMA index_list({table})"):
                yield unique, partial, [row[2] for row in rows(f"PRAGMA index_info('{name}')")]

        return {
            table: (
                {row[1:] for row in rows(f"PRAGMA table_info({table})")},
                sorted(indexes(table)),
                {row[2:] for row in rows(f"PRAGMA foreign_key_list({table})")},
                set(re.findall(r'CONSTRAINT "(\w+)"', sql)),
                rows(f"SELECT count(*) FROM {table}"),
            )
            for table, sql in rows("SELECT name, sql FROM sqlite_master WHERE type = 'table'")
            if table != "sqlite_sequence"
        }


def test_a_quickly_created_database_equals_a_migrated_one_and_is_upgraded_later(run, tmp_path):
    quickly = UPGRADE.replace("bring_up_to_date", "prepare_quickly")
    assert run("-c", quickly).returncode == 0
    copy_migrated_db(tmp_path / "migrated")
    expected = schema_and_rows(tmp_path / "migrated" / "site.sqlite3")
    assert schema_and_rows(tmp_path / "var" / "site.sqlite3") == expected
    assert run("manage.py", "migrate", "-v0", "replays", "zero").returncode == 0
    assert run("-c", quickly).returncode == 0
    assert schema_and_rows(tmp_path / "var" / "site.sqlite3") == expected
