"""Conversion of MySQL's native JSON columns to text, which is how SQLite and MariaDB store JSON.

MySQL's JSON type does not return what was stored. It reorders keys, changes the last digit of about
one floating-point number in ten, and rejects unpaired surrogates. Sorting rows with a large JSON
value also fails with "Out of sort memory". The site's backend therefore creates text columns.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from django.db import connection

COLUMN_TYPE = "longtext"
_NATIVE_COLUMNS = """
    SELECT table_name, column_name, is_nullable FROM information_schema.columns
    WHERE table_schema = DATABASE() AND data_type = 'json'
"""


def native_columns() -> list[tuple[str, str, bool]]:
    """Return the table, name and nullability of each native JSON column in the site's tables."""
    if connection.vendor != "mysql":
        return []
    tables = set(connection.introspection.django_table_names())
    with connection.cursor() as cursor:
        cursor.execute(_NATIVE_COLUMNS)
        rows = cursor.fetchall()
    return [(table, name, null == "YES") for table, name, null in rows if table in tables]


def convert_to_text(**_: Any) -> None:
    """Convert the native JSON columns that earlier releases created. Runs before every `migrate`.

    Each table is converted by one atomic statement, so an interrupted run can be repeated.
    """
    quoted = connection.ops.quote_name
    changes = defaultdict(list)
    for table, name, nullable in native_columns():
        null = "NULL" if nullable else "NOT NULL"
        changes[table].append(f"MODIFY {quoted(name)} {COLUMN_TYPE} {null}")
    for table, clauses in changes.items():
        with connection.cursor() as cursor:
            cursor.execute(f"ALTER TABLE {quoted(table)} {', '.join(clauses)}")
