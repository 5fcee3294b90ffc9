"""A sample library, and a shortcut for changing a course's game."""

from __future__ import annotations

from django.db import transaction

from pacman_engine.teams.library import Library
from tournament.domain.courses.enrolment import lock
from tournament.domain.games.libraries import store_library
from tournament.domain.games.models import CourseGame

LIBRARY = Library(
    {
        "paths.py": b"def shortest():\n    return '<b>'\n",
        "tools/__init__.py": b"",
        "tools/table.bin": b"\0\xff",
    }
)


@transaction.atomic
def set_game(course, library=None, **fields):
    course = lock(course)
    sha256 = store_library(course, library) if library else ""
    CourseGame.objects.filter(course=course).delete()
    return CourseGame.objects.create(course=course, library=sha256, **fields)
