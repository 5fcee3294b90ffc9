"""Adding an existing account to a course."""

from __future__ import annotations

from tournament.classroom.accounts import find_person
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import people
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course, CourseRole, Enrolment, role_with_article


def add_account(*, course: Course, name: str, role: str, by: User) -> Enrolment:
    """Give the account with this username or email address a role in the course.

    Refuses to make a staff member a student: that role is the default, so it may be an accident.
    """
    user = find_person(name)
    staff = people(course, "staff").filter(user=user).first()
    if staff and role == CourseRole.STUDENT:
        raise Refusal(
            f"{user} is already {role_with_article(staff.role)}. To change that, select"
            " their name in the list."
        )
    appoint(course=course, user=user, role=role, by=by)
    return course.enrolments.get(user=user)
