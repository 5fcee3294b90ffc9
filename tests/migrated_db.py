"""An empty, migrated SQLite database that is cached for all tests, because migrating is slow."""

from __future__ import annotations

import fcntl
import hashlib
import os
import sqlite3
import subprocess
import sys
import tempfile
from contextlib import closing
from functools import cache, partial
from pathlib import Path

from pymw_bridge.interpreter.import_graph import module_file, sources
from tests.saved_databases import SAVED_DATABASES

ROOT = Path(__file__).resolve().parents[1]
CACHE_DIR = ROOT / SAVED_DATABASES / "empty-sqlite"
OPEN_COURSES = "UPDATE courses_course SET anyone_joins = 1, is_private = 0"
_INHERITED_VARIABLES = ("PATH", "HOME", "LANG", "LD_LIBRARY_PATH")
_SOURCES = (
    "requirements.txt",
    "constraints.txt",
    "tournament/core/database/*.py",
    "tournament/processes/startup.py",  # its signal handlers run with `migrate`
    "tournament/settings.py",
)


def copy_migrated_db(var: Path) -> None:
    """Copy the migrated database into `var`, the `VAR_DIR` of a test site."""
    var.mkdir(mode=0o700, parents=True, exist_ok=True)
    (var / "site.sqlite3").write_bytes(_content())


def open_first_course(var: Path) -> None:
    """Make the site's course open, for tests whose people simply sign up or look at its pages."""
    with closing(sqlite3.connect(var / "site.sqlite3")) as database, database:
        database.execute(OPEN_COURSES)


@cache
def _content() -> bytes:
    return migrated_db_bytes(ROOT, CACHE_DIR)


def migrated_db_bytes(checkout: Path, cache_dir: Path) -> bytes:
    """Return the contents of a freshly migrated SQLite file, cached in `cache_dir`.

    The cache is rebuilt when a migration, a module that one imports, or one of `_SOURCES` changes.
    A broader key would make every edit wait for a migration.
    """
    digest = hashlib.sha256()
    for path in sorted(_sources(checkout)):
        digest.update(f"{path.relative_to(checkout)}\0".encode() + path.read_bytes())
    file = cache_dir / f"{digest.hexdigest()}.sqlite3"
    cache_dir.mkdir(parents=True, exist_ok=True)
    with (cache_dir / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not file.exists():
            for older in cache_dir.glob("*.sqlite3"):
                older.unlink()
            _migrate(checkout, file)
        return file.read_bytes()


def _sources(checkout: Path) -> set[Path]:
    """Each imported module stands for its folder, because relative imports are not followed."""
    migrations = (
        ".".join(path.relative_to(checkout).with_suffix("").parts)
        for path in checkout.glob("tournament/**/migrations/*.py")
    )
    imported = map(Path, sources(migrations, partial(module_file, checkout)))
    folders = {f"{path.parent}/*.py" for path in imported if path.stem != "__init__"}
    return {path for pattern in (*_SOURCES, *folders) for path in checkout.glob(pattern)}


def _migrate(checkout: Path, file: Path) -> None:
    """Run `migrate` in a minimal environment, and store the database as `file`.

    All tests share the result, so the settings of the test that happens to run first must not
    affect it.
    """
    plain = {name: os.environ[name] for name in _INHERITED_VARIABLES if name in os.environ}
    command = [sys.executable, checkout / "manage.py", "migrate", "--skip-checks", "-v0"]
    with tempfile.TemporaryDirectory(dir=file.parent) as var:
        subprocess.run(command, env=plain | {"VAR_DIR": var}, check=True)
        Path(var, "site.sqlite3").rename(file)


if __name__ == "__main__":
    _content()
