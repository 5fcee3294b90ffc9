"""The instructor's to-do list, which collects everything in a course that needs attention."""

from __future__ import annotations

from tournament.classroom import undelivered_mail
from tournament.classroom.disputes import selectors as contests
from tournament.classroom.grades import selectors as grades
from tournament.classroom.lti import status as sent_grades
from tournament.core.background.backlog import Backlog
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.selectors import TodoItem, course_todos
from tournament.web.stalls import report
from tournament.web.volunteers.queries import staff


def todo_items(course: Course, queues: list[Backlog]) -> list[TodoItem]:
    """Return the course's to-do items. `queues` is the result of `backlog.unfinished`."""
    has_unsent_mail = any(queue.is_email for queue in queues)
    released = grades.released_columns(course)
    return [
        *report.course_stalls(course, queues),
        *course_todos(course),
        *contests.todo_items(course),
        *grades.todo_items(course, released),
        *sent_grades.todo_items(course, released),
        *staff.todo_items(course),
        *(undelivered_mail.todo_items(course) if has_unsent_mail else ()),
    ]
