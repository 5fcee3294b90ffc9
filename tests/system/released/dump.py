"""Loads a release's MariaDB dump into the MariaDB or MySQL server that `DATABASE_URL` names."""

from __future__ import annotations

import re
from pathlib import Path

from django.db import connection

from tests.saved_databases import run_script
from tournament.core.database import json_columns

_MYSQL_EQUIVALENTS = {
    rb"longtext [\w ]+ (\w+ NULL) CHECK \(json_valid\(`\w+`\)\)": rb"json \1",
    rb"COLLATE=utf8mb4_general_ci": rb"COLLATE=utf8mb4_0900_ai_ci",
    rb"` uuid ": rb"` char(32) ",
    rb"'(\w{8})-(\w{4})-(\w{4})-(\w{4})-(\w{12})'": rb"'\1\2\3\4\5'",
}
"""Substitutions that give the tables as the release would have created them on MySQL."""


def load_dump(path: Path) -> None:
    script = path.read_bytes()
    is_mysql = not connection.mysql_is_mariadb
    if is_mysql:
        for pattern, replacement in _MYSQL_EQUIVALENTS.items():
            script = re.sub(pattern, replacement, script)
        assert b"json_valid" not in script
    run_script(connection, script)
    assert bool(json_columns.native_columns()) == is_mysql
