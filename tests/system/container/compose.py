"""Evaluates `compose.yaml` with `docker-compose config`, which needs no Docker engine."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

from tests import conda_programs
from tests.live_site import ROOT

PASSWORD = 'p@ss:w/rd #1 $HOME ${x} 100%41 "?&'
SETTINGS = f"SITE_URL=https://contest.example\nDATABASE_PASSWORD='{PASSWORD}'\n"


def config(folder: Path, settings: str) -> subprocess.CompletedProcess[str]:
    """Evaluate a copy of `compose.yaml` in `folder`, with `settings` as its `.env` file."""
    shutil.copy(ROOT / "compose.yaml", folder)
    (folder / ".env").write_text(settings)
    command = [conda_programs.find("docker-compose"), "config", "--format=json"]
    return subprocess.run(
        command, cwd=folder, env={"HOME": str(folder)}, capture_output=True, text=True
    )


def services(folder: Path, settings: str = SETTINGS) -> dict[str, Any]:
    done = config(folder, settings)
    assert (done.returncode, done.stderr) == (0, "")
    return json.loads(done.stdout.replace("$$", "$"))["services"]  # the output escapes every $
