"""A column that says the same on every database."""

from __future__ import annotations

from typing import Any

from django.db import models


class ExactField(models.CharField):
    """Text that is equal only to itself, letter for letter.

    SQLite compares all text like that. For MariaDB and MySQL "é" is "e" otherwise, and each emoji
    is any other.
    """

    def db_parameters(self, connection: Any) -> Any:
        found = super().db_parameters(connection)
        return found | {"collation": "utf8mb4_bin"} if connection.vendor == "mysql" else found
