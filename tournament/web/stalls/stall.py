"""The `Stall` class, which describes work that makes no progress, and shared advice texts."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from tournament.core.times import age
from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.selectors import TodoItem

ASK_TO_RESTART_MASTER = (
    "Ask the site's operator to check the master process, which runs tournaments, and restart it."
)
RESTART_MASTER = (
    "Look for errors in the log of the master process, then restart the process: manage.py master"
)
START_MASTER = "Start the master process, or restart it if it is stuck: manage.py master"
START_WORKER = "Start the background worker, or restart it if it is stuck: manage.py worker"
INSTRUCTOR_CAN_FIX_HINT = "An instructor can resolve this from the course's overview page."


@dataclass(frozen=True)
class Stall(TodoItem):
    """A to-do item about work that makes no progress.

    `advice` tells instructors what to do, and `hint` tells the site's operator. `is_error` is False
    for a mere warning, for example if the work will resume automatically or the affected tournament
    has not started yet. `offers_students` is True if allowing students' computers would help.
    """

    hint: str = ""
    is_error: bool = True
    offers_students: bool = False


def elapsed(moment: datetime) -> str:
    """Return the time since `moment` as text, such as "6 min"."""
    days = age(moment).days
    return f"{days} days" if days > 1 else format_duration(age(moment).total_seconds())
