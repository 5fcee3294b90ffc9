"""Copying table rows to and from JSON, in a form that SQLite, MariaDB and MySQL all accept.

Dates, times and decimals are strings, and binary values are `{"base64": ...}`. No models are used,
so a table can have the schema of any version.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing, suppress
from decimal import Decimal
from gzip import GzipFile
from importlib import import_module
from typing import IO, Any

from django.db import DatabaseError, connection, transaction

from tournament.processes.backup.archive import BackupError
from tournament.processes.backup.manifest import Table

_BATCH_ROWS, _BATCH_BYTES = 500, 4_000_000
Row = list[Any]


def names() -> list[str]:
    return sorted(connection.introspection.table_names())


def run(sql: str, *parameters: Any) -> list[Any]:
    with connection.cursor() as cursor:
        cursor.execute(sql, parameters or None)
        return list(cursor.fetchall()) if cursor.description else []


def quoted(name: str) -> str:
    return connection.ops.quote_name(name)


def dump(name: str, file: IO[bytes]) -> Table:
    """Append a table's rows to `file` as gzipped JSON lines."""
    kinds = _column_kinds(name)
    count = 0
    with GzipFile("", "wb", 3, file, mtime=0) as lines:
        for row in _stream(_select(name, kinds)):
            lines.write(json.dumps(_encode(row, kinds.values())).encode() + b"\n")
            count += 1
    return Table(name, list(kinds), count, _next_id(name))


def load(table: Table, lines: Iterable[bytes]) -> None:
    """Replace a table's rows, then read them back to check that the database has not altered them.

    The caller must have disabled foreign key checks.
    """
    found = _column_kinds(table.name)
    if set(found) != set(table.columns):
        raise BackupError(
            f"The columns of the table {table.name} in the backup do not match its migrations."
        )
    kinds = {column: found[column] for column in table.columns}
    with connection.cursor() as cursor:
        key = connection.introspection.get_primary_key_column(cursor, table.name)
    insert = (
        f"INSERT INTO {quoted(table.name)} ({', '.join(map(quoted, kinds))}) "
        f"VALUES ({', '.join(['%s'] * len(kinds))})"
    )
    try:
        run(f"DELETE FROM {quoted(table.name)}")  # Migrations create some rows.
        for batch in _batches(lines):
            with transaction.atomic(), connection.cursor() as cursor:
                cursor.executemany(insert, [list(map(_decode, row)) for row in batch])
            _compare(table.name, kinds, str(key), batch)
    except DatabaseError as error:
        raise BackupError(f"The database refused the rows of {table.name}: {error}.") from error
    raise_counter(table)


def raise_counter(table: Table) -> None:
    """Make sure that the table never issues an ID that it had issued before the backup."""
    if table.next_id is None or (_next_id(table.name) or 1) >= table.next_id:
        return
    if connection.vendor == "sqlite":
        run("DELETE FROM sqlite_sequence WHERE name = %s", table.name)
        run("INSERT INTO sqlite_sequence VALUES (%s, %s)", table.name, table.next_id - 1)
    else:
        run(f"ALTER TABLE {quoted(table.name)} AUTO_INCREMENT = {int(table.next_id)}")


def _next_id(name: str) -> int | None:
    if connection.vendor == "sqlite":
        rows = run("SELECT seq FROM sqlite_sequence WHERE name = %s", name)
        return int(rows[0][0]) + 1 if rows else None
    # MySQL's information_schema caches the counter for a day.
    definition = run(f"SHOW CREATE TABLE {quoted(name)}")[0][1]
    found = re.search(r"^\).* AUTO_INCREMENT=(\d+)", definition, re.MULTILINE)
    return int(found[1]) if found else None


def _column_kinds(name: str) -> dict[str, str]:
    """Return the columns, each with its Django field class if that affects how values compare."""
    if connection.vendor == "sqlite":  # Django's introspection cannot parse every definition.
        found = run("SELECT name, type FROM pragma_table_info(%s)", name)
        return {one: "DecimalField" if kind.lower() == "decimal" else "" for one, kind in found}
    introspection: Any = connection.introspection
    with connection.cursor() as cursor:
        columns = introspection.get_table_description(cursor, name)
    kinds = dict.fromkeys((column.name for column in columns), "")
    for column in columns:
        with suppress(KeyError):
            kinds[column.name] = introspection.get_field_type(column.type_code, column)
    return kinds


def _select(name: str, columns: Iterable[str]) -> str:
    return f"SELECT {', '.join(map(quoted, columns))} FROM {quoted(name)}"


def _stream(sql: str) -> Iterator[Sequence[Any]]:
    """Yield the rows of a query without holding them all in memory."""
    with connection.wrap_database_errors:
        if connection.vendor == "sqlite":
            cursor = connection.connection.cursor()
        else:
            run("SET SESSION net_write_timeout = 3600")  # The server waits while rows are written.
            cursor = connection.connection.cursor(import_module("MySQLdb.cursors").SSCursor)
        with closing(cursor):
            cursor.execute(sql)
            yield from cursor


def _encode(row: Sequence[Any], kinds: Iterable[str]) -> Row:
    return [_encode_value(value, kind) for value, kind in zip(row, kinds, strict=True)]


def _encode_value(value: Any, kind: str) -> Any:
    if isinstance(value, bytes):
        return {"base64": base64.b64encode(value).decode()}
    if value is None or isinstance(value, int | float):
        return value
    # Only MariaDB has a UUID type. The other databases store 32 digits without hyphens.
    return str(value).replace("-", "") if kind == "UUIDField" else str(value)


def _decode(value: Any) -> Any:
    return base64.b64decode(value["base64"]) if isinstance(value, dict) else value


def _batches(lines: Iterable[bytes]) -> Iterator[list[Row]]:
    batch: list[Row] = []
    size = 0
    for line in lines:
        batch.append(json.loads(line))
        size += len(line)
        if len(batch) >= _BATCH_ROWS or size >= _BATCH_BYTES:
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


def _compare(name: str, kinds: dict[str, str], key: str, batch: list[Row]) -> None:
    index = list(kinds).index(key)
    sql = f"{_select(name, kinds)} WHERE {quoted(key)} IN ({', '.join(['%s'] * len(batch))})"
    rows = (_encode(row, kinds.values()) for row in run(sql, *(row[index] for row in batch)))
    stored = {row[index]: row for row in rows}
    for row in batch:
        found = stored.get(row[index])
        if found != row and not (found and all(map(_is_same, row, found, kinds.values()))):
            raise BackupError(f"The database altered the row {row[index]!r} of the table {name}.")


def _is_same(written: Any, read: Any, kind: str) -> bool:
    if kind == "DecimalField" and None not in (written, read):  # SQLite drops trailing zeros.
        return Decimal(str(written)) == Decimal(str(read))
    return bool(written == read)
