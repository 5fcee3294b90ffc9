"""Code that the temporary MariaDB and MySQL servers share."""

from __future__ import annotations

import os
import pwd
import signal
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, closing, contextmanager
from pathlib import Path
from urllib.parse import quote

from tournament.processes import subprocesses

START_TIMEOUT = 180.0
"""Maximum seconds to wait for the server to accept connections."""
_POLL_INTERVAL = 0.05
FAST_OPTIONS = (
    "--skip-log-bin",
    "--skip-name-resolve",
    "--performance-schema=OFF",
    "--innodb-flush-log-at-trx-commit=0",
    "--innodb-doublewrite=0",
    "--innodb-buffer-pool-size=128M",
)
"""Server options that favour speed over durability, as the data is disposable."""


def folder_options(directory: Path) -> list[str]:
    """Return the options that keep a server's data in `directory`. They must come first."""
    return [
        "--no-defaults",
        f"--datadir={directory / 'data'}",
        f"--tmpdir={directory}",  # a starting server deletes other servers' files in /tmp
        f"--user={pwd.getpwuid(os.getuid()).pw_name}",
    ]


def initialise(command: Sequence[str]) -> None:
    """Run the command that creates a server's data folder."""
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(f"{command[0]} failed:\n{done.stdout}{done.stderr}")


@contextmanager
def running(program: str, directory: Path, options: Sequence[str]) -> Iterator[str]:
    """Run a server with an empty database `contest`, and yield root's `DATABASE_URL`."""
    command = [
        program,
        *folder_options(directory),
        f"--socket={directory / 'socket'}",
        f"--log-error={directory / 'log.err'}",
        f"--pid-file={directory / 'pid'}",
        *FAST_OPTIONS,
        *options,
    ]
    process = subprocesses.start(command, stdout=subprocess.DEVNULL)
    try:
        _create_database(directory, process)
        yield f"mysql://root@localhost/contest?unix_socket={quote(str(directory / 'socket'))}"
    finally:
        subprocesses.signal_group(process, signal.SIGKILL)
        process.wait()


def execute(directory: Path, statement: str, *parameters: str) -> None:
    """Execute an SQL statement as root on the server in `directory`."""
    import MySQLdb  # imported late, because the fast tests do not need this driver

    with closing(MySQLdb.connect(user="root", unix_socket=str(directory / "socket"))) as connection:
        connection.cursor().execute(statement, parameters or None)


def _create_database(directory: Path, process: subprocess.Popen[bytes]) -> None:
    """Create the database as soon as the server accepts connections."""
    import MySQLdb

    for _ in range(int(START_TIMEOUT / _POLL_INTERVAL)):
        try:
            return execute(directory, "CREATE DATABASE contest")
        except MySQLdb.OperationalError:
            pass
        try:
            process.wait(_POLL_INTERVAL)
        except subprocess.TimeoutExpired:
            continue
        break
    log = (directory / "log.err").read_text("utf-8", "replace")
    raise SystemExit(f"The database server did not start:\n{log[-4000:]}")


def run_command(server: AbstractContextManager[str]) -> int:
    """Run this process's arguments as a command, with `DATABASE_URL` pointing to `server`."""
    with server as url:
        return subprocess.run(sys.argv[1:], env={**os.environ, "DATABASE_URL": url}).returncode
