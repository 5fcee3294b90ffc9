from __future__ import annotations

from typing import Any

from django.apps import AppConfig
from django.db import connection
from django.db.models.signals import post_migrate


class StandingsConfig(AppConfig):
    name = "tournament.standings"
    label = "standings"

    def ready(self) -> None:
        post_migrate.connect(_keep_missing, sender=self)


def _keep_missing(*, plan: Any = None, **_: Any) -> None:
    """After `migrate`, also when it had nothing to do: rows of a version that kept no totals get
    theirs. Not in a migration, which has other models than `keeping`; a migration that changes what
    is kept deletes the rows, and they are written anew here."""
    from django.db.migrations.executor import MigrationExecutor

    from tournament.ratings import asking
    from tournament.standings.keeping import keep_missing

    if plan is None:  # a test has emptied its database
        return
    executor = MigrationExecutor(connection)
    if not executor.migration_plan(executor.loader.graph.leaf_nodes()):
        keep_missing()
        asking.for_missing()
