"""Finding the courses whose staff still need a student's grades."""

from __future__ import annotations

from tournament.classroom.grades.models import (
    CalculatedGrade,
    Grade,
    Grading,
    Override,
    OverrideMember,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import PendingDeletion
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

_ACTIVE = {"archived_at": None, "deleted_at": None}


def graded_enrolments(user: User) -> list[Enrolment]:
    """Return the user's enrolments that have a grade or a sanction, in courses not yet archived.

    A graded tournament counts from its start, because its grades are calculated only later.
    """
    people = user.enrolments.filter(course__in=Course.objects.filter(**_ACTIVE))
    courses = {
        course
        for model in (Grade, CalculatedGrade, Override, OverrideMember)
        for course in model.objects.filter(person__user=user).values_list(
            "person__course", flat=True
        )
    }
    sanctions = user.participations.filter(entry__state=EntryState.DISQUALIFIED)
    courses.update(sanctions.values_list("entry__tournament__course", flat=True))
    played = Tournament.objects.filter(entries__participants__user=user)
    runs = list(played.exclude(state=TournamentState.CANCELLED))
    gradings = Grading.objects.filter(course__in={run.course_id for run in runs})
    courses.update(one.course_id for one in gradings if any(map(one.is_for, runs)))
    return list(people.filter(course__in=courses).select_related("course", "user"))


def due_deletions() -> list[PendingDeletion]:
    """Return the closed accounts whose courses have all been archived or deleted."""
    pending = list(PendingDeletion.objects.select_related("user"))
    active = set(Course.objects.filter(**_ACTIVE).values_list("pk", flat=True)) if pending else ()
    return [one for one in pending if not any(key in active for key in one.courses)]


def erased_with(course: Course) -> list[Enrolment]:
    """Return the students whose closed accounts wait for the course to be archived."""
    waiting = course.enrolments.filter(user__pending_deletion__isnull=False)
    rows = waiting.select_related("user__pending_deletion")
    return [one for one in rows if course.pk in one.user.pending_deletion.courses]
