"""The process of gunicorn that serves pages."""

from __future__ import annotations

from typing import Any

from gunicorn.workers.gthread import ThreadWorker

from tournament.core.http.arrival_time import taken


class WebWorker(ThreadWorker):  # type: ignore[misc]  # gunicorn has no types
    """Knows for how long a request has waited for its thread."""

    def handle(self, conn: Any) -> Any:
        with taken(conn.sock):
            return super().handle(conn)
