"""Releasing the grades of a grading.

Every function raises Refusal if the course is archived.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, NamedTuple

from django.db import transaction
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.core.obstacles import Confirmed, require_confirmed
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.results.notices.services import Notification, notify_users

from . import calculated, disqualifications
from .basis import Basis
from .calculation import graded_tournaments, runs_revealed_by
from .comparison.preview import Change, Preview
from .comparison.steps import steps_between
from .models import Grade, Grading
from .release_guard import grade_obstacles
from .rules import Mark
from .selectors import groups_of, preview_of, publication_blocker, team_issues

ALL = "all"


class NoGrades(Refusal):
    def __init__(self) -> None:
        super().__init__("There are no grades to release yet.")


class Publication(NamedTuple):
    """The numbers of grades that one release affected."""

    changed: int
    kept: int
    lowered: int
    left_out: int

    def __str__(self) -> str:
        others = {"kept": self.kept, "lowered": self.lowered, "left for later": self.left_out}
        counts = (f"{number} {label}" for label, number in others.items() if number)
        return ", ".join([f"{self.changed} new or changed", *counts])


@transaction.atomic
def publish(
    *,
    grading: Grading,
    seen: str,
    actor: User,
    only: Collection[str] | None = None,
    lower: Collection[str] = (),
    confirmed: Confirmed = False,
    is_reviewed: bool = True,
) -> Publication:
    """Store the current grades, and notify the students whose grade is new or has changed.

    `only` selects the grades by their `Change.keys`. The default is all grades that can be
    released. A released grade that a recalculation would lower or remove is kept, unless `lower`
    has one of its keys or `ALL`.

    `seen` is the hash of the grades that the instructor previewed: all of them, or those that
    `only` selects. Raises Refusal if the grades have changed since then, or if a selected grade
    cannot be released yet. Raises Unconfirmed unless `confirmed` covers the `grade_obstacles`.
    """
    current = calculated.refresh(lock_grading(grading))
    grading = Grading.objects.get(pk=grading.pk)  # with the tournament as it is under its lock
    if problem := publication_blocker(grading):
        raise Refusal(problem)
    preview = preview_of(grading, current)
    chosen = Preview([row for row in preview.rows if row.keys.intersection(only or ())])
    if preview.digest != seen and not (chosen.rows and chosen.digest == seen):
        raise Refusal(
            "The grades have changed since you opened this page. Review them and release again."
        )
    if not (preview.rows or grading.tournament or grading.published_at):
        raise NoGrades
    rows = _selected_rows(grading, preview, only, lower)
    rows = [row for row in rows if row.differs or not row.person.has_left]
    require_confirmed(grade_obstacles(grading, Preview(rows), is_reviewed=is_reviewed), confirmed)
    selected = {row.person.pk for row in rows}
    others = [row for row in preview.rows if row.person.pk not in selected]
    changes = [row for row in rows if row.is_changed]
    outcome = Publication(
        changed=len(changes),
        kept=sum(row.is_kept for row in rows),
        lowered=sum(row.is_lowered for row in rows),
        left_out=sum(row.is_changed for row in others),
    )
    key = _log(grading, actor, f"Released the “{grading}” grades ({outcome}).")
    now, runs = timezone.now(), [run.pk for run in graded_tournaments(grading)]
    with_old_result = [row.person.pk for row in rows if row.is_kept or row.person.has_left]
    kept = grading.grades.filter(person__in=with_old_result)
    kept_runs = {one.person_id: runs_revealed_by(one, grading) for one in kept}
    earlier_changes = dict(grading.grades.values_list("person", "changes"))
    disqualified, grades = disqualifications.of_course(grading.course_id), []
    for row in rows:
        if row.new:
            grade = row.to_model(now, kept_runs.get(row.person.pk, runs))
            grade.run_marks = _run_marks(grading, row.new)
            grade.changes = _changes(grading, row) or earlier_changes.get(row.person.pk)
            grade.sanctions = disqualifications.as_seen(
                row.new, disqualified.get(row.person.pk, ())
            )
            grades.append(grade)
    grading.grades.filter(person__in=selected).delete()
    Grade.objects.bulk_create(grades, batch_size=200)
    grading.has_unpublished_changes = any(row.differs for row in others)
    if not (grading.has_unpublished_changes and grading.published_at):
        grading.published_at = now
    grading.save(update_fields=["published_at", "has_unpublished_changes"])
    notifications = {}
    for change in (row for row in changes if not row.person.has_left):
        # Omit the grade itself, which must not be emailed.
        text = "Your grade has changed." if change.old else "Your grade has been released."
        notifications[change.person.user_id] = Notification(
            key, grading.name, text, "my-team/grades/", "View grade"
        )
    notify_users(grading.course_id, notifications)
    return outcome


def lock_grading(grading: Grading) -> Grading:
    """Lock the grading's course, and return the grading as it is stored now."""
    lock(grading.course_id)
    if not (stored := Grading.objects.filter(pk=grading.pk).first()):
        raise Refusal("This column has been deleted from the gradebook.")
    return stored


def _selected_rows(
    grading: Grading, preview: Preview, only: Collection[str] | None, lower: Collection[str]
) -> list[Change]:
    """Return the rows to release. Rows named in `lower` get their lower, recalculated grade."""
    blocked = {
        group.key: issue
        for group in groups_of(preview, team_issues(grading))
        for issue in group.issues
        if issue.blocks
    }
    wanted, lower = set(only or ()), set(lower)
    rows = [row for row in preview.rows if only is None or row.keys & wanted]
    allowed = [row for row in rows if row.group not in blocked]
    if len(allowed) < len(rows) and not (only is None and allowed):
        issue = next(blocked[row.group] for row in rows if row.group in blocked)
        raise Refusal(f"The grades of {issue.team} cannot be released yet: {issue.label}.")
    if not rows and only is not None:
        raise Refusal("Choose at least one team.")
    selected = {row.person.pk for row in allowed}
    if outside := sum(row.person.pk not in selected for row in preview.kept if row.keys & lower):
        raise Refusal(
            f"You chose to lower {counted(outside, 'grade')} in teams that you did not select."
            " Select those teams, or keep their grades."
        )
    return [row.without_keeping() if ALL in lower or row.keys & lower else row for row in allowed]


def _run_marks(grading: Grading, mark: Mark) -> dict[str, str] | None:
    has_basis = grading.series_id and mark.basis
    return Basis.loads(mark.basis).run_marks(mark.most) if has_basis else mark.run_marks


def _changes(grading: Grading, row: Change) -> dict[str, Any] | None:
    """Return the old grade and the steps to the new one, or None if no number changes."""
    if grading.is_manual or not (row.old and row.new):
        return None
    steps = [{"text": one.text, "shown": one.shown} for one in steps_between(row.old, row.new)]
    return {"before": str(row.old), "steps": steps} if steps else None


def _log(grading: Grading, actor: User, sentence: str) -> str:
    """Log `sentence` for the grading's tournament, or else its course. Return the entry's key."""
    if tournament := grading.tournament:
        event = record(tournament=tournament, actor=actor, action=Action.GRADES, sentence=sentence)
        return f"event-{event.pk}"
    entry = CourseEvent.objects.create(course_id=grading.course_id, actor=actor, sentence=sentence)
    return f"course-event-{entry.pk}"
