"""The site's only Celery task, which runs one background task from the database queue."""

from __future__ import annotations

from tournament.core.background import wakeups, work_queue
from tournament.core.background.celery import app
from tournament.core.failures import outages


@app.task(name=wakeups.TASK, ignore_result=True)
def run_work(kind: str, pk: int) -> None:
    """Run the task `pk` of the registered `kind`, unless it is not due or is already claimed."""
    with outages.attempt("claiming background tasks"):  # A later sweep sends the task again.
        work_queue.run(kind, pk)
