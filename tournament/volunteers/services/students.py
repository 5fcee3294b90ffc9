"""An instructor's choice of whether a course's own students may compute its jobs."""

from __future__ import annotations

from django.db.models import Q

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.volunteers.code_access import students_choice, waiting_students
from tournament.volunteers.models import CoursePolicy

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
