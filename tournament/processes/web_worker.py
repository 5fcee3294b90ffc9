"""The gunicorn worker class that serves the site's pages."""

from __future__ import annotations

from typing import Any

from gunicorn.workers.gthread import ThreadWorker

from tournament.core.frame_stack import call_in_one_block
from tournament.core.http.arrival_time import track_arrival


class WebWorker(ThreadWorker):  # type: ignore[misc]  # gunicorn has no types
    """A threaded worker that records when each request arrived, before it waited for a thread."""

    def handle(self, conn: Any) -> Any:
        with track_arrival(conn.sock):
            return call_in_one_block(super().handle, conn)
