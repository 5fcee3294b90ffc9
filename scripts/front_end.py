"""Script that checks templates with djLint, and style sheets and scripts with Biome.

Usage: python -m scripts.front_end [--fix]

It checks every file except those in `scripts/unchecked_front_end.txt`, which are older than the
checks. With `--fix`, Biome also formats the files and applies its safe fixes.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
DJLINT = Path(sys.executable).with_name("djlint")
BIOME = ROOT / "var/biome/node_modules/.bin/biome"
_PATTERNS = ("templates/**/*.html", "static/css/**/*.css", "static/js/**/*.js")


def unchecked_files() -> dict[str, list[str]]:
    """Return each older file's path, with the unset variables that it may read."""
    lines = (ROOT / "scripts/unchecked_front_end.txt").read_text("utf-8").splitlines()
    rows = (line.split() for line in lines if line and not line.startswith("#"))
    return {path: variables for path, *variables in rows}


def checked_files(root: Path = ROOT) -> list[str]:
    found = {path.relative_to(root).as_posix() for one in _PATTERNS for path in root.glob(one)}
    return sorted(found.difference(unchecked_files()))


def check(root: Path = ROOT, *, fix: bool = False) -> bool:
    """Print the tools' findings, and return True if there are none."""
    files = checked_files(root)
    templates = [name for name in files if name.endswith(".html")]
    assets = [name for name in files if not name.endswith(".html")]
    biome = [BIOME, "check", "--error-on-warnings", *["--write"] * fix]
    return _passes([DJLINT, "--lint"], templates, root) & _passes(biome, assets, root)


def _passes(command: Sequence[str | Path], files: list[str], root: Path) -> bool:
    return not files or subprocess.run([*command, *files], cwd=root).returncode == 0


if __name__ == "__main__":
    sys.exit(not check(fix="--fix" in sys.argv[1:]))
