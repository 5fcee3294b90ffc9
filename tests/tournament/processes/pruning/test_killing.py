"""Tests that killing `prune` loses nothing, and that the next run finishes its work."""

from __future__ import annotations

import sqlite3
import sys
from contextlib import closing

import pytest
from django.db import connection
from django.utils import timezone

from tests.subprocesses import Program
from tests.tournament.processes.pruning.helpers import released
from tournament.core.files import store


@pytest.mark.django_db(transaction=True)
@pytest.mark.usefixtures("practice")
def test_prune_can_be_killed_at_every_step(settings, tmp_path):
    store.put(b"in two forms", compress=True)
    released(b"in two forms")
    database = settings.VAR / "site.sqlite3"
    with closing(sqlite3.connect(database)) as copy:
        connection.connection.backup(copy)
    environment = {
        "VAR_DIR": str(settings.VAR),
        "DATABASE_URL": f"sqlite:///{database}",
        "IMAGES_DIR": str(tmp_path),
        "RETENTION_DAYS": str(settings.RETENTION_DAYS),
    }
    command = [sys.executable, "-m", f"{__package__}.killed_prune", timezone.now().isoformat()]
    with Program(command, environment) as program:
        assert program.await_end() == 0, "\n".join(program.lines)
        assert int(program.await_line(r"killed (\d+) times")[1]) > 20
