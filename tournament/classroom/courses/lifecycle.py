"""Creating, editing, archiving and reopening courses."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.db import IntegrityError, transaction
from django.utils import timezone

from tournament.classroom.series import services as series
from tournament.classroom.teams import baselines
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import unique_slug
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import ACCESS_RULES, Course, CourseRole
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.selectors import IN_PROGRESS_STATES


def create_course(
    *, name: str, owner: User, follows: Course | None = None, best: int = 3, **rules: Any
) -> Course:
    """Create a course without students. Raises Refusal if the name is taken.

    `follows` is an earlier course from which settings, layouts and baseline teams (reference
    opponents) are copied. The published submissions of that course's top `best` teams become
    additional baselines.
    """
    if follows is not None:
        rules["time_zone"] = rules.get("time_zone") or follows.time_zone
        practice_limits = ("practice_matches", "comparisons", "comparison_matches")
        rules = {name: getattr(follows, name) for name in (*practice_limits, *ACCESS_RULES)} | rules
    with _atomic_with_unique_name():
        slug = unique_slug(name, set(Course.objects.values_list("slug", flat=True)), "course")
        course = Course.objects.create(name=name, slug=slug, **rules)
        if follows is not None:
            CourseLayout.objects.bulk_create(
                CourseLayout(course=course, name=one.name, name_key=one.name_key, text=one.text)
                for one in follows.layouts.filter(retired=False)
            )
            baselines.inherit(course=course, former=follows, best=best)
        appoint(course=course, user=owner, role=CourseRole.OWNER)
    return course


def change_course(*, course: Course, **fields: str | int) -> None:
    """Update the given fields of a course.

    Raises Refusal if the course is archived or the name is taken.
    """
    with _atomic_with_unique_name():
        row = lock(course)
        zone = row.zone
        for name, value in fields.items():
            setattr(row, name, value)
        row.save()
        if row.zone != zone:
            series.apply_time_zone(course=row)


@transaction.atomic
def archive(*, course: Course) -> None:
    """Archive the course and end its series of scheduled tournaments.

    Raises Refusal while one of the course's tournaments is in progress.
    """
    row = lock(course)
    for tournament in row.tournaments.select_for_update().order_by("pk"):
        if tournament.state in IN_PROGRESS_STATES:
            raise Refusal(
                f"{tournament} is still in progress. Wait for it to finish, or cancel it, before"
                " you archive the course."
            )
    for one in row.series.all():
        series.end(series=one)
    row.tournaments.update(starts_itself=False)
    row.archived_at = timezone.now()
    row.save()


def reopen(*, course: Course) -> None:
    Course.objects.filter(pk=course.pk).update(archived_at=None)


@contextmanager
def _atomic_with_unique_name() -> Iterator[None]:
    try:
        with transaction.atomic():
            yield
    except IntegrityError as error:
        raise Refusal("A course with this name already exists. Add the term or year.") from error
