"""Storing and loading the libraries of courses."""

from __future__ import annotations

from functools import lru_cache

from pacman_engine.teams.library import Library
from tournament.core.files import store
from tournament.domain.courses.models import AnyCourse, key_of
from tournament.domain.games.models import CourseLibrary


def store_library(course: AnyCourse, library: Library) -> str:
    """Store a library for the life of the course, without activating it. Return its SHA-256."""
    sha256 = store.put(library.to_zip())
    CourseLibrary.objects.get_or_create(course_id=key_of(course), sha256=sha256)
    return sha256


def has_library(course: AnyCourse, sha256: str) -> bool:
    """Return True for the course's current library and for its earlier ones."""
    return CourseLibrary.objects.filter(course=course, sha256=sha256).exists()


@lru_cache(maxsize=2)
def load_library(sha256: str) -> Library | None:
    """Return a stored library, or None for an empty digest. Raises `store.Missing`."""
    return Library.parse(store.get(sha256)) if sha256 else None
