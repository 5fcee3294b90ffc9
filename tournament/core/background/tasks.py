"""The site's only Celery task, which runs one row of background work."""

from __future__ import annotations

from tournament.core.background import wakeups, work
from tournament.core.background.celery import app


@app.task(name=wakeups.TASK, ignore_result=True)
def run_work(kind: str, pk: int) -> None:
    """Run the background work row of this `kind` with primary key `pk`, if it can be claimed."""
    work.run(kind, pk)
