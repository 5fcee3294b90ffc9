"""Hashes of everything that can change a suite's result: files, variables and programs."""

from __future__ import annotations

import hashlib
import os
import platform
import re
import shutil
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from importlib.util import cache_from_source
from pathlib import Path

_CACHES = {"__pycache__", ".hypothesis", ".mypy_cache", ".pytest_cache", ".ruff_cache"}
_TOP_LEVEL_OUTPUT = {".git", ".import_linter_cache", ".venv", "var"}
_QUOTED_VARIABLE = re.compile(rb"""["']([A-Z][A-Z0-9_]+)["']""")
_LIBRARIES_VARIABLE = re.compile(r"(PYTHON|PYTEST|HYPOTHESIS|DJANGO|LANG|LC_|LD_|TZ$|PATH$)")
_INSTALLED = (
    "conda/installed",
    "mysql/*/installed",
    "pythons/*/installed",
    "biome/installed.json",
    "identity-providers/*/installed.json",
)
"""The files in `var/` in which the set-up scripts record what they have installed."""
_PACKAGE_DATABASES = ("/var/lib/dpkg/status", "/var/lib/rpm/rpmdb.sqlite")


def checkout_files(root: Path) -> list[str]:
    """Return every file that is not output, even one that Git ignores, such as `.env`."""
    found = []
    for folder, folders, files in os.walk(root):
        omitted = _CACHES | _TOP_LEVEL_OUTPUT if Path(folder) == root else _CACHES
        folders[:] = [name for name in folders if name not in omitted]
        links = [name for name in folders if Path(folder, name).is_symlink()]
        prefix = Path(folder).relative_to(root)
        found += [(prefix / name).as_posix() for name in (*files, *links) if name not in omitted]
    return sorted(found)


def hashes(root: Path, files: Iterable[str], environment: Mapping[str, str]) -> dict[str, str]:
    """Return a hash for each group of inputs, by a name that explains why a suite is stale.

    A variable is an input if one of the Python files quotes its name. Others, such as a terminal's
    ID, differ between shells without changing any result.
    """
    groups: defaultdict[str, list[object]] = defaultdict(list)
    quoted: set[bytes] = set()
    for name in files:
        path = root / name
        content = path.read_bytes() if path.is_file() else b""
        link = path.is_symlink() and os.readlink(path)
        entry = name, os.access(path, os.X_OK), link, hashlib.sha256(content).hexdigest()
        groups["/".join(name.split("/")[:2])].append(entry)
        if name.endswith(".py"):
            quoted.update(_QUOTED_VARIABLE.findall(content))
    for name, value in environment.items():
        if os.fsencode(name) in quoted or _LIBRARIES_VARIABLE.match(name):
            groups[f"${name}"].append(value)
    groups["Python packages"] = sorted(
        one.name for folder in sys.path for one in Path(folder).glob("*.dist-info")
    )
    groups["programs"] = [*_programs(root)]
    groups["machine"] = [sys.version, platform.release(), os.geteuid(), os.cpu_count(), str(root)]
    return {name: hashlib.sha256(ascii(one).encode()).hexdigest() for name, one in groups.items()}


def _programs(root: Path) -> Iterator[object]:
    lists = [path for pattern in _INSTALLED for path in sorted((root / "var").glob(pattern))]
    for path in (*lists, *map(Path, _PACKAGE_DATABASES)):
        if path.exists():
            yield str(path), hashlib.sha256(path.read_bytes()).hexdigest()


def write_times(root: Path, files: Iterable[str]) -> dict[str, int]:
    """Return stamps that also reveal an edit which was undone while the tests ran."""
    return {name: (root / name).lstat().st_ctime_ns for name in files}


def copy_files(root: Path, files: Sequence[str], copy: Path) -> None:
    """Make `copy` a checkout that has only `files`, so that a test cannot read any other."""
    shutil.rmtree(copy, ignore_errors=True)
    bytecode = [cache_from_source(name) for name in files if name.endswith(".py")]
    for name in (*files, *(one for one in bytecode if (root / one).exists())):
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(root / name, copy / name, follow_symlinks=False)
    for name in (".venv", "var"):
        (copy / name).symlink_to(root / name)
