"""Deleting an archived course.

A course can have hundreds of thousands of matches. `delete_course` therefore only hides it, by
turning it into a private course without any people. The master process then calls `remove_rows`
until the course's own row is gone. That function keeps no state, so it can be killed at any time.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterator
from functools import partial
from itertools import chain
from typing import Any

from django.db import transaction
from django.db.models import QuerySet
from django.urls import reverse
from django.utils import timezone

from tournament.classroom.practice.models import Practice, PracticeState
from tournament.classroom.submission_import import staging
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent
from tournament.domain.courses.enrolment import lock, sync_user_role
from tournament.domain.courses.models import (
    TEACHING,
    Course,
    DeletedCourse,
    DeletedTournament,
)
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import TodoItem
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import move_all
from tournament.results.standings.models import SiteTotals
from tournament.volunteers.services.people import forget_course
from tournament.volunteers.services.workunits import cancel_batches

from . import contents, tables

log = logging.getLogger(__name__)

SECONDS_PER_CALL = 1.0
PRACTICES_PER_BATCH = 20  # a comparison has up to a few hundred matches


def obstacles(course: Course) -> list[TodoItem]:
    """Return the reasons why the course cannot be deleted now, each with the next step."""
    found = []
    if not course.archived_at:
        message = "Only an archived course can be deleted. Archive the course first."
        found.append(TodoItem(message, reverse("course:settings")))
    if not Course.objects.filter(deleted_at=None).exclude(pk=course.pk).exists():
        message = "A site needs at least one course. Create the next course first."
        found.append(TodoItem(message, f"{reverse('courses:create')}?follows={course.pk}"))
    return found


def delete_course(*, course: Course, actor: User) -> None:
    """Hide a course for good, and record its deletion. Raises Refusal if there are `obstacles`."""
    counts = contents.as_text(contents.of_course(course))
    atomically(lambda: _hide(course, actor, counts))
    log.info("User %s deleted course %s. %s", actor.pk, course.slug, counts)


def _hide(course: Course, actor: User, counts: str) -> None:
    lock_rows(Course.objects.all())  # so that the last two courses cannot both be deleted
    row = lock(course, even_archived=True)
    if found := obstacles(row):
        raise Refusal(found[0].sentence)
    # No name has this key, because keys are in lower case. A new course can reuse the name.
    Course.objects.filter(pk=row.pk).update(
        deleted_at=timezone.now(), is_private=True, name_key=f"DELETED {row.pk}"
    )
    forget_course(row)
    slugs = list(row.tournaments.values_list("slug", flat=True))
    cancel_batches(slugs)
    DeletedTournament.objects.bulk_create(DeletedTournament(slug=slug) for slug in slugs)
    _stop_activity(row)
    teaching = list(row.enrolments.filter(role__in=TEACHING).values_list("user", flat=True))
    instructors = list(User.objects.select_for_update().filter(pk__in=teaching).order_by("pk"))
    record = DeletedCourse.objects.create(name=row.name, slug=row.slug, actor=actor, counts=counts)
    record.instructors.set([user for user in instructors if not user.is_placeholder])
    tables.delete_rows(tables.PEOPLE, row.pk)
    for user in instructors:
        sync_user_role(user)
    SiteTotals.locked()
    tables.delete_rows(tables.TOTALS | tables.DERIVED, row.pk)
    transaction.on_commit(partial(staging.discard_all, row.pk))


def _stop_activity(course: Course) -> None:
    """Keep other courses and the site's processes from using the course's remaining rows."""
    # A cancelled tournament gets no totals, and blocking a host does not requeue its jobs.
    course.tournaments.update(state=TournamentState.CANCELLED, public_at=None)
    teams = list(course.teams.values_list("pk", flat=True))
    course.teams.update(join_token="")
    Agent.objects.filter(team__in=teams, published=True).update(published=False)
    practices = Practice.objects.filter(team__in=teams)
    move_all(practices, [PracticeState.WAITING], PracticeState.CANCELLED)


def records_for(user: int) -> QuerySet[DeletedCourse]:
    """Return the records of the deleted courses that the user taught, newest first."""
    return DeletedCourse.objects.filter(instructors=user).select_related("actor")


def hidden() -> QuerySet[Course]:
    """Return a query for at most one deleted course whose rows still have to be removed."""
    return Course.objects.exclude(deleted_at=None)[:1]


def remove_rows(course: Course, seconds: float = SECONDS_PER_CALL) -> None:
    """Remove rows of a deleted course in short transactions, for about `seconds`."""
    end = time.monotonic() + seconds
    for _ in _remove_batches(course):
        if time.monotonic() >= end:
            return


def _remove_batches(course: Course) -> Iterator[None]:
    """Delete the course's remaining rows, and yield after each transaction."""
    key = course.pk
    # A request or task that was running when the course was hidden may have added rows since.
    for batch in tables.batches(tables.PEOPLE | tables.DERIVED, [key]):
        yield atomically(partial(_remove_batch, key, batch))
    for tournament in list(course.tournaments.values_list("pk", flat=True)):
        for batch in tables.batches(tables.RESULTS | tables.ENTRIES, [tournament]):
            yield atomically(partial(_remove_batch, key, batch, tournament))
    practices = Practice.objects.filter(team__course=key).order_by().values_list("pk", flat=True)
    while keys := list(practices[:PRACTICES_PER_BATCH]):
        yield atomically(partial(_remove_practices, keys))
    for batch in chain(
        tables.batches(tables.TEAMS, [key]),
        tables.in_batches(_unused_placeholders()),
        [Course.objects.filter(pk=key)],
    ):
        yield atomically(partial(_remove_batch, key, batch))


def _remove_batch(course: int, batch: QuerySet[Any], tournament: int | None = None) -> None:
    lock_rows(Course.objects.filter(pk=course))
    if tournament:
        lock_rows(Tournament.objects.filter(pk=tournament))
    tables.delete_batch(batch)


def _remove_practices(keys: list[int]) -> None:
    lock_rows(Practice.objects.filter(pk__in=keys))
    tables.delete_rows(tables.PRACTICE, *keys)


def _unused_placeholders() -> QuerySet[User]:
    return User.objects.filter(
        is_placeholder=True, enrolments=None, participations=None, merges=None
    )
