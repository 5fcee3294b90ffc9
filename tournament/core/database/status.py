"""The check that the database can be used, for `doctor` and the readiness endpoint."""

from __future__ import annotations

from django.db import DatabaseError, connection
from django.db.migrations.executor import MigrationExecutor


def pending_migrations() -> list[str]:
    """Return a list with one message if the database is unreachable or has unapplied migrations."""
    try:
        executor = MigrationExecutor(connection)
    except DatabaseError as error:
        return [f"cannot access the database: {error}"]
    if executor.migration_plan(executor.loader.graph.leaf_nodes()):
        return ["the database has unapplied migrations; run `manage.py migrate`"]
    return []
