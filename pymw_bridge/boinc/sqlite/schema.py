"""The SQLite schema of a BOINC project.

Columns are named after the dataclass fields in `rows`. A device's account key is stored only as a
SHA-256 digest. Frequent queries on growing tables have partial indexes.
"""

from __future__ import annotations

import json
from dataclasses import MISSING, fields
from typing import Any, get_type_hints

from pymw_bridge.boinc.rows import AppVersion, Host, InputFile, Result, Workunit
from pymw_bridge.boinc.store import columns

__all__ = ["COLUMNS", "SCHEMA", "VERSION"]

VERSION = 1
"""The schema version, stored as `PRAGMA user_version`.

A database with a different version is rejected.
"""


def _column_declarations(kind: type) -> dict[str, str]:
    hints, defaults = get_type_hints(kind), {one.name: one.default for one in fields(kind)}
    declaration = {name: _constraints(hints[name], defaults[name]) for name in columns(kind)}
    return declaration | ({"id": "INTEGER PRIMARY KEY"} if "id" in declaration else {})


def _constraints(hint: Any, default: Any) -> str:
    is_integer = isinstance(hint, type) and issubclass(hint, int)
    stored = "INTEGER" if is_integer else "REAL" if hint is float else "TEXT"
    if default is MISSING:
        return f"{stored} NOT NULL"
    value = json.dumps(default) if isinstance(default, tuple) else default
    return f"{stored} NOT NULL DEFAULT '{int(value) if is_integer else value}'"


COLUMNS = {
    "host": _column_declarations(Host),
    "app_version": _column_declarations(AppVersion),
    "workunit": _column_declarations(Workunit),
    "input_file": _column_declarations(InputFile),
    "result": _column_declarations(Result),
}
"""Column declarations by table.

Missing columns are added to existing databases, so new fields need defaults.
"""

_COLUMN_SQL = {
    table: ", ".join(f"{name} {declaration}" for name, declaration in declared.items())
    for table, declared in COLUMNS.items()
}
SCHEMA = f"""
CREATE TABLE person (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE,
    email TEXT NOT NULL,
    admitted INTEGER NOT NULL,
    credit REAL NOT NULL DEFAULT 0
) STRICT;

CREATE TABLE device (
    id INTEGER PRIMARY KEY,
    owner INTEGER NOT NULL REFERENCES person (id),
    key_sha256 TEXT NOT NULL UNIQUE,
    created REAL NOT NULL,
    revoked INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE TABLE host ({_COLUMN_SQL["host"]}) STRICT;
CREATE INDEX host_cpid ON host (owner, cpid);
CREATE INDEX host_domain_name ON host (owner, domain_name);
CREATE UNIQUE INDEX host_of_the_server ON host (owner) WHERE owner = 0;

CREATE TABLE app_version (
    {_COLUMN_SQL["app_version"]},
    files TEXT NOT NULL, -- JSON: a list of objects with the fields of AppFile
    UNIQUE (app_name, number, platform)
) STRICT;
CREATE INDEX app_version_platform ON app_version (platform);

CREATE TABLE workunit ({_COLUMN_SQL["workunit"]}, UNIQUE (name)) STRICT;
CREATE INDEX workunit_key ON workunit (key);
CREATE UNIQUE INDEX workunit_key_taken ON workunit (key) WHERE error_mask = 0 AND key <> '';
CREATE INDEX workunit_due ON workunit (transition_time);
CREATE INDEX workunit_to_validate ON workunit (id) WHERE need_validate = 1;
CREATE INDEX workunit_to_assimilate ON workunit (id) WHERE assimilate_state = 1;
CREATE INDEX workunit_to_delete ON workunit (id) WHERE file_delete_state = 1;
CREATE INDEX workunit_canonical ON workunit (canonical) WHERE canonical <> 0;

CREATE TABLE input_file (
    workunit INTEGER NOT NULL REFERENCES workunit (id),
    place INTEGER NOT NULL,
    {_COLUMN_SQL["input_file"]},
    PRIMARY KEY (workunit, place)
) STRICT, WITHOUT ROWID;
CREATE INDEX input_file_public ON input_file (name) WHERE private = 0;

CREATE TABLE result (
    {_COLUMN_SQL["result"]},
    rank INTEGER NOT NULL AS (-priority) VIRTUAL, -- so that the queue has one direction
    UNIQUE (name),
    FOREIGN KEY (workunit) REFERENCES workunit (id)
) STRICT;
CREATE INDEX result_workunit ON result (workunit);
CREATE INDEX result_host ON result (host, server_state) WHERE host <> 0;
CREATE INDEX result_state ON result (server_state);
CREATE INDEX result_deadline ON result (deadline) WHERE server_state = 4;
CREATE INDEX queue ON result (rank, created) WHERE server_state = 2;
CREATE INDEX queue_of_volunteers ON result (rank, created)
    WHERE server_state = 2 AND reach = 2 AND for_trusted = 0;
CREATE INDEX queue_of_trusted ON result (rank, created)
    WHERE server_state = 2 AND for_trusted = 1;
"""
