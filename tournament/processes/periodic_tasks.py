"""Scheduled actions, such as starting tournaments and sending reminders.

The master process runs these actions. It finds the due ones by querying the database, so it catches
up after downtime. Every action is idempotent.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from typing import Any

from django.utils import timezone

from tournament.classroom.deletion import courses as deleted_courses
from tournament.classroom.grades import calculated
from tournament.classroom.series import publication
from tournament.classroom.series import services as series
from tournament.classroom.submission_import import staging
from tournament.core.failures import outages
from tournament.domain.accounts import tokens
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import controls
from tournament.pipeline.dispatch import auto_pause
from tournament.pipeline.planning import accommodations, extensions, start
from tournament.results.notices import deadline_reminders

INTERVAL = 5.0

_ACTIONS: dict[str, tuple[Callable[[], Iterable[Any]], Callable[[Any], object]]] = {
    "creating runs": (series.due, series.create_due_tournaments),
    "applying accommodations": (accommodations.outdated, accommodations.update),
    "releasing runs": (publication.due, publication.publish_due_runs),
    "starting drafts": (start.drafts_due_to_start, start.request_auto_start),
    "resuming tournaments": (auto_pause.playable_again, auto_pause.resume),
    "ending extra time": (extensions.unsettled_extensions, extensions.settle),
    "updating grades": (calculated.schemes_to_check, calculated.enqueue_if_outdated),
    "reminding of deadlines": (deadline_reminders.due, deadline_reminders.remind),
    "reminding of extensions": (
        deadline_reminders.due_extensions,
        deadline_reminders.remind_of_extension,
    ),
    "deleting courses": (deleted_courses.hidden, deleted_courses.remove_rows),
    "revoking tokens": (tokens.obsolete_tokens, tokens.revoke_token),
    "releasing results": (
        lambda: Tournament.objects.filter(public_at__lte=timezone.now()),
        lambda tournament: controls.set_visibility(tournament=tournament, actor=None),
    ),
}


class PeriodicTasks:
    """Runs the due actions every `INTERVAL` seconds. The master's main loop calls `step`."""

    activity = "running scheduled actions"

    def __init__(self) -> None:
        self._next = 0.0

    def step(self) -> bool:
        if time.monotonic() >= self._next:
            self._next = time.monotonic() + INTERVAL
            run_due_actions()
        return False


def run_due_actions() -> None:
    """Run every due action. One that fails is logged and retried, and blocks no other."""
    with outages.attempt("deleting expired imports"):
        staging.delete_expired()
    for activity, (find_due, action) in _ACTIONS.items():
        with outages.attempt(activity):
            _run_for_each(find_due(), action)


def _run_for_each(rows: Iterable[Any], action: Callable[[Any], object]) -> None:
    """Raise the first error only after every row has had its turn."""
    errors = []
    for row in rows:
        try:
            action(row)
        except Exception as error:
            error.add_note(f"The action was for {row._meta.label} {row.pk}.")
            errors.append(error)
    if errors:
        raise errors[0]
