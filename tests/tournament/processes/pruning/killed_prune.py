"""Run `prune` on copies of a site, and send it SIGKILL at each of its steps in turn.

    python -m tests.tournament.processes.pruning.killed_prune TIME

`VAR_DIR` must hold an SQLite site. A step is the moment before or after a write to the database or
the deletion of a file. Each run is a fork of this process, so Django starts only once.
"""

from __future__ import annotations

import itertools
import os
import shutil
import signal
import sys
from datetime import datetime, timedelta
from pathlib import Path

import django
import time_machine


def main() -> None:
    from django.conf import settings
    from django.db import connection

    from tests.tournament.queries import referenced_files
    from tournament.core.files import store
    from tournament.domain.files.models import ReleasedFile
    from tournament.domain.files.references import missing_files
    from tournament.processes.pruning.sweep import prune

    original = shutil.copytree(settings.VAR, f"{settings.VAR}-original")
    prune(grace=timedelta(0))
    expected = referenced_files()
    for step in itertools.count():
        connection.close()
        shutil.rmtree(settings.VAR)
        shutil.copytree(original, settings.VAR)
        if not (child := os.fork()):
            _die_at(step)
            prune(grace=timedelta(0))
            os._exit(0)
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        assert status in (0, -signal.SIGKILL), status
        assert not missing_files(store.names()), step
        assert all(store.is_intact(*file) for file in store.files()), step
        prune(grace=timedelta(0))
        assert store.names() == referenced_files() == expected, step
        assert not ReleasedFile.objects.exists(), step
        if status == 0:
            print(f"killed {step} times")
            return


def _die_at(step: int) -> None:
    from django.db import connection

    steps, unlink = itertools.count(), Path.unlink

    def counted(action, *arguments):
        if next(steps) == step:
            os.kill(os.getpid(), signal.SIGKILL)
        result = action(*arguments)
        if next(steps) == step:
            os.kill(os.getpid(), signal.SIGKILL)
        return result

    def around_sql(execute, sql, *rest):
        is_write = sql.startswith(("INSERT", "UPDATE", "DELETE"))
        return counted(execute, sql, *rest) if is_write else execute(sql, *rest)

    Path.unlink = lambda path: counted(unlink, path)
    connection.execute_wrappers.append(around_sql)


if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "tournament.settings"
    django.setup()
    with time_machine.travel(datetime.fromisoformat(sys.argv[1])):
        main()
