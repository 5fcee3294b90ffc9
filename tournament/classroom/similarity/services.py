"""Marking shared code as a course's starter code, and undoing that."""

from __future__ import annotations

from django.db import transaction

from tournament.core.sanitize import plain_text
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course

from .groups import Group
from .models import MAX_FIRST_LINE, StarterCode


@transaction.atomic
def mark_starter_code(*, course: Course, group: Group, sample: str) -> None:
    """Ignore the group's code in the course. `sample` is the text of one of its passages."""
    values = {
        "fingerprints": sorted(group.fingerprints),
        "first_line": plain_text(sample.strip().partition("\n")[0])[:MAX_FIRST_LINE],
        "teams": len(group.teams),
    }
    StarterCode.objects.get_or_create(course=lock(course), key=group.key, defaults=values)


@transaction.atomic
def unmark_starter_code(*, course: Course, key: str) -> None:
    StarterCode.objects.filter(course=lock(course), key=key).delete()
