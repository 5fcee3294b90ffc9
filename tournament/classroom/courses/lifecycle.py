"""Creating, editing, archiving and reopening courses."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import contextmanager
from copy import copy
from datetime import datetime
from typing import Any

from django.db import IntegrityError, transaction
from django.db.models import Count
from django.utils import timezone

from tournament.classroom.courses.access import Access
from tournament.classroom.series import services as series
from tournament.classroom.teams import baselines
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import unique_slug
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses import activity
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import Course, CourseRole, DeletedCourse
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.selectors import IN_PROGRESS_STATES
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.games import copy_game
from tournament.results.notices.moved_deadlines import announce

NAME_TAKEN = "A course with this name already exists. Add the term or year."
_INHERITED = (
    "students_choose_teams",
    "hides_names",
    "max_team_size",
    "rules",
    "practice_matches",
    "comparisons",
    "comparison_matches",
)
_LABELS = {
    "name": "Name",
    "zone": "Time zone",
    "access": "Access",
    "hides_names": "Hide members' names from other teams",
    "students_choose_teams": "Students can create, join and leave teams",
    "max_team_size": "Maximum team size",
    "teams_lock_at": "Lock teams at",
    "practice_matches": "Practice matches per team in 24 hours",
    "comparisons": "Comparisons per team in 24 hours",
    "comparison_matches": "Maximum matches per comparison",
}


class TeamsTooLarge(Refusal):
    """Raised when a new maximum team size is smaller than some of the course's teams."""


def create_course(
    *, name: str, owner: User, follows: Course | None = None, best: int = 3, **rules: Any
) -> Course:
    """Create a course without students. Raises Refusal if the name is taken.

    The settings, game, layouts and baselines are copied from the earlier course `follows`. The
    published submissions of its top `best` teams become additional baselines. Its access is not
    copied: the new course is private unless `rules` say otherwise.
    """
    if follows is not None:
        rules["time_zone"] = rules.get("time_zone") or follows.time_zone
        rules = {name: getattr(follows, name) for name in _INHERITED} | rules
    with _atomic_with_unique_name():
        taken = {*Course.objects.values_list("slug", flat=True)}
        taken.update(DeletedCourse.objects.values_list("slug", flat=True))
        slug = unique_slug(name, taken, "course")
        course = Course.objects.create(name=name, slug=slug, **rules)
        if follows is not None:
            CourseLayout.objects.bulk_create(
                CourseLayout(course=course, name=one.name, name_key=one.name_key, text=one.text)
                for one in follows.layouts.filter(retired=False)
            )
            copy_game(former=follows, course=course)
            baselines.inherit(course=course, former=follows, best=best)
        appoint(course=course, user=owner, role=CourseRole.OWNER)
    return course


def change_course(*, course: Course, by: User | None = None, **fields: Any) -> list[str]:
    """Update the given fields of a course, and log the changes as actions of the user `by`.

    Returns warnings about the deadlines that a new time zone has moved.

    Raises Refusal if the course is archived, the name is taken, or a team would be too large.
    """
    with _atomic_with_unique_name():
        row = lock(course)
        before = copy(row)
        for name, value in fields.items():
            setattr(row, name, value)
        if row.max_team_size < before.max_team_size:
            _check_team_sizes(row)
        if Access.of(row) != Access.of(before):
            row.has_unconfirmed_access = False
        row.save()
        moves = series.apply_time_zone(course=row, before=before) if row.zone != before.zone else []
        if by is not None:
            log_changes(before=before, after=row, by=by)
        return announce(row, moves)


@transaction.atomic
def change_rules(*, course: Course, by: User, text: str, replaces: str) -> None:
    """Replace the course's rules. `replaces` is the `rules_digest` of the text that was edited.

    Raises Refusal if the course is archived, or if the rules have been changed in the meantime.
    """
    row = lock(course)
    if rules_digest(row) != replaces and (row.rules or "") != text:
        raise Refusal(
            "Someone else changed the rules while you were editing. Compare your text with the"
            " published rules. If you save again, your text will replace them."
        )
    change_course(course=row, by=by, rules=text or None)


def rules_digest(course: Course) -> str:
    return hashlib.sha256((course.rules or "").encode()).hexdigest()


def _check_team_sizes(course: Course) -> None:
    teams = course.teams.annotate(size=Count("memberships")).filter(size__gt=course.max_team_size)
    if names := [f"{team} ({team.size} members)" for team in teams.order_by("name")]:
        raise TeamsTooLarge(
            f"These teams would be too large: {', '.join(names)}. Move some of their members"
            " first, or choose a larger size."
        )


@transaction.atomic
def archive(*, course: Course, by: User | None = None) -> None:
    """Archive the course and end its series. Raises Refusal while a tournament is in progress."""
    row = lock(course)
    for tournament in row.tournaments.select_for_update().order_by("pk"):
        if tournament.state in IN_PROGRESS_STATES:
            raise Refusal(
                f"{tournament} is still in progress. Wait for it to finish, or cancel it, before"
                " you archive the course."
            )
    for one in row.series.all():
        series.end(series=one)
    row.tournaments.filter(state=TournamentState.DRAFT).update(starts_itself=False)
    row.archived_at = timezone.now()
    row.save()
    activity.log(row, by, "Archived the course.")


@transaction.atomic
def reopen(*, course: Course, by: User | None = None) -> None:
    rows = Course.objects.filter(pk=course.pk, deleted_at=None)
    if rows.exclude(archived_at=None).update(archived_at=None):
        activity.log(course, by, "Reopened the course.")


@contextmanager
def _atomic_with_unique_name() -> Iterator[None]:
    try:
        with transaction.atomic():
            yield
    except IntegrityError as error:
        raise Refusal(NAME_TAKEN) from error


def log_changes(*, before: Course, after: Course, by: User) -> None:
    """Log each setting that differs. The caller must hold the lock on the course."""
    sentences = [
        f"Changed “{label}” from {_text(before, name)} to {_text(after, name)}."
        for name, label in _LABELS.items()
        if _value(before, name) != _value(after, name)
    ]
    if before.rules != after.rules:
        sentences.append(f"{'Edited' if after.rules else 'Removed'} the course rules.")
    for sentence in sentences:
        CourseEvent.objects.create(course=after, actor=by, sentence=sentence)


def _value(course: Course, name: str) -> object:
    return f"“{Access.of(course).short_label}”" if name == "access" else getattr(course, name)


def _text(course: Course, name: str) -> str:
    value = _value(course, name)
    if isinstance(value, bool):
        return "on" if value else "off"
    if isinstance(value, datetime):
        return format_moment(value, course.zone)
    return "not set" if value is None else str(value)
