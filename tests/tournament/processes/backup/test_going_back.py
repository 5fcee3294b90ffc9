"""Tests for going back to an earlier version on MariaDB, and for upgrading again afterwards."""

from __future__ import annotations

import signal
import tarfile

import pytest

from tests import mariadb
from tests.tournament.processes.backup.conftest import Site
from tests.tournament.processes.test_interrupted_migration import INTERRUPTED
from tests.tournament.processes.test_interrupted_migration import Site as Database

pytestmark = [pytest.mark.system, pytest.mark.xdist_group("going-back")]


@pytest.fixture(scope="module")
def restored(tmp_path_factory, backup):
    """A site on MariaDB, a function that runs SQL on it, and the output of its restore.

    The replaced site had a later version's app, and a table that the operator had added.
    """
    with mariadb.server() as url:
        site = Site(tmp_path_factory.mktemp("site"))
        site.environment["DATABASE_URL"] = url
        sql = Database(url, site.var).sql
        site.manage("restore", backup)
        sql(
            "INSERT INTO django_migrations (app, name, applied) VALUES ('new_app', '0001', NOW());"
            "CREATE TABLE new_app_badge (id BIGINT PRIMARY KEY, user_id BIGINT,"
            " FOREIGN KEY (user_id) REFERENCES accounts_user (id));"
            "INSERT INTO new_app_badge VALUES (1, 1);"
            "CREATE TABLE new_notes (id INTEGER PRIMARY KEY); INSERT INTO new_notes VALUES (7)"
        )
        yield site, sql, site.manage("restore", "--overwrite", backup)


def test_a_restore_removes_the_tables_of_a_later_version_and_saves_their_rows(restored):
    site, sql, output = restored
    assert (sql("SHOW TABLES LIKE 'new%'"), "new_app_badge" in output) == ((("new_notes",),), True)
    assert sql("SELECT * FROM new_notes") == ((7,),)
    with tarfile.open(next(site.var.glob("before-restore-*.tar"))) as saved:
        assert any("new_app_badge" in name for name in saved.getnames())


def test_an_upgrade_replaces_leftover_tables_and_keeps_a_copy_of_their_rows(restored):
    site, sql, _ = restored
    sql(
        "DROP TABLE django_session;"
        "CREATE TABLE django_session (id BIGINT PRIMARY KEY, user_id BIGINT,"
        " FOREIGN KEY (user_id) REFERENCES accounts_user (id));"
        "INSERT INTO django_session VALUES (5, 1);"
        "DELETE FROM django_migrations WHERE app = 'sessions'"
    )
    site.manage("migrate", "--plan")
    site.manage("migrate", "sessions", status=2)  # fails, as an upgrade by an earlier version did
    assert sql("SELECT * FROM django_session") == ((5, 1),)
    output = site.manage("migrate")
    ((copy,),) = sql("SHOW TABLES LIKE 'leftover%'")
    assert (copy in output, sql(f"SELECT * FROM {copy}")) == (True, ((5, 1),))
    assert sql("SELECT session_key FROM django_session") == ()


def test_the_tables_of_an_interrupted_migration_are_not_leftovers(restored):
    site, sql, _ = restored
    sql("DROP TABLE django_session; DELETE FROM django_migrations WHERE app = 'sessions'")
    script, table = INTERRUPTED.replace('"auth"', '"sessions"'), "CREATE TABLE `django_session`"
    site.python("-c", script, int(signal.SIGKILL), "after", table, status=-signal.SIGKILL)
    assert "django_session" not in site.manage("migrate")
    assert sql("SELECT session_key FROM django_session") == ()
