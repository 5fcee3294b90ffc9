"""Benchmark of the CPU time of the quick tests, compared with those of release 0.16.0.

    python -m benchmarks quick_tests

The last commit and the release each run their own tests in a new clone, as in CI. They run at the
same time, so that both meet the same load. The time includes collection and child processes, but
not the linters or the creation of the runtime image and the empty database.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.cpus import usable_cpus

ROOT = Path(__file__).resolve().parents[1]
RELEASE, MAX_RATIO = "6d10c03d", 0.8
_QUICK = "not (slow or stack or browser or numpy or system or conda)"
_VARIABLES = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}


def run() -> Iterator[dict[str, Any]]:
    workers = str(usable_cpus() + 1)
    options = {RELEASE: ["-n", workers, "--dist", "worksteal"], "HEAD": ["--workers", workers]}
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor() as pool:
        os.chmod(folder, 0o755)  # some tests start programs as another user
        clones = list(pool.map(lambda commit: _clone(commit, Path(folder, commit)), options))
        before, after = pool.map(_cpu_seconds, clones, options.values())
    yield {"name": "quick tests", "value": after, "unit": "s"}
    yield {"name": "… relative to 0.16.0", "value": after / before, "at_most": MAX_RATIO}


def _clone(commit: str, clone: Path) -> Path:
    subprocess.run(["git", "clone", "-q", ROOT, clone], check=True)
    subprocess.run(["git", "checkout", "-q", commit], cwd=clone, check=True)
    (clone / ".venv").symlink_to(sys.prefix)
    (clone / "var").mkdir()
    (clone / "var" / "images").symlink_to(ROOT / "var" / "images")
    _python(clone, "compileall", "-q", "-x", "/(agents|starters)/", "pacman_engine", "pymw_bridge")
    _python(clone, "pacman_engine", "image", "build")
    _python(clone, "tests.migrated_db")
    return clone


def _python(clone: Path, *module: str) -> str:
    command = [sys.executable, "-m", *module]
    return subprocess.check_output(command, cwd=clone, env=_VARIABLES, text=True).strip()


def _cpu_seconds(clone: Path, options: list[str]) -> float:
    command = [Path(sys.executable).with_name("pytest"), "-q", "-m", _QUICK, *options]
    with tempfile.TemporaryDirectory(dir=_python(clone, "tests.memory_folder")) as folder:
        os.chmod(folder, 0o755)
        variables = _VARIABLES | {"TMPDIR": folder}
        with subprocess.Popen(command, cwd=clone, env=variables, stdout=sys.stderr) as process:
            _, status, usage = os.wait4(process.pid, 0)
    if status:
        raise SystemExit(f"The tests of {clone.name} failed, so their time would mislead.")
    return usage.ru_utime + usage.ru_stime
