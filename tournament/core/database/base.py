"""MySQL and MariaDB backend with connection pooling. Django requires the module name `base`."""

from __future__ import annotations

import time
from functools import cached_property
from typing import Any

from django.db.backends.mysql import base, features, operations

from tournament.core.database import json_columns, request_scope, stalled_writes
from tournament.core.database.pool import connect_with_retry


class DatabaseFeatures(features.DatabaseFeatures):
    """Makes Django write UUIDs without the hyphens that it adds on MariaDB 10.7 and later.

    Hyphens do not fit the columns that were created before an upgrade of the server. MariaDB's own
    UUID type, which some sites have, accepts both forms.
    """

    has_native_uuid_field = False


class DatabaseOperations(operations.DatabaseOperations):
    """Django's MySQL operations, adapted to JSON that is stored as text."""

    def lookup_cast(self, lookup_type: str, internal_type: str | None = None) -> str:
        template: str = super().lookup_cast(lookup_type, internal_type)
        if internal_type == "JSONField" and template == "%s" and lookup_type != "isnull":
            return "CAST(%s AS JSON)"  # otherwise MySQL compares the text as a JSON string
        return template


class DatabaseWrapper(base.DatabaseWrapper):
    """Django's MySQL wrapper, which borrows its connection from the process's pool if
    there is one.
    """

    features_class = DatabaseFeatures
    ops_class = DatabaseOperations
    _is_new = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if request_scope.pool is not None:
            self.execute_wrappers.append(stalled_writes.refuse)

    @cached_property
    def data_types(self) -> dict[str, str]:
        """Column types by field class. On MySQL, JSON is stored as text (see `json_columns`)."""
        types: dict[str, str] = super().data_types
        return types if self.mysql_is_mariadb else types | {"JSONField": json_columns.COLUMN_TYPE}

    def connect(self) -> None:
        super().connect()
        if request_scope.pool is not None:
            self.close_at = time.monotonic()  # return it to the pool when the request ends

    def get_new_connection(self, conn_params: dict[str, Any]) -> Any:
        def connect() -> Any:
            return super(DatabaseWrapper, self).get_new_connection(conn_params)

        if request_scope.pool is None:
            return connect_with_retry(connect)
        try:
            connection, self._is_new = request_scope.pool.acquire(connect)
        except TimeoutError as error:
            raise self.Database.OperationalError(str(error)) from error
        return connection

    def init_connection_state(self) -> None:
        if self._is_new:
            super().init_connection_state()

    def _close(self) -> None:
        if request_scope.pool is None or self.connection is None:
            super()._close()
        elif self.autocommit and not self.errors_occurred:
            request_scope.pool.release(self.connection)
        else:  # the connection is in an unknown state
            request_scope.pool.drop(self.connection)
