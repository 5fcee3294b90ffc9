"""Benchmark of `make test` in a new clone, with its installation.

    python -m benchmarks quick_tests

Its unit is the wall time of the quick tests of release 0.23.0 on the same machine. That includes
their collection, but not the creation of the runtime image and the empty database.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.cpus import usable_cpus

ROOT = Path(__file__).resolve().parents[1]
RELEASE, MAX_RATIO = "6106fa79", 1.4
_QUICK = "not (slow or stack or browser or numpy or system or conda)"
_VARIABLES = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}


def run() -> Iterator[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)  # some tests start programs as another user
        release, head = (_clone(commit, Path(folder, commit)) for commit in (RELEASE, "HEAD"))
        unit = _quick_tests(release)
        yield {"name": "quick tests of 0.23.0", "value": unit, "unit": "s"}
        seconds = _seconds(head, ["make", "test"], PYTHON=os.path.realpath(sys.executable))
    yield {"name": "make test in a new clone", "value": seconds, "unit": "s"}
    yield {"name": "… in units", "value": seconds / unit, "at_most": MAX_RATIO}


def _clone(commit: str, clone: Path) -> Path:
    subprocess.run(["git", "clone", "-q", ROOT, clone], check=True)
    subprocess.run(["git", "checkout", "-q", commit], cwd=clone, check=True)
    return clone


def _quick_tests(clone: Path) -> float:
    (clone / ".venv").symlink_to(sys.prefix)
    (clone / "var").mkdir()
    for name in ("images", "biome"):
        (clone / "var" / name).symlink_to(ROOT / "var" / name)
    _python(clone, "compileall", "-q", "-x", "/(agents|starters)/", "pacman_engine", "pymw_bridge")
    _python(clone, "pacman_engine", "image", "build")
    _python(clone, "tests.migrated_db")
    pytest = str(Path(sys.executable).with_name("pytest"))
    with tempfile.TemporaryDirectory(dir=_python(clone, "tests.memory_folder")) as folder:
        os.chmod(folder, 0o755)
        # `--workers` is an option of the release's own pytest plugin.
        options = ["-q", "-m", _QUICK, "--workers", str(usable_cpus() + 1)]
        return _seconds(clone, [pytest, *options], TMPDIR=folder)


def _python(clone: Path, *module: str) -> str:
    command = [sys.executable, "-m", *module]
    return subprocess.check_output(command, cwd=clone, env=_VARIABLES, text=True).strip()


def _seconds(clone: Path, command: list[str], **variables: str) -> float:
    began = time.monotonic()
    if subprocess.run(command, cwd=clone, env=_VARIABLES | variables, stdout=sys.stderr).returncode:
        raise SystemExit(f"The tests of {clone.name} failed, so their time would mislead.")
    return time.monotonic() - began
