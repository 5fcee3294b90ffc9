"""The defaults that local play takes from the user's course after `login`.

Every function accepts None as the course, and then gives the engine's own defaults.
"""

from __future__ import annotations

import argparse
import unicodedata
from collections.abc import Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from pacman_engine.cli.course_game import (
    WITHOUT_COURSE,
    course_library,
    course_rules,
    log,
    update_course,
    upgrade_error,
)
from pacman_engine.cli.local.image_option import chosen_image
from pacman_engine.cli.local.library_option import given_library
from pacman_engine.cli.local.site_images import site_image
from pacman_engine.client.course_settings import (
    CourseSettings,
    claim_refresh,
    saved_course_settings,
)
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import current_login
from pacman_engine.client.shell import command
from pacman_engine.layout import Layout
from pacman_engine.match.game import DEFAULT_GAME, Game
from pacman_engine.rules import RULES_VERSION
from pacman_engine.runtime.versions import METERED_BACKEND, is_supported
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.native_only import imports, may_use
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

_REFRESH_TIMEOUT = 2.0


def load_course(options: argparse.Namespace) -> CourseSettings | None:
    """Return the settings of the user's course, and say on stderr that they are in use.

    Return None without a login, or with `--no-course`.
    """
    if options.no_course:
        return None
    try:
        course = course_of_login()
    except ClientError as error:
        message = f"Cannot get your course's settings. {error}\n{WITHOUT_COURSE}"
        raise ClientError(message, error.code) from error
    if course:
        log(f"Using the course settings of {course.name} (add --no-course to ignore them).")
    return course


def course_of_login() -> CourseSettings | None:
    """Return the saved settings, after refreshing them if they are old. Raises `ClientError`."""
    try:
        login = current_login()
    except ClientError as error:
        log(f"Note: The course's settings are not used. {error}")
        return None
    if login is None:
        return None
    saved = saved_course_settings(login.site_url, login.course)
    if saved and claim_refresh(saved):
        with suppress(ClientError):
            update_course(login.connect(timeout=_REFRESH_TIMEOUT), saved.slug)
        saved = saved_course_settings(login.site_url, saved.slug)
    if saved:
        return saved
    from pacman_engine.client.courses import find_course  # slow to import and rarely needed

    connection = login.connect()
    return update_course(connection, find_course(connection, login.course)["slug"])


def chosen_game(options: argparse.Namespace, course: CourseSettings | None) -> Game:
    """Return the course's game settings, overridden by any command-line options."""
    usual = course or DEFAULT_GAME
    rules = options.rules or (course_rules(course) if course else DEFAULT_GAME.rules)
    limits = DEFAULT_GAME.limits if options.default_limits else usual.limits
    return Game(rules, options.length or usual.length, limits, chosen_library(options, course))


def chosen_library(options: argparse.Namespace, course: CourseSettings | None) -> Library | None:
    if options.library is not None:
        return given_library(options.library)
    return course_library(course) if course else None


def game_arguments(options: argparse.Namespace) -> list[str]:
    """Return the arguments that make `play` use the same game settings as `options`."""
    given = {
        "--rules": options.rules and options.rules.name,
        "--length": options.length,
        "--library": options.library,
    }
    return [
        *(word for flag, value in given.items() if value for word in (flag, str(value))),
        *["--default-limits"] * options.default_limits,
        *["--no-course"] * options.no_course,
    ]


def course_layout(text: str, course: CourseSettings | None) -> Layout | None:
    """Return the course's layout with this name, which may end with `.lay` and be in any case."""
    layouts = course.layouts if course else {}
    by_key = {_name_key(name): layout for name, layout in layouts.items()}
    key = _name_key(text)
    return layouts.get(text) or by_key.get(key) or by_key.get(key.removesuffix(".lay"))


def _name_key(name: str) -> str:
    return unicodedata.normalize("NFKC", name).casefold()


def image_for_teams(
    sandbox: str,
    given: str | None,
    course: CourseSettings | None,
    teams: Sequence[TeamArchive],
    library: Library | None,
) -> Image | None:
    """Return the image named by `--image`, or else the one that the site uses for these teams."""
    numpy = any(may_use(team, "numpy", library) for team in teams)
    if course is None or given is not None or sandbox != METERED_BACKEND:
        return chosen_image(sandbox, given, numpy=numpy)
    require_backend(sandbox)
    sha256 = (numpy and course.numpy_image) or _course_image(course, teams, library)
    if not sha256:
        return chosen_image(sandbox, None, numpy=numpy)
    _require_same_versions(course)
    try:
        image = site_image(course.site_url, sha256)
    except ClientError as error:
        update = f" Run `{command()} status` to update the course's settings."
        advice = update if error.code == "image-missing" else ""
        raise ClientError(f"{error}{advice}\n{WITHOUT_COURSE}", error.code) from error
    return chosen_image(sandbox, image.sha256)


def _course_image(
    course: CourseSettings, teams: Sequence[TeamArchive], library: Library | None
) -> str:
    """Return the SHA-256 of the site's image without numpy, or "" to use this computer's image."""
    if not course.image:
        log("Note: The site has no runtime image, so times may differ from those on the site.")
    elif any(imports(team, "numpy", library) for team in teams):
        from pacman_engine import numpy_image

        own = numpy_image.find()
        log(
            "Note: The site had no runtime image with numpy when its settings were saved, so "
            + ("this computer's image is used." if own else "numpy is not available.")
            + " A site that offers numpy builds that image for the first submission that needs "
            f"it. Afterwards, run `{command()} status` to update the settings."
        )
        return "" if own else course.image
    return course.image


def _require_same_versions(course: CourseSettings) -> None:
    from pacman_engine.runtime import WASMTIME_VERSION

    if not is_supported(course.engine_version, METERED_BACKEND):
        raise upgrade_error(course, f"engine version {course.engine_version}")
    if course.rules_version != RULES_VERSION:
        raise upgrade_error(course, f"rules version {course.rules_version}")
    if course.wasmtime != WASMTIME_VERSION:
        raise upgrade_error(course, f"the instruction costs of wasmtime {course.wasmtime}")
