"""The one Celery task: run one row of background work."""

from __future__ import annotations

from tournament.core.background import wakeups, work
from tournament.core.background.celery import app


@app.task(name=wakeups.TASK, ignore_result=True)
def run_work(kind: str, pk: int) -> None:
    """Run the row `pk` of the kind of work `kind`, if it still waits; otherwise do nothing."""
    work.run(kind, pk)
