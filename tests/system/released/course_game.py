"""Checks of a course's game, its libraries and its course file."""

from __future__ import annotations

import hashlib
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from django.test import Client

from pacman_engine.match.game import DEFAULT_GAME
from tests.system.released.comparison import difference, stored_rows


def default_games() -> Iterator[str]:
    """Check that an upgrade from a release without games restricts no course.

    New tournaments and practice had every layout on offer. New tournaments and checks had the
    default rules, length and time limits, whatever the course had played before.
    """
    from tournament.domain.courses.models import Course
    from tournament.domain.games.selectors import game_layouts, game_of
    from tournament.domain.layouts.selectors import offered_layouts

    for course in Course.objects.all():
        game = game_of(course)
        yield from difference(f"the game of {course}", game.document(), DEFAULT_GAME.document())
        layouts = game_layouts(game), offered_layouts(course=course)
        new, old = ([one.name for one in some] for some in layouts)
        yield from difference(f"the layouts of {course}", new, old)


def libraries(student: Client, digests: dict[str, str]) -> Iterator[str]:
    """Check that a student can download each library, including those that were replaced."""
    for url, sha256 in digests.items():
        yield from difference(url, hashlib.sha256(student.get(url).getvalue()).hexdigest(), sha256)


def course_file(path: Path, browser: Client, api: Client, game: dict[str, Any]) -> Iterator[str]:
    """Download the course file again, and import the release's file into a new course."""
    text = path.read_text("utf-8")
    downloaded = browser.get(game["download"]).getvalue().decode()
    yield from difference("the course file", tomllib.loads(downloaded), tomllib.loads(text))

    browser.post("/new-course/", {"name": "Imported", "access": "open", "best": 0})
    [[slug]] = stored_rows("courses.Course", ["slug"], {"name": "Imported"})
    browser.post(f"/courses/{slug}/instructor/game/import/", {"text": text})
    games = api.get(f"/api/v1/courses/{slug}/game").json(), game["imported"]
    new, old = (one | {"layouts": sorted(one["layouts"])} for one in games)
    yield from difference("the imported game", new, old)
