"""A temporary MariaDB for the load test that flushes every commit to disk, as in production."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import MySQLdb

from benchmarks.load.process_usage import cpu_seconds
from tests import mariadb

__all__ = ["Database", "database"]


@dataclass(frozen=True, slots=True)
class Database:
    """A running MariaDB server: its database URL and its process ID."""

    url: str
    pid: int

    def cpu_seconds(self) -> float:
        """Return the CPU seconds that the database server has used."""
        return cpu_seconds(self.pid)


@contextmanager
def database() -> Iterator[Database]:
    """Run a temporary MariaDB server that writes every commit to disk before confirming it."""
    with mariadb.server() as url:
        path = Path(parse_qs(urlsplit(url).query)["unix_socket"][0])
        with closing(MySQLdb.connect(user="root", unix_socket=str(path))) as connection:
            connection.query("SET GLOBAL innodb_flush_log_at_trx_commit = 1")
        pid = int(path.with_name("pid").read_text("ascii"))
        yield Database(url, pid)
