"""The instructor's to-do list, which collects everything in a course that needs attention."""

from __future__ import annotations

from tournament.classroom import undelivered_mail
from tournament.classroom.disputes import selectors as contests
from tournament.classroom.grades import selectors as grades
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.selectors import Need, attention
from tournament.web.stalls import report
from tournament.web.volunteers.queries import staff


def needs_of(course: Course) -> list[Need]:
    return [
        *report.of_course(course),
        *attention(course),
        *contests.needs(course),
        *grades.needs(course),
        *staff.needs(course),
        *undelivered_mail.needs(course),
    ]
