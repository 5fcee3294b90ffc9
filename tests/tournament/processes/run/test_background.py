"""Tests that one failing background task of a run does not stop the others."""

from __future__ import annotations

import json
import os
import subprocess
import sys

from tests.live_site import ROOT
from tests.migrated_db import copy_migrated_db

SCRIPT = """
import json, os, django; django.setup()
from tournament.core.background import work
from tournament.processes.run.background import run_tasks
from tournament.results.ratings.models import Refresh

def unreliable(row):
    if row.pk == 2:
        os.kill(os.getpid(), 9)
    if row.pk == 4:
        raise ValueError("broken")
    work.finish(row)

Refresh.objects.bulk_create(Refresh(pk=pk, course_id=1) for pk in range(1, 7))
outcomes = []
for runner in (unreliable, work.finish):
    errors = run_tasks(Refresh.objects.all(), runner, label="Tasks", workers=2)
    outcomes.append([sorted(errors), Refresh.objects.filter(state="done").count()])
print(json.dumps(outcomes))
"""


def test_tasks_that_raise_or_kill_their_process_fail_alone_and_are_retried_later(tmp_path):
    copy_migrated_db(tmp_path)
    site = {"VAR_DIR": str(tmp_path), "DATABASE_URL": ""}
    done = subprocess.run(
        [sys.executable, "-c", SCRIPT], cwd=ROOT, env=os.environ | site, capture_output=True
    )
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout.splitlines()[-1]) == [[[2, 4], 4], [[], 6]]
