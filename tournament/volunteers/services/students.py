"""An instructor's choice of whether a course's own students may compute its jobs."""

from __future__ import annotations

import time

from django.db.models import Q

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import LIVE_STATES
from tournament.volunteers.code_access import barred_students, students_choice, waiting_students
from tournament.volunteers.models import CoursePolicy, Result
from tournament.volunteers.states import ServerState

from .abandoned_results import abandon_results, lock_hosts

_SENTENCES = {
    True: "Allowed students' computers to receive their classmates' code.",
    False: "Kept submitted code from students' computers.",
}


def set_students_choice(*, course: Course, actor: User, is_allowed: bool) -> None:
    """Store the choice. If students are not allowed, the jobs that they hold are reassigned.

    Raise Refusal if the course is archived.
    """

    def change() -> None:
        lock(course)
        if students_choice(course) is is_allowed:
            return
        CoursePolicy.objects.update_or_create(
            course=course, defaults={"allows_students": is_allowed}
        )
        if not is_allowed:
            lock_hosts(user__in=waiting_students(course))
            in_course = Q(workunit__batch__in=course.tournaments.values("slug"))
            abandon_results(in_course, user__in=waiting_students(course))
        CourseEvent.objects.create(course=course, actor=actor, sentence=_SENTENCES[is_allowed])

    atomically(change)


def with_barred_results() -> list[Tournament]:
    """Return the tournaments of which a student holds a job that they could not get now.

    That happens if a volunteer joins the class, which many services can bring about.
    """
    if not uses_volunteers():
        return []
    held = Result.objects.filter(server_state=ServerState.IN_PROGRESS, deadline__gt=time.time())
    return [
        one
        for one in Tournament.objects.filter(state__in=LIVE_STATES)
        if held.filter(workunit__batch=one.slug, user__in=barred_students(one)).exists()
    ]


def withdraw_barred_results(tournament: Tournament) -> None:
    barred = barred_students(tournament)
    atomically(lambda: abandon_results(workunit__batch=tournament.slug, user__in=barred))
