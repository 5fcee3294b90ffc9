"""The backend itself, by the name under which Django looks for it."""

from __future__ import annotations

import time
from typing import Any

from django.db.backends.mysql import base

from tournament.core.database import request_scope
from tournament.core.database.pool import patiently


class DatabaseWrapper(base.DatabaseWrapper):
    """A thread's way to the server. Its connection is its own, or one of the process's `Pool`."""

    _is_new = True

    def connect(self) -> None:
        super().connect()
        if request_scope.pool is not None:
            self.close_at = time.monotonic()  # given back at the end of the request

    def get_new_connection(self, conn_params: dict[str, Any]) -> Any:
        def connect() -> Any:
            return super(DatabaseWrapper, self).get_new_connection(conn_params)

        if request_scope.pool is None:
            return patiently(connect)
        try:
            connection, self._is_new = request_scope.pool.take(connect)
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
            request_scope.pool.give_back(self.connection)
        else:  # nobody knows what is still going on in it
            request_scope.pool.drop(self.connection)
