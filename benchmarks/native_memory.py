"""Benchmark of one native match's peak memory, if both teams use their whole limit.

    python -m benchmarks native_memory

Memory is the sum of the proportional set sizes of `play` and its two jails, which takes root to
read. The reference is the same match in the sandbox. `NATIVE_PACKAGES` can name a folder with
another build of torch than the tests install.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from benchmarks.load.process_usage import proportional_memory
from benchmarks.soak.campaign.memory_use import FILLING_TEAM
from pacman_engine.teams.runners.native_packages import PACKAGES
from tests.native_packages import real_packages

MOVES, SAMPLE_SECONDS = 400, 0.1
_TORCH = "import torch\ntorch.nn.Linear(64, 64)(torch.ones(64))\n"
_CASES = (
    ("in the sandbox", "wasm", ""),
    ("native", "native", ""),
    ("native, with torch", "native", _TORCH),
)


def run() -> Iterator[dict[str, Any]]:
    packages = os.environ.get(PACKAGES) or str(real_packages())
    for name, backend, imports in _CASES:
        with tempfile.TemporaryDirectory() as folder:
            peak = _peak(Path(folder), imports + FILLING_TEAM, backend, packages)
        yield {"name": name, "value": peak, "unit": "MB"}


def _peak(folder: Path, source: str, backend: str, packages: str) -> float:
    team, result = folder / "myTeam.py", folder / "match.json"
    team.write_text(source, "utf-8")
    command = [sys.executable, "-m", "pacman_engine", "play", f"--red={team}", f"--blue={team}"]
    command += [f"--sandbox={backend}", f"--length={MOVES}", f"--json={result}"]
    environment, peak = {**os.environ, PACKAGES: packages}, 0.0
    with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as play:
        while play.poll() is None:
            with suppress(FileNotFoundError, ProcessLookupError):  # A process has just ended.
                peak = max(peak, proportional_memory(play.pid))
            time.sleep(SAMPLE_SECONDS)
    for log in json.loads(result.read_text("utf-8"))["logs"].values():
        if log["fault"]:
            raise SystemExit(f"A team did not finish its match: {log['fault']['message']}")
    return peak
