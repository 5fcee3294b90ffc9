"""Selects tests for the changed files whose effect pytest-testmon cannot trace.

testmon sees only the Python code that runs in the test process. `python -m tests.affected` prints
the test files for uncommitted changes to anything else, one on each line.
"""

from __future__ import annotations

import subprocess
from collections.abc import Collection, Iterable
from pathlib import Path

from pacman_engine.runtime import recipe

ROOT = Path(__file__).resolve().parents[1]
TESTS = ROOT / "tests"
_DOCUMENTATION = ("tournament/web/guide", "system/architecture")


def files_for(changed: Iterable[str], in_image: Collection[str] = ()) -> list[Path]:
    """Return the test files for paths that are relative to the checkout."""
    folders = {folder for name in changed for folder in _folders(Path(name), in_image)}
    return sorted(file for folder in folders for file in folder.glob("test_*.py"))


def _folders(path: Path, in_image: Collection[str]) -> list[Path]:
    if path.suffix == ".md":
        return [TESTS / name for name in _DOCUMENTATION]
    if path.parts[0] == "templates":
        named = [*TESTS.glob(f"tournament/*/{path.parts[1]}")]
        return named or [TESTS / "tournament" / "web"]
    if path.parts[0] in ("pacman_engine", "pymw_bridge") and (
        path.suffix != ".py" or str(path) in in_image
    ):
        return [next(TESTS / one for one in path.parents if (TESTS / one).is_dir())]
    return []


def _uncommitted() -> list[str]:
    commands = (["diff", "--name-only", "HEAD"], ["ls-files", "--others", "--exclude-standard"])
    outputs = (subprocess.check_output(["git", *one], cwd=ROOT, text=True) for one in commands)
    return [line for output in outputs for line in output.splitlines()]


if __name__ == "__main__":
    for file in files_for(_uncommitted(), recipe().files):
        print(file.relative_to(ROOT))
