"""Scheduled actions, such as starting tournaments and sending reminders.

The master process runs these actions. It finds the due ones by querying the database, so it catches
up after downtime. Every action is idempotent.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from tournament.classroom.deletion import courses as deleted_courses
from tournament.classroom.grades import calculated
from tournament.classroom.privacy import deletion, kept_grades
from tournament.classroom.series import publication
from tournament.classroom.series import services as series
from tournament.classroom.submission_import import staging
from tournament.core.failures import outages
from tournament.domain.accounts import tokens
from tournament.pipeline import timed_releases
from tournament.pipeline.dispatch import auto_pause
from tournament.pipeline.planning import accommodations, extensions, start
from tournament.results.notices import deadline_reminders
from tournament.results.statistics import recount
from tournament.volunteers.services import students

INTERVAL = 5.0
_GRADES_SECONDS_PER_STEP = 0.5

_ACTIONS: dict[str, tuple[Callable[[], Iterable[Any]], Callable[[Any], object]]] = {
    "creating runs": (series.due, series.create_due_tournaments),
    "applying accommodations": (accommodations.outdated, accommodations.update),
    "releasing runs": (publication.due, publication.publish_due_runs),
    "starting drafts": (start.drafts_due_to_start, start.request_auto_start),
    "resuming tournaments": (auto_pause.playable_again, auto_pause.resume),
    "ending extra time": (extensions.unsettled_extensions, extensions.settle),
    "reminding of deadlines": (deadline_reminders.due, deadline_reminders.remind),
    "reminding of extensions": (
        deadline_reminders.due_extensions,
        deadline_reminders.remind_of_extension,
    ),
    "deleting courses": (deleted_courses.hidden, deleted_courses.remove_rows),
    "erasing closed accounts": (kept_grades.due_deletions, deletion.finish_deletion),
    "withdrawing students' jobs": (students.with_barred_results, students.withdraw_barred_results),
    "revoking tokens": (tokens.obsolete_tokens, tokens.revoke_token),
    "releasing results": (timed_releases.due, timed_releases.release_if_due),
    "reviewing delayed starts": (start.held_back, start.review_wait),
    "updating statistics": (recount.due, recount.enqueue),
}


class PeriodicTasks:
    """Runs the due actions every `INTERVAL` seconds. The master's main loop calls `step`.

    It also looks for outdated grades, which gets slower as the term goes on. That search is spread
    over several steps, so that it delays neither the heartbeat nor the other actions.
    """

    activity = "running scheduled actions"

    def __init__(self) -> None:
        self._next = self._next_grades = 0.0
        self._grades = _check_grades()

    def step(self) -> bool:
        if time.monotonic() >= self._next:
            self._next = time.monotonic() + INTERVAL
            _run_actions()
        if time.monotonic() < self._next_grades:
            return False
        deadline = time.monotonic() + _GRADES_SECONDS_PER_STEP
        if any(time.monotonic() >= deadline for _ in self._grades):
            return True
        self._grades, self._next_grades = _check_grades(), time.monotonic() + INTERVAL
        return False


def run_due_actions() -> None:
    """Run every due action. One that fails is logged and retried, and blocks no other."""
    _run_actions()
    list(_check_grades())


def _run_actions() -> None:
    with outages.attempt("deleting expired imports"):
        staging.delete_expired()
    for activity, (find_due, action) in _ACTIONS.items():
        list(_run_for_each(activity, find_due, action))


def _check_grades() -> Iterator[None]:
    return _run_for_each(
        "updating grades", calculated.gradings_to_check, calculated.enqueue_if_outdated
    )


def _run_for_each(
    activity: str, find_due: Callable[[], Iterable[Any]], action: Callable[[Any], object]
) -> Iterator[None]:
    """Apply `action` to each due row, yielding after each. Report the first error at the end."""
    with outages.attempt(activity):
        errors = []
        for row in find_due():
            try:
                action(row)
            except Exception as error:
                error.add_note(f"The action was for {row._meta.label} {row.pk}.")
                errors.append(error)
            yield
        if errors:
            raise errors[0]
