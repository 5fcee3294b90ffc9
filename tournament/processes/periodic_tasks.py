"""Scheduled actions, such as starting tournaments and sending reminders.

The master process runs these actions. It finds the due ones by querying the database, so it catches
up after downtime. Every action is idempotent.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable
from typing import Any

from django.utils import timezone

from tournament.classroom.deletion import courses as deleted_courses
from tournament.classroom.grades import calculated
from tournament.classroom.series import publication
from tournament.classroom.series import services as series
from tournament.classroom.submission_import import staging
from tournament.domain.accounts import tokens
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import controls
from tournament.pipeline.planning import accommodations, extensions, start
from tournament.results.notices import deadline_reminders

log = logging.getLogger(__name__)

INTERVAL = 5.0

_ACTIONS: tuple[tuple[Callable[[], Iterable[Any]], Callable[[Any], object]], ...] = (
    (series.due, series.create_due_tournaments),
    (accommodations.outdated, accommodations.update),
    (publication.due, publication.publish_due_runs),
    (start.drafts_due_to_start, start.request_auto_start),
    (extensions.unsettled_extensions, extensions.settle),
    (calculated.schemes_to_check, calculated.enqueue_if_outdated),
    (deadline_reminders.due, deadline_reminders.remind),
    (deadline_reminders.due_extensions, deadline_reminders.remind_of_extension),
    (deleted_courses.hidden, deleted_courses.remove_rows),
    (tokens.obsolete_tokens, tokens.revoke_token),
    (
        lambda: Tournament.objects.filter(public_at__lte=timezone.now()),
        lambda tournament: controls.set_visibility(tournament=tournament, actor=None),
    ),
)


class PeriodicTasks:
    """Runs the due actions every `INTERVAL` seconds. The master's main loop calls `step`."""

    def __init__(self) -> None:
        self._next = 0.0

    def step(self) -> bool:
        if time.monotonic() >= self._next:
            self._next = time.monotonic() + INTERVAL
            run_due_actions()
        return False


def run_due_actions() -> None:
    """Run every due action. One that fails is logged and retried, and blocks no other."""
    staging.delete_expired()
    for find_due, action in _ACTIONS:
        for row in find_due():
            try:
                action(row)
            except Exception:
                log.exception(
                    "Scheduled action for %s %s failed and will be retried", row._meta.label, row.pk
                )
