"""Tests that a migration on MariaDB, which cannot roll back its tables, survives a stop or kill."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from contextlib import closing
from urllib.parse import parse_qs, urlsplit

import pytest

from tests import mariadb
from tests.live_site import ROOT

pytestmark = [pytest.mark.system, pytest.mark.xdist_group("migration")]

INTERRUPTED = """
import os, sys, django
django.setup()
from django.core.management import call_command
from django.db import connection
number, moment, text = int(sys.argv[1]), sys.argv[2], sys.argv[3]

def interrupt(execute, sql, *rest):
    global text
    is_due = text and text in sql
    text = "" if is_due else text
    if is_due and moment == "before":
        os.kill(os.getpid(), number)
    result = execute(sql, *rest)
    if is_due and moment == "after":
        os.kill(os.getpid(), number)
    return result

with connection.execute_wrapper(interrupt):
    call_command("migrate", "auth", verbosity=0)
"""


class Site:
    def __init__(self, url, var):
        self._socket = parse_qs(urlsplit(url).query)["unix_socket"][0]
        self._name = urlsplit(url).path[1:]
        own = {"VAR_DIR": str(var), "DJANGO_SETTINGS_MODULE": "tournament.settings"}
        self._environment = {**os.environ, **own, "DATABASE_URL": url}

    def python(self, *arguments):
        command = [sys.executable, *map(str, arguments)]
        return subprocess.run(
            command, cwd=ROOT, env=self._environment, capture_output=True, text=True
        )

    def migrate(self):
        return self.python("manage.py", "migrate", "auth", "--skip-checks")

    def interrupt(self, number, moment, text):
        done = self.python("-c", INTERRUPTED, int(number), moment, text)
        assert done.returncode == -number, done.stderr

    def sql(self, statement):
        import MySQLdb  # imported late, because the fast tests do not need this driver

        options = {"user": "root", "database": self._name, "autocommit": True}
        with closing(MySQLdb.connect(unix_socket=self._socket, **options)) as connection:
            cursor = connection.cursor()
            cursor.execute(statement)
            rows = cursor.fetchall()
            while cursor.nextset():
                pass
            return rows

    def empty(self):
        self.sql(f"DROP DATABASE {self._name}; CREATE DATABASE {self._name}")

    def state(self):
        tables = [name for (name,) in self.sql("SHOW TABLES") if name != "django_migrations"]
        schema = {name: self.sql(f"SHOW CREATE TABLE {name}") for name in tables}
        return schema, sorted(self.sql("SELECT app, name FROM django_migrations"))


@pytest.fixture(scope="module")
def migrated(tmp_path_factory):
    """A site, and the state of its database after a migration that was not interrupted."""
    with mariadb.server() as url:
        site = Site(url, tmp_path_factory.mktemp("var"))
        assert site.migrate().returncode == 0
        yield site, site.state()


@pytest.fixture
def site(migrated):
    migrated[0].empty()
    return migrated[0]


def test_sigterm_ends_the_command_after_the_current_migration(site, migrated):
    site.interrupt(signal.SIGTERM, "before", "CREATE TABLE `auth_group`")
    assert [row for row in site.state()[1] if row[0] != "contenttypes"] == [
        ("auth", "0001_initial")
    ]
    assert site.migrate().returncode == 0
    assert site.state() == migrated[1]


def test_a_killed_migration_continues_at_the_next_start(site, migrated, tmp_path):
    site.interrupt(signal.SIGKILL, "after", "CREATE TABLE `auth_permission`")
    site.interrupt(signal.SIGKILL, "before", "CREATE TABLE `auth_group`")
    site.interrupt(signal.SIGKILL, "after", "FOREIGN KEY")
    assert "unfinished" in site.python("manage.py", "backup", tmp_path / "backup.tar").stderr
    site.interrupt(signal.SIGKILL, "after", "ALTER TABLE `auth_group` MODIFY")
    assert site.migrate().returncode == 0
    assert site.state() == migrated[1]


def test_the_journal_is_not_trusted_after_an_older_dump_was_loaded(site, migrated):
    site.interrupt(signal.SIGKILL, "before", "CREATE TABLE `auth_group`")
    site.sql("DROP TABLE auth_permission")
    site.sql("DELETE FROM django_migrations WHERE app != 'contenttypes'")
    assert site.migrate().returncode == 0
    assert site.state() == migrated[1]


def test_tables_that_an_earlier_version_left_half_migrated_get_a_way_out(site):
    site.sql("CREATE TABLE auth_group (id INTEGER)")
    for _ in range(2):
        done = site.migrate()
        assert done.returncode == 2
        assert "restore --overwrite" in done.stderr
