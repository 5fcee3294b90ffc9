"""The rule for which volunteers' computers may be sent a course's code.

Whoever computes a job can read both teams' code, which stays useful to a classmate for the whole
term. The site cannot tell that a term is over, because an instructor can always add a deadline, and
code that was sent cannot be recalled. A course's students therefore get its jobs only while an
instructor allows it. Even then, they get no job whose opponents would reveal hidden results.

Everything here is read when a host asks for work, so it also covers jobs that are already queued.
Neither an approval nor a host's trust overrides it.
"""

from __future__ import annotations

from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery

from tournament.domain.courses.models import TEACHING, AnyCourse, Course, CourseRole, Enrolment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import LIVE_STATES
from tournament.domain.tournaments.visibility import RESTRICTED

from .models import CoursePolicy, Volunteer

_PAIRED_BY_RESULTS = (System.KNOCKOUT, System.SWISS, System.GROUPS)
_SECRET_PAIRINGS = Q(RESTRICTED, system__in=_PAIRED_BY_RESULTS)
"""The filter for `has_secret_pairings`."""


def students_choice(course: AnyCourse) -> bool | None:
    """Return whether the course's students may compute, or None if no instructor has decided."""
    found = CoursePolicy.objects.filter(course=course)
    return found.values_list("allows_students", flat=True).first()


def waiting_students(course: AnyCourse) -> QuerySet[Enrolment, Any]:
    """Return a subquery for the users who get none of the course's jobs because they take it."""
    return _waiting_students().filter(course=course).values("user")


def barred_students(tournament: Tournament) -> QuerySet[Enrolment, Any]:
    """Return a subquery for the users who get none of the tournament's jobs as its students."""
    students = _students() if has_secret_pairings(tournament) else _waiting_students()
    return students.filter(course=tournament.course_id).values("user")


def has_secret_pairings(tournament: Tournament) -> bool:
    """Return True if who plays whom follows from results that are hidden, or will be."""
    return tournament.system in _PAIRED_BY_RESULTS and tournament.visibility.is_restricted


def courses_of(user: int | Subquery) -> QuerySet[Course]:
    """Return the courses whose jobs the user's hosts may compute."""
    teaches = Enrolment.objects.filter(user=user, role__in=TEACHING).values("course")
    approved = Volunteer.courses.through.objects.filter(volunteer__user=user).values("course")
    waits = _waiting_students().filter(user=user).values("course")
    return Course.objects.filter(Q(pk__in=teaches) | Q(pk__in=approved)).exclude(pk__in=waits)


def tournaments_of(user: int | Subquery) -> QuerySet[Tournament]:
    """Return the live tournaments whose jobs the user's hosts may compute."""
    studies = Q(course__in=_students().filter(user=user).values("course"))
    found = Tournament.objects.filter(course__in=courses_of(user), state__in=LIVE_STATES)
    return found.exclude(studies & _SECRET_PAIRINGS)


def _students() -> QuerySet[Enrolment]:
    """Return the enrolments that restrict a volunteer.

    People who have left count too. They may come back, or be a student's merged second account.
    """
    exempt = Volunteer.exempt_in.through.objects.filter(
        course=OuterRef("course"), volunteer__user=OuterRef("user")
    )
    return Enrolment.objects.filter(~Exists(exempt), role=CourseRole.STUDENT)


def _waiting_students() -> QuerySet[Enrolment]:
    allowing = CoursePolicy.objects.filter(allows_students=True).values("course")
    return _students().exclude(course__in=allowing)
