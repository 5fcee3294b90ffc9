"""Entries in a course's activity log for changes to its settings."""

from __future__ import annotations

from datetime import datetime

from tournament.classroom.courses.access import Access
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import format_moment

_LABELS = {
    "name": "Name",
    "zone": "Time zone",
    "access": "Access",
    "hides_names": "Hide members' names from other teams",
    "students_choose_teams": "Students can create, join and leave teams",
    "max_team_size": "Maximum team size",
    "teams_lock_at": "Lock teams at",
    "practice_matches": "Practice matches per team in 24 hours",
    "comparisons": "Comparisons per team in 24 hours",
    "comparison_matches": "Maximum matches per comparison",
}


def log_changes(*, before: Course, after: Course, by: User) -> None:
    """Log each setting that differs. The caller must hold the lock on the course."""
    sentences = [
        f"Changed “{label}” from {_text(before, name)} to {_text(after, name)}."
        for name, label in _LABELS.items()
        if _value(before, name) != _value(after, name)
    ]
    if before.rules != after.rules:
        sentences.append(f"{'Edited' if after.rules else 'Removed'} the course rules.")
    for sentence in sentences:
        CourseEvent.objects.create(course=after, actor=by, sentence=sentence)


def _value(course: Course, name: str) -> object:
    return f"“{Access.of(course).short_label}”" if name == "access" else getattr(course, name)


def _text(course: Course, name: str) -> str:
    value = _value(course, name)
    if isinstance(value, bool):
        return "on" if value else "off"
    if isinstance(value, datetime):
        return format_moment(value, course.zone)
    return "not set" if value is None else str(value)
