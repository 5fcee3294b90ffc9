"""An upgrade says what it does to the database and keeps a copy; what is newer is left alone."""

from __future__ import annotations

import os
import sqlite3
import subprocess
import sys
from contextlib import closing

import pytest

from tests.live_site import ROOT
from tests.migrated_db import give_tables

UPGRADE = (
    "import django; django.setup()\n"
    "from tournament.processes.migrate import bring_up_to_date\n"
    "bring_up_to_date(print)"
)


@pytest.fixture
def run(tmp_path):
    """A Python command for a site with a database of its own."""
    own = {"VAR_DIR": str(tmp_path / "var"), "DJANGO_SETTINGS_MODULE": "tournament.settings"}
    environment = {k: v for k, v in os.environ.items() if k != "DATABASE_URL"} | own

    def python(*words):
        return subprocess.run(
            [sys.executable, *words], cwd=ROOT, env=environment, capture_output=True, text=True
        )

    return python


def steps(path):
    with closing(sqlite3.connect(path)) as database:
        return database.execute("SELECT count(*) FROM django_migrations").fetchone()[0]


@pytest.mark.slow
def test_an_older_database_is_copied_and_then_brought_up_to_date(run, tmp_path):
    assert run("-c", UPGRADE).stdout == ""  # a new one needs no words
    file = tmp_path / "var" / "site.sqlite3"
    now = steps(file)
    assert run("manage.py", "migrate", "-v0", "replays", "zero").returncode == 0
    before = steps(file)
    told = run("-c", UPGRADE).stdout.splitlines()
    (copy,) = file.parent.glob("site-before-*.sqlite3")
    assert told[0].endswith(f" {copy}")
    assert f" {now - before} migrations" in told[1]
    assert (steps(copy), steps(file)) == (before, now)


@pytest.mark.slow
def test_a_database_of_a_newer_version_is_left_as_it_is(run, tmp_path):
    give_tables(tmp_path / "var")
    with closing(sqlite3.connect(tmp_path / "var" / "site.sqlite3")) as database:
        database.execute(
            "INSERT INTO django_migrations (app, name, applied) "
            "VALUES ('agents', '0999_later', '2030-01-01')"
        )
        database.commit()
    for words in (["migrate"], ["doctor"], ["up"]):
        done = run("manage.py", *words)
        assert done.returncode != 0
        assert "newer version" in done.stdout + done.stderr
        assert "agents.0999_later" in done.stdout + done.stderr
