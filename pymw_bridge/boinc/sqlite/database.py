"""The SQLite implementation of `Database`, which many threads and processes can share."""

from __future__ import annotations

import sqlite3
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import fields
from pathlib import Path
from typing import TypeVar

from pymw_bridge.boinc.rows import AppFile
from pymw_bridge.boinc.sqlite.schema import COLUMNS, SCHEMA, VERSION
from pymw_bridge.boinc.store import Database, StoreUnavailable

__all__ = ["SqliteDatabase"]

T = TypeVar("T")

_ATTEMPTS = 3
_LOCK_ERRORS = {sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED}
_PRIMARY_CODE = 0xFF  # the lowest byte of an extended error code is the primary code


class _LockConflict(StoreUnavailable):
    """A transaction was aborted or could not start, because another connection held a lock."""


_APP_FILES = ", ".join(
    f"json_extract(file.value, '$.{field.name}') AS {field.name}" for field in fields(AppFile)
)


class SqliteDatabase(Database):
    """A SQLite database with a connection pool. Each thread borrows its own connection.

    `wait` is the number of seconds that a statement waits for other writers. A forked process must
    open its own instance.
    """

    integrity_error = sqlite3.IntegrityError
    dialect = {
        "InputFile": "input_file",
        "AppVersion": "app_version",
        "AppFile": f"(SELECT app_version.id AS app_version, file.key AS id, {_APP_FILES}"
        " FROM app_version, json_each(files) AS file)",
        "result_queue": "queue",
        "result_open_queue": "queue_of_volunteers",
        "result_trusted_queue": "queue_of_trusted",
        "priority DESC": "rank",
        "priority = ?": "rank = -?",
        "priority < ?": "rank > -?",
    }

    def __init__(self, path: Path, *, wait: float = 30.0) -> None:
        """Open the database file, creating the file and its tables if necessary.

        Raises ValueError if the file is not a project database, and StoreUnavailable if it cannot
        be opened.
        """
        super().__init__()
        self._path = path
        self._wait = wait
        self._lock = threading.Lock()
        self._idle: list[sqlite3.Connection] = []
        self._closed = False
        self._local = threading.local()
        try:
            self.atomically(self._create)
        except BaseException as error:
            self.close()
            if isinstance(error, sqlite3.DatabaseError):
                raise ValueError(f"{path} is not a valid project database: {error}") from error
            raise

    def close(self) -> None:
        """Close all idle connections. Those in use are closed when they are released."""
        with self._lock:
            self._closed = True
            idle, self._idle = self._idle, []
        for connection in idle:
            connection.close()

    @property
    def in_transaction(self) -> bool:
        return getattr(self._local, "connection", None) is not None

    def atomically(self, work: Callable[[], T]) -> T:
        """Run `work` in a transaction that excludes other writers, retrying after conflicts."""
        if self.in_transaction:
            return self._nested(work)
        for _ in range(_ATTEMPTS - 1):
            with suppress(_LockConflict):
                return self._transaction(work)
        return self._transaction(work)

    @contextmanager
    def cursor(self) -> Iterator[sqlite3.Cursor]:
        with self._connection() as connection:
            yield connection.cursor()

    def _create(self) -> None:
        found = self.rows("PRAGMA user_version")
        if found == [(VERSION,)]:
            return self._add_missing_columns()
        if found != [(0,)] or self.rows("SELECT 1 FROM sqlite_master"):
            raise ValueError(
                f"{self._path} was created by another program or another version of PyMW"
            )
        for statement in SCHEMA.split(";\n"):
            self.change(statement)
        self.change(f"PRAGMA user_version = {VERSION}")

    def _add_missing_columns(self) -> None:
        for table, declared in COLUMNS.items():
            found = self.rows("SELECT name FROM pragma_table_info(?)", [table])
            for name in declared.keys() - {name for (name,) in found}:
                self.change(f"ALTER TABLE {table} ADD COLUMN {name} {declared[name]}")

    def _nested(self, work: Callable[[], T]) -> T:
        self.change("SAVEPOINT part")
        try:
            done = work()
        except BaseException:
            # SQLite may have rolled back everything already
            if self._local.connection.in_transaction:
                self.change("ROLLBACK TO part")
                self.change("RELEASE part")
            raise
        self.change("RELEASE part")
        return done

    def _transaction(self, work: Callable[[], T]) -> T:
        with self._connection() as connection:
            connection.execute("BEGIN IMMEDIATE")
            self._local.connection = connection
            try:
                done = work()
                connection.execute("COMMIT")
            finally:
                self._local.connection = None
                if connection.in_transaction:
                    connection.execute("ROLLBACK")
            return done

    @contextmanager
    def _connection(self) -> Iterator[sqlite3.Connection]:
        """Yield the current transaction's connection, or borrow one for a single statement."""
        try:
            if self.in_transaction:
                yield self._local.connection
            else:
                with self._borrowed() as connection:
                    yield connection
        except sqlite3.OperationalError as error:
            raise _unavailable(error) from error

    @contextmanager
    def _borrowed(self) -> Iterator[sqlite3.Connection]:
        with self._lock:
            connection = self._idle.pop() if self._idle else None
        connection = connection or self._open()
        try:
            yield connection
        finally:
            with self._lock:
                keep = not self._closed and not connection.in_transaction
                if keep:
                    self._idle.append(connection)
            if not keep:
                connection.close()

    def _open(self) -> sqlite3.Connection:
        connection = sqlite3.connect(
            self._path, timeout=self._wait, isolation_level=None, check_same_thread=False
        )
        try:
            connection.execute("PRAGMA journal_mode = WAL")
            connection.execute("PRAGMA foreign_keys = ON")
        except BaseException:
            connection.close()
            raise
        return connection


def _unavailable(error: sqlite3.OperationalError) -> StoreUnavailable:
    code = getattr(error, "sqlite_errorcode", 0) & _PRIMARY_CODE
    return (_LockConflict if code in _LOCK_ERRORS else StoreUnavailable)(str(error))
