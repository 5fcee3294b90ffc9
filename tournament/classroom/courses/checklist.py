"""The steps that set up a course, up to its first tournament."""

from __future__ import annotations

from dataclasses import dataclass

from django.db import transaction

from tournament.classroom.courses.access import Access
from tournament.classroom.courses.lifecycle import change_course
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import BY_STRENGTH
from tournament.domain.courses.models import FIRST, Course, CourseRole
from tournament.domain.games.labels import game_summary
from tournament.domain.games.selectors import game_of

INITIAL_NAME = "Pacman"
"""The name of the course that a new site has."""


@dataclass(frozen=True)
class Checklist:
    access: Access
    is_named: bool
    students: int
    baselines: list[str]
    game: str

    @property
    def next_step(self) -> str:
        done = {"name": self.is_named, "students": self.students, "baselines": self.baselines}
        return next((step for step, is_done in done.items() if not is_done), "tournament")


def is_being_set_up(course: Course) -> bool:
    return not (course.archived_at or course.tournaments.exists())


def checklist(course: Course) -> Checklist:
    access = Access.of(course)
    is_untouched = (course.pk, course.name) == (FIRST, INITIAL_NAME)
    baselines = course.teams.filter(is_baseline=True, retired=False).order_by(*BY_STRENGTH)
    return Checklist(
        access=access,
        is_named=course.is_confirmed or (bool(course.time_zone) and not is_untouched),
        students=course.enrolments.filter(role=CourseRole.STUDENT, has_left=False).count(),
        baselines=list(baselines.values_list("name", flat=True)),
        game=game_summary(game_of(course)),
    )


@transaction.atomic
def confirm_name_and_access(
    *, course: Course, name: str, access: Access, time_zone: str, by: User
) -> None:
    """Save the course's name, access and time zone, and tick that step even if nothing changed."""
    change_course(course=course, by=by, name=name, time_zone=time_zone, **access.course_fields())
    Course.objects.filter(pk=course.pk).update(is_confirmed=True)
