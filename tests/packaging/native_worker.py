"""Builds the native worker, the program that volunteers' BOINC clients run, for tests.

The build takes seconds once the toolchain is cached.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from pymw_bridge.boinc.worker_build_folder import WorkerFolder

PACKAGING = Path(__file__).resolve().parents[2] / "packaging" / "worker"
LINUX = "x86_64-pc-linux-gnu"


def native_worker(folder: Path, platform: str = LINUX) -> WorkerFolder:
    """Build the native worker for `platform` into `folder`."""
    command = [PACKAGING / "build_native.py", "--platform", platform, "--to", folder]
    done = subprocess.run([sys.executable, *command], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return WorkerFolder.read(folder)
