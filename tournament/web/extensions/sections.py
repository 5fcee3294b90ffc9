"""The part of a student's page that shows and gives extra time."""

from __future__ import annotations

from typing import Any

from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.models import Enrolment

from .forms import ExtraTimeForm
from .rows import rows_of_student

MAX_ROWS = 20


def student_section(person: Enrolment) -> dict[str, Any]:
    """Return the context of `extensions/_student.html`, which only instructors may see."""
    team = team_of(person)
    return {
        "extra_time": rows_of_student(person, team)[:MAX_ROWS],
        "extra_time_form": ExtraTimeForm(None, course=person.course, student=person),
    }
