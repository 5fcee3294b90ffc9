"""A text field that compares values in the same way on every supported database."""

from __future__ import annotations

from typing import Any

from django.db import models


class ExactField(models.CharField):
    """A CharField whose values are compared exactly, character by character.

    SQLite compares all text that way. The default collation of MariaDB and MySQL treats "é" as
    equal to "e", and all emoji as equal to each other.
    """

    def db_parameters(self, connection: Any) -> Any:
        found = super().db_parameters(connection)
        return found | {"collation": "utf8mb4_bin"} if connection.vendor == "mysql" else found
