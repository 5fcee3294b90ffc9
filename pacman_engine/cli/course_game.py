"""Updates and describes the locally saved copy of a course's game settings."""

from __future__ import annotations

import sys
from contextlib import suppress
from typing import TYPE_CHECKING

from pacman_engine.cli.errors import UsageError
from pacman_engine.client import libraries
from pacman_engine.client.course_settings import (
    CourseSettings,
    save_course_settings,
    saved_course_settings,
)
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import require_login
from pacman_engine.client.shell import command, python_command
from pacman_engine.match.text import escape_controls, format_count
from pacman_engine.rules import RULES_VERSION, Rules, UnknownRules
from pacman_engine.teams.library import Library

if TYPE_CHECKING:
    from pacman_engine.client.connection import Connection

WITHOUT_COURSE = "To play without the course's settings, add --no-course."


def log(message: str) -> None:
    print(escape_controls(message), file=sys.stderr, flush=True)


def update_course(connection: Connection, slug: str) -> CourseSettings:
    """Save a course's settings and library, and print a note if its game has changed.

    Raises `ClientError` if the settings cannot be saved. A failed library download is ignored,
    because the command that needs the library tries again.
    """
    before = saved_course_settings(connection.site_url, slug)
    course = save_course_settings(connection, slug)
    if before and before.game_key != course.game_key:
        news = describe_game(course)
        if before.library and course.library not in ("", before.library):
            news += ". The library has been replaced"
        log(f"Note: The game of {course.name} has changed. It is now: {news}.")
    with suppress(ClientError, OSError):
        if course.library:
            library = _library(course, connection)
            libraries.extract_copy(library, libraries.copy_folder(course.site_url, slug))
    return course


def describe_game(course: CourseSettings) -> str:
    """Return one line, such as "full-sight rules, 1200 moves, 3 s per move, 2 layouts"."""
    names = course.game_layouts
    parts = [
        f"{course.rules} rules",
        format_count(course.length, "move"),
        f"{course.limits.move:g} s per move",
        f"layout {names[0]}" if len(names) == 1 else format_count(len(names), "layout"),
    ]
    return ", ".join(parts + ["a course library"] * bool(course.library))


def library_folder(course: CourseSettings) -> str:
    """Return the path of the readable copy of the course's library, or "" if there is none."""
    folder = libraries.copy_folder(course.site_url, course.slug)
    return str(folder) if course.library and folder.is_dir() else ""


def course_rules(course: CourseSettings) -> Rules:
    """Return the course's rules. Raises `UsageError` if this installation does not know them."""
    if course.rules_version != RULES_VERSION:
        raise upgrade_error(course, f"rules version {course.rules_version}")
    try:
        return Rules.named(course.rules)
    except UnknownRules:
        raise upgrade_error(course, f"the rules {course.rules}") from None


def upgrade_error(course: CourseSettings, needed: str) -> UsageError:
    install = python_command("-m", "pip", "install", "--force-reinstall", course.package_url)
    return UsageError(
        f"The site uses {needed}, which this installation does not support. Run `{install}` and "
        f"then `{command()} status`.\n{WITHOUT_COURSE}"
    )


def course_library(course: CourseSettings) -> Library | None:
    """Return the course's library, and download it unless it is cached. Raises `ClientError`."""
    if not course.library:
        return None
    try:
        library = _library(course)
    except ClientError as error:
        raise ClientError(f"{error}\n{WITHOUT_COURSE}", error.code) from error
    folder = libraries.copy_folder(course.site_url, course.slug)
    with suppress(OSError):  # Matches do not need the copy.
        if libraries.extract_copy(library, folder):
            log(f"You can read the course library in {folder}")
    return library


def _library(course: CourseSettings, connection: Connection | None = None) -> Library:
    return libraries.cached_library(course.library) or libraries.download_library(
        connection or require_login().connect(), course.slug, course.library
    )
