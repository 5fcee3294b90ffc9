"""A temporary MySQL server for tests. A test that uses it needs the `conda` marker.

To run a command with `DATABASE_URL` pointing to such a server:

    python -m tests.mysql COMMAND...

The variable `MYSQLD` can name the program of another version.
"""

from __future__ import annotations

import os
import secrets
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests import conda_programs, database_server
from tests.live_site import free_port
from tests.memory_folder import memory_folder

_OPTIONS = (
    # The defaults of Oracle's builds. conda-forge's build defaults to utf8mb3.
    "--character-set-server=utf8mb4",
    "--collation-server=utf8mb4_0900_ai_ci",
    "--loose-innodb-redo-log-capacity=48M",  # unknown before 8.0.30
    "--innodb-flush-method=nosync",
)


@contextmanager
def server(*, tcp: bool = False, program: str = "") -> Iterator[str]:
    """Start an empty MySQL server and yield its `DATABASE_URL`.

    By default, the URL connects as root through a private Unix socket. With `tcp`, it connects as
    in `compose.yaml`: over TCP (on loopback), with a password, and without global privileges.
    """
    program = program or os.environ.get("MYSQLD") or conda_programs.find("mysqld")
    with tempfile.TemporaryDirectory(prefix="mysql-", dir=memory_folder()) as name:
        directory = Path(name)
        folders = database_server.folder_options(directory)
        fast = [*database_server.FAST_OPTIONS, *_OPTIONS]
        database_server.initialise([program, *folders, *fast, "--initialize-insecure"])
        port = free_port()
        network = ["--bind-address=127.0.0.1", f"--port={port}"] if tcp else ["--skip-networking"]
        options = [*_OPTIONS, "--mysqlx=OFF", *network]
        with database_server.running(program, directory, options) as root_url:
            if tcp:
                yield f"mysql://contest:{_create_account(directory)}@127.0.0.1:{port}/contest"
            else:
                yield root_url


def _create_account(directory: Path) -> str:
    """Create the account `contest` and return its password.

    The account may use the databases whose names contain "contest", which include Django's test
    databases.
    """
    password = secrets.token_hex(16)
    database_server.execute(directory, "CREATE USER contest IDENTIFIED BY %s", password)
    database_server.execute(directory, "GRANT ALL ON `%contest%`.* TO contest")
    return password


if __name__ == "__main__":
    sys.exit(database_server.run_command(server(tcp=True)))
