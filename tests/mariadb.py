"""A temporary MariaDB server for tests, reachable only through a private Unix socket.

To run a command with `DATABASE_URL` pointing to such a server:

    python -m tests.mariadb COMMAND...
"""

from __future__ import annotations

import os
import pwd
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from urllib.parse import quote

from tests.subprocesses import find_program
from tournament.processes import subprocesses

PACKAGE = "mariadb-server-core"
START_TIMEOUT = 180.0
"""Maximum seconds to wait for the server to accept connections."""
_POLL_INTERVAL = 0.05


@contextmanager
def server() -> Iterator[str]:
    """Start an empty MariaDB server and yield its `DATABASE_URL`."""
    with tempfile.TemporaryDirectory(prefix="mariadb-") as name:
        directory = Path(name)
        _install(directory)
        process = subprocesses.start(_command(directory), stdout=subprocess.DEVNULL)
        try:
            _await_ready(directory, process)
            yield f"mysql://root@localhost/contest?unix_socket={quote(str(directory / 'socket'))}"
        finally:
            subprocesses.signal_group(process, signal.SIGKILL)
            process.wait()


def _install(directory: Path) -> None:
    command = [
        find_program("mariadb-install-db", PACKAGE),
        "--no-defaults",
        f"--datadir={directory / 'data'}",
        f"--tmpdir={directory}",  # a starting server deletes other servers' files in /tmp
        f"--user={pwd.getpwuid(os.getuid()).pw_name}",
        "--auth-root-authentication-method=normal",
        "--skip-test-db",
        "--force",  # the machine's hostname may not resolve
    ]
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(f"mariadb-install-db failed:\n{done.stdout}{done.stderr}")


def _command(directory: Path) -> list[str]:
    """Return the server's command line.

    It favours speed over durability, as the data is disposable.
    """
    return [
        find_program("mariadbd", PACKAGE),
        "--no-defaults",
        f"--datadir={directory / 'data'}",
        f"--tmpdir={directory}",
        f"--socket={directory / 'socket'}",
        f"--log-error={directory / 'log'}",
        f"--pid-file={directory / 'pid'}",
        f"--user={pwd.getpwuid(os.getuid()).pw_name}",
        "--skip-networking",
        "--skip-log-bin",
        "--skip-name-resolve",
        "--performance-schema=OFF",
        "--character-set-server=utf8mb4",
        "--innodb-flush-log-at-trx-commit=0",
        "--innodb-doublewrite=0",
        "--innodb-buffer-pool-size=128M",
        "--innodb-log-file-size=48M",
    ]


def _await_ready(directory: Path, process: subprocess.Popen[bytes]) -> None:
    import MySQLdb  # imported late, because the fast tests do not need this driver

    for _ in range(int(START_TIMEOUT / _POLL_INTERVAL)):
        try:
            with closing(
                MySQLdb.connect(user="root", unix_socket=str(directory / "socket"))
            ) as connection:
                connection.query("CREATE DATABASE contest")
            return
        except MySQLdb.OperationalError:
            pass
        try:
            process.wait(_POLL_INTERVAL)
        except subprocess.TimeoutExpired:
            continue
        break
    log = (directory / "log").read_text("utf-8", "replace")
    raise SystemExit(f"MariaDB did not start:\n{log[-4000:]}")


def main() -> int:
    with server() as url:
        return subprocess.run(sys.argv[1:], env={**os.environ, "DATABASE_URL": url}).returncode


if __name__ == "__main__":
    sys.exit(main())
