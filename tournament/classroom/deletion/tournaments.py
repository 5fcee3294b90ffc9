"""Deleting a tournament.

A tournament has at most `formats.MAX_JOBS` pairings, so one transaction deletes all of it.
"""

from __future__ import annotations

from django.db import transaction
from django.db.models import Q, QuerySet
from django.urls import reverse

from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.series import services as series
from tournament.classroom.series.models import Series
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import DeletedTournament
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import IN_PROGRESS_STATES, TodoItem
from tournament.results.notices.mail import DEADLINE_PREFIX
from tournament.results.notices.models import Notice
from tournament.results.totals import update_totals
from tournament.volunteers.services.workunits import cancel_batches

from . import contents, tables

_NOTICES: tables.Tables = {"notices.NoticeMail": "notice", "notices.Notice": "pk"}


def empty_columns(source: Tournament | Series) -> QuerySet[Grading]:
    """Return the gradings of `source` with no grade or override, which are deleted with it."""
    if isinstance(source, Tournament) and source.started_at:
        return source.gradings.none()
    return source.gradings.filter(grades=None, overrides=None)


def obstacles(tournament: Tournament) -> list[TodoItem]:
    """Return the reasons why the tournament cannot be deleted now, each with the next step."""
    found = []
    if tournament.state in IN_PROGRESS_STATES:
        message = "The tournament is still in progress. Wait for it to finish, or cancel it."
        found.append(TodoItem(message, reverse("tournaments:settings", args=[tournament.slug])))
    published = Grade.objects.filter(entry__tournament=tournament)
    with_grades = set(published.values_list("grading", flat=True))
    others = tournament.course.gradings.exclude(pk__in=empty_columns(tournament))
    for grading in others.select_related("tournament"):
        if tournament in source_tournaments(grading):
            message = (
                f"The gradebook's column “{grading}” uses this tournament. Delete the column first,"
                " or let it grade another tournament."
            )
        elif grading.pk in with_grades:
            message = (
                f"Released grades of “{grading}” come from this tournament. Release the grades"
                " again, or delete the column."
            )
        else:
            continue
        found.append(TodoItem(message, grading.get_absolute_url()))
    return found


def delete_tournament(*, tournament: Tournament, actor: User) -> None:
    """Delete a tournament, remove its results from the totals, and queue a rating update.

    Raises Refusal if the course is archived, or if there are `obstacles`.
    """
    counts = contents.as_text(contents.of_tournament(tournament))
    atomically(lambda: _delete(tournament, actor, counts))
    if tournament.series:
        series.create_due_tournaments(tournament.series)


@transaction.atomic
def delete_repeating(*, repeating: Series, actor: User) -> None:
    """Delete a series and its upcoming run. Raises Refusal if it has other runs or grades."""
    course = lock(repeating.course_id)
    if not course.series.filter(pk=repeating.pk).exists():
        raise Refusal(f"{repeating} has already been deleted.")
    series.end(series=repeating)
    if run := repeating.nights.first():
        raise Refusal(f"Delete the run “{run}” first.")
    empty_columns(repeating).delete()
    if grading := repeating.gradings.first():
        raise Refusal(f"The gradebook's column “{grading}” has grades. Delete the column first.")
    message = f"Deleted the tournament “{repeating}”."
    CourseEvent.objects.create(course=course, actor=actor, sentence=message)
    course.series.filter(pk=repeating.pk).delete()


def _delete(tournament: Tournament, actor: User, counts: str) -> None:
    course = lock(tournament.course_id)
    cancel_batches([tournament.slug])
    row = Tournament.objects.select_for_update().filter(pk=tournament.pk).first()
    if row is None:
        raise Refusal(f"{tournament} has already been deleted.")
    if found := obstacles(row):
        raise Refusal(found[0].sentence)
    lock_rows(row.jobs.all())
    notices = _notices_about(row)
    series.forget_run(row)
    empty_columns(row).delete()
    tables.delete_rows(tables.RESULTS, row.pk)
    message = f"Deleted the tournament “{row}”. {counts}".rstrip()
    CourseEvent.objects.create(course=course, actor=actor, sentence=message)
    DeletedTournament.objects.create(slug=row.slug)
    update_totals(row, is_deleted=True)
    tables.delete_rows(_NOTICES, *notices)
    tables.delete_rows(tables.ENTRIES, row.pk)


def _notices_about(tournament: Tournament) -> list[int]:
    """Return the IDs of notifications about the tournament's results, deadline and extensions."""
    events = tournament.events.filter(job=None).values_list("pk", flat=True)
    about = (
        Q(tournament=tournament)
        | Q(key__in=[f"event-{pk}{suffix}" for pk in events for suffix in ("", "-staff")])
        | Q(key__startswith=f"{DEADLINE_PREFIX}-{tournament.pk}-")
        | Q(key__startswith=f"{DEADLINE_PREFIX}-extension-{tournament.pk}-")
    )
    notices = Notice.objects.filter(about, course=tournament.course_id)
    return list(notices.order_by().values_list("pk", flat=True))
