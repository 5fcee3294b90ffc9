"""The instructor's to-do list, which collects everything in a course that needs attention."""

from __future__ import annotations

from tournament.classroom import undelivered_mail
from tournament.classroom.disputes import selectors as contests
from tournament.classroom.grades import selectors as grades
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.selectors import TodoItem, course_todos
from tournament.web.stalls import report
from tournament.web.volunteers.queries import staff


def todo_items(course: Course) -> list[TodoItem]:
    return [
        *report.course_stalls(course),
        *course_todos(course),
        *contests.todo_items(course),
        *grades.todo_items(course),
        *staff.todo_items(course),
        *undelivered_mail.todo_items(course),
    ]
