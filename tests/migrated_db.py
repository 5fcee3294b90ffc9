"""An empty SQLite database of the site. Migrating takes seconds, so all tests share one."""

from __future__ import annotations

import fcntl
import hashlib
import os
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
KEPT = ROOT / "var" / "test-tables"
_NEEDED = ("PATH", "HOME", "LANG", "LD_LIBRARY_PATH")


def give_tables(var: Path) -> None:
    """A copy of it, for the site whose VAR_DIR this is."""
    var.mkdir(mode=0o700, parents=True, exist_ok=True)
    (var / "site.sqlite3").write_bytes(_content())


@cache
def _content() -> bytes:
    return migrated(ROOT, KEPT)


def migrated(checkout: Path, kept: Path) -> bytes:
    """What `migrate` makes; made again when the site's code or its packages have changed."""
    digest = hashlib.sha256()
    for path in (*sorted(checkout.glob("tournament/**/*.py")), checkout / "requirements.txt"):
        digest.update(f"{path}\0".encode() + path.read_bytes())
    file = kept / f"{digest.hexdigest()}.sqlite3"
    kept.mkdir(parents=True, exist_ok=True)
    with (kept / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not file.exists():
            for older in kept.glob("*.sqlite3"):
                older.unlink()
            _migrate(checkout, file)
        return file.read_bytes()


def _migrate(checkout: Path, file: Path) -> None:
    """With no setting of the test that happens to be first: all others would get it."""
    plain = {name: os.environ[name] for name in _NEEDED if name in os.environ}
    command = [sys.executable, checkout / "manage.py", "migrate", "--skip-checks", "-v0"]
    with tempfile.TemporaryDirectory(dir=file.parent) as var:
        subprocess.run(command, env=plain | {"VAR_DIR": var}, check=True)
        Path(var, "site.sqlite3").rename(file)
