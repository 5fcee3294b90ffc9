"""Migrated databases that are kept between tests and between runs, until `FRESH=1`.

A copy is used only while all code outside the web layer is unchanged. The migrations alone would
not do as a key, because `migrate` ends by calculating totals with the present code.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import shutil
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

from scripts.suites import inputs
from scripts.suites.definitions import is_in

ROOT = Path(__file__).resolve().parents[1]
SAVED_DATABASES = Path("var", "saved-databases")
_SOURCES = ("tournament", "pacman_engine", "pymw_bridge", "manage.py", ".env")
_SOURCES += ("tests/*.py", "tests/system/released")
_COLUMNS = """
    SELECT CONCAT('`', column_name, '`') FROM information_schema.columns
    WHERE table_schema = DATABASE() AND table_name = %s AND IFNULL(generation_expression, '') = ''
"""


def migrate_once(
    name: str, migrate: Callable[[Path], None], load: Callable[[Path], None], root: Path = ROOT
) -> None:
    """Call `migrate`, which saves its result in the given folder, or `load` with such a folder."""
    files = [one for one in inputs.checkout_files(root) if is_in(one, _SOURCES)]
    hashes = inputs.hashes(root, [one for one in files if not is_in(one, ["tournament/web"])], {})
    key = hashlib.sha256(json.dumps(hashes, sort_keys=True).encode()).hexdigest()
    copies = root / SAVED_DATABASES / name
    copies.parent.mkdir(parents=True, exist_ok=True)
    with Path(f"{copies}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (copies / key).exists():
            load(copies / key)
            return
        shutil.rmtree(copies, ignore_errors=True)
        (copies / "unfinished").mkdir(parents=True)
        migrate(copies / "unfinished")
        (copies / "unfinished").rename(copies / key)


def server_name(connection: Any) -> str:
    """Return a name for the version of the database behind one of Django's connections."""
    if connection.vendor == "sqlite":
        return "sqlite"
    return "-".join([connection.display_name, *map(str, connection.mysql_version)])


def dump_tables(connection: Any) -> bytes:
    """Return SQL that creates a server's tables and rows. Debian's `mariadb-dump` is optional."""
    statements = [b"SET foreign_key_checks = 0"]
    with closing(connection.connection.cursor()) as cursor:
        for table in connection.introspection.table_names():
            cursor.execute(f"SHOW CREATE TABLE `{table}`")
            statements.append(cursor.fetchone()[1].encode())
            cursor.execute(_COLUMNS, [table])
            columns = ", ".join(name for (name,) in cursor)
            cursor.execute(f"SELECT {columns} FROM `{table}`")
            if rows := b", ".join(map(connection.connection.literal, cursor)):
                statements.append(f"INSERT INTO `{table}` ({columns}) VALUES ".encode() + rows)
    return b";\n".join(statements)


def run_script(connection: Any, script: bytes) -> None:
    """Run SQL statements, and close the connection, whose settings they may have changed."""
    connection.ensure_connection()
    with closing(connection.connection.cursor()) as cursor:
        cursor.execute(script)
        while cursor.nextset():  # raises the error of any statement that failed
            pass
    connection.close()
