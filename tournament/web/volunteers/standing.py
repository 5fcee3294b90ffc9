"""Whether a volunteer's computers get a course's work, and the notice that says why not."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course
from tournament.volunteers.code_access import courses_of, students_choice, waiting_students
from tournament.volunteers.models import Volunteer
from tournament.volunteers.selectors import admitted_to, visible_to
from tournament.volunteers.services.people import automatic_courses


@dataclass(frozen=True)
class Standing:
    """A user's standing as a volunteer of one course.

    - `is_admitted`: the user is approved, or will be automatically.
    - `is_barred`: the user takes the course, whose students may not compute.
    - `is_declined`: an instructor has decided so. Otherwise the decision is still open.
    - `is_listed`: the user is on the instructors' list of volunteers.
    - `works_elsewhere`: the user's computers get another course's work instead.
    """

    is_admitted: bool = True
    is_barred: bool = False
    is_declined: bool = False
    is_listed: bool = True
    works_elsewhere: bool = False

    @property
    def gets_work(self) -> bool:
        return self.is_admitted and not self.is_barred

    @property
    def can_ask(self) -> bool:
        return not (self.is_listed or self.is_declined)

    @property
    def title(self) -> str:
        if self.is_declined:
            return "This course does not use its students' computers"
        if self.works_elsewhere:
            return "Your computers work for another course"
        if self.is_barred:
            return "Waiting for an instructor to allow students' computers"
        return "Waiting for instructor approval"

    @property
    def explanation(self) -> str:
        if not self.is_barred:
            return (
                "Your computers will receive this course's jobs once one of its instructors has"
                " approved you as a volunteer. You can start computing or attach a computer now."
            )
        reason = (
            "A job contains two teams' code, so students' computers receive this course's jobs"
            " only if an instructor allows that."
        )
        return reason if self.is_declined else f"{reason} You can start now, and wait for work."


def standing_of(user: User, course: Course) -> Standing:
    courses = set(courses_of(user.pk).values_list("pk", flat=True))
    if course.pk in courses:
        return Standing()
    is_barred = waiting_students(course).filter(user=user).exists()
    own = Volunteer.objects.filter(user=user)
    if own.exists():
        is_admitted = own.filter(admitted_to(course)).exists()
    else:
        is_admitted = course.pk in automatic_courses(user)
    return Standing(
        is_admitted=is_admitted,
        is_barred=is_barred,
        is_declined=is_barred and students_choice(course) is False,
        is_listed=own.filter(visible_to(course)).exists(),
        works_elsewhere=bool(courses),
    )
