"""A temporary MariaDB server for tests, reachable only through a private Unix socket.

To run a command with `DATABASE_URL` pointing to such a server:

    python -m tests.mariadb COMMAND...
"""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests import database_server
from tests.memory_folder import memory_folder
from tests.subprocesses import find_program

PACKAGE = "mariadb-server-core"
_OPTIONS = ("--skip-networking", "--character-set-server=utf8mb4", "--innodb-log-file-size=48M")


@contextmanager
def server() -> Iterator[str]:
    """Start an empty MariaDB server and yield its `DATABASE_URL`."""
    with tempfile.TemporaryDirectory(prefix="mariadb-", dir=memory_folder()) as name:
        directory = Path(name)
        database_server.initialise(
            [
                find_program("mariadb-install-db", PACKAGE),
                *database_server.folder_options(directory),
                "--auth-root-authentication-method=normal",
                "--skip-test-db",
                "--force",  # the machine's hostname may not resolve
            ]
        )
        with database_server.running(find_program("mariadbd", PACKAGE), directory, _OPTIONS) as url:
            yield url


if __name__ == "__main__":
    sys.exit(database_server.run_command(server()))
