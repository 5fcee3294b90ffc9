"""Choosing the course that a command refers to."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from pacman_engine.client.connection import Connection
from pacman_engine.client.errors import ClientError
from pacman_engine.client.lookups import matching

Course = dict[str, Any]


def find_course(
    connection: Connection,
    wanted: str | None,
    ask: Callable[[Sequence[Course]], Course] | None = None,
) -> Course:
    """Return the course with the slug, name or URL `wanted`, or else the user's only course.

    If the user has several courses, call `ask` with them, or raise ClientError without `ask`.
    """
    courses: list[Course] = connection.items("/courses")
    if wanted:
        return _named(courses, wanted, connection.site_url)
    enrolled = [course for course in courses if course["role"]]
    active = [course for course in enrolled if not course["is_archived"]]
    candidates = active or enrolled or courses
    if not candidates:
        raise ClientError(
            f"You are not enrolled in a course on {connection.site_url}. Open the invitation link "
            "from your instructor, then try again.",
            "no-course",
        )
    if len(candidates) == 1:
        return candidates[0]
    if ask:
        return ask(candidates)
    raise ClientError(
        f"Choose a course with --course or PACMAN_COURSE: {_listed(candidates)}.", "course-required"
    )


def _named(courses: list[Course], wanted: str, site_url: str) -> Course:
    if found := matching(courses, wanted, "courses", site_url):
        return found
    advice = (
        f"Choose one with --course: {_listed(courses)}."
        if courses
        else "Open the invitation link from your instructor, then try again."
    )
    raise ClientError(
        f"{site_url} has no course {wanted!r} that you can see. {advice}", "unknown-course"
    )


def _listed(courses: Sequence[Course]) -> str:
    return ", ".join(f"{course['slug']} ({course['name']})" for course in courses)
