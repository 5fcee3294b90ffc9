"""The `doctor` command's checks for unapplied migrations and missing programs and packages."""

from __future__ import annotations

import importlib.util
import shutil

from django.db import DatabaseError, connection
from django.db.migrations.executor import MigrationExecutor

_PROGRAMS = {
    "mariadbd": "the MariaDB tests (Debian package: mariadb-server-core)",
    "chromium-headless-shell": "the browser tests (Debian package: chromium-headless-shell)",
}


def pending_migrations() -> list[str]:
    """Return a list with one message if the database is unreachable or has unapplied migrations."""
    try:
        executor = MigrationExecutor(connection)
    except DatabaseError as error:
        return [f"cannot access the database: {error}"]
    if executor.migration_plan(executor.loader.graph.leaf_nodes()):
        return ["the database has unapplied migrations; run `manage.py migrate`"]
    return []


def missing_tools() -> list[str]:
    """Return a message for each optional program or package that is missing, naming its purpose."""
    found = [
        f"{program} is not installed; it is only needed for {purpose}"
        for program, purpose in _PROGRAMS.items()
        if shutil.which(program, path="/usr/bin:/usr/sbin:/usr/local/bin:/usr/local/sbin") is None
    ]
    if importlib.util.find_spec("MySQLdb") is None:
        found.append("mysqlclient is not installed, so the site cannot use MySQL or MariaDB")
    return found
