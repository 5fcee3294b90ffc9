"""Checks of a release's nightly backups and of their record."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from django.test import Client, override_settings

from tests.system.released.comparison import HOST, difference

_TOKEN = "a-token-that-only-this-test-knows"


def nightly_backups(folder: Path, expected: dict[str, Any]) -> Iterator[str]:
    """Check that the site knows its last good backup, and which old ones the next backup keeps."""
    record, backups = folder / "site" / "nightly-backup.json", folder / "backups"
    record.write_text(record.read_text("utf-8").replace(expected["folder"], str(backups)), "utf-8")
    with override_settings(BACKUP_DIR=backups, METRICS_TOKEN=_TOKEN):
        metrics = Client(headers=HOST | {"Authorization": f"Bearer {_TOKEN}"}).get("/metrics").text
    times = re.findall(r"(?m)^pacman_backup_last_success_timestamp_seconds (\S+)", metrics)
    found = [round(float(one)) for one in times]
    yield from difference("the last good nightly backup", found, [round(expected["good_at"])])

    before = set(os.listdir(backups))
    done = subprocess.run(
        [sys.executable, "manage.py", "backup", "--nightly"],
        env=os.environ | {"BACKUP_DIR": str(backups), "BACKUP_KEEP": "1"},
        capture_output=True,
        text=True,
    )
    after = set(os.listdir(backups))
    if not any(name.endswith(".tar") for name in after - before):
        yield f"No nightly backup was made:\n{done.stdout}{done.stderr}"
    # The archive lacks some files. An incomplete backup must not replace the last good one.
    kept = [expected["good"]] if done.returncode else []
    yield from difference("the nightly backups that were kept", sorted(after & before), kept)
