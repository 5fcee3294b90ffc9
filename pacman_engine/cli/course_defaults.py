"""The defaults that local play takes from the user's course after `login`.

Every function accepts None as the course, and then gives the engine's own defaults.
"""

from __future__ import annotations

import argparse
import sys
import unicodedata
from collections.abc import Sequence
from typing import TYPE_CHECKING

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.image_option import chosen_image
from pacman_engine.cli.program_name import command
from pacman_engine.cli.shared_options import DEFAULT_LENGTH, DEFAULT_RULES
from pacman_engine.cli.site_images import site_image
from pacman_engine.client.course_settings import (
    CourseSettings,
    save_course_settings,
    saved_course_settings,
)
from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import current_login
from pacman_engine.layout import Layout
from pacman_engine.rules import RULES_VERSION
from pacman_engine.runtime.versions import METERED_BACKEND, is_supported
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.diagnosis.native_only import imports, may_use
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import TeamArchive

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

WITHOUT_COURSE = "To play without the course's settings, add --no-course."


def load_course(options: argparse.Namespace) -> CourseSettings | None:
    """Return the settings of the user's course, and say on stderr that they are in use.

    Return None without a login, or with `--no-course`.
    """
    if options.no_course:
        return None
    try:
        course = _settings_of_login()
    except ClientError as error:
        message = f"Cannot get your course's settings. {error}\n{WITHOUT_COURSE}"
        raise ClientError(message, error.code) from error
    if course:
        _log(f"Using the course settings of {course.name} (add --no-course to ignore them).")
    return course


def _settings_of_login() -> CourseSettings | None:
    try:
        login = current_login()
    except ClientError as error:
        _log(f"Note: The course's settings are not used. {error}")
        return None
    if login is None:
        return None
    if saved := saved_course_settings(login.site_url, login.course):
        return saved
    from pacman_engine.client.courses import find_course  # slow to import and rarely needed

    connection = login.connect()
    slug = find_course(connection, login.course)["slug"]
    save_course_settings(connection, slug)
    return saved_course_settings(login.site_url, slug)


def apply_conditions(options: argparse.Namespace, course: CourseSettings | None) -> None:
    """Fill in `options.rules` and `options.length` unless given, and set `options.limits`."""
    options.rules = options.rules or (course.rules if course else DEFAULT_RULES)
    options.length = options.length or (course.length if course else DEFAULT_LENGTH)
    options.limits = course.limits if course and not options.default_limits else TimeLimits()


def condition_arguments(
    options: argparse.Namespace, course: CourseSettings | None, *, is_trial: bool = False
) -> list[str]:
    """Return the options with which `play` repeats the conditions of this command's matches."""
    usual = argparse.Namespace(rules=None, length=None, default_limits=False)
    apply_conditions(usual, course)
    length, rules, limits = (
        (DEFAULT_LENGTH, DEFAULT_RULES, TimeLimits())
        if is_trial
        else (options.length, options.rules, options.limits)
    )
    return [
        *["--length", str(length)] * (length != usual.length),
        *["--rules", rules] * (rules != usual.rules),
        *["--default-limits"] * (limits != usual.limits),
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
    sandbox: str, given: str | None, course: CourseSettings | None, teams: Sequence[TeamArchive]
) -> Image | None:
    """Return the image named by `--image`, or else the one that the site uses for these teams."""
    if course is None or given is not None or sandbox != METERED_BACKEND:
        return chosen_image(sandbox, given)
    require_backend(sandbox)
    sha256 = _course_image(course, teams)
    if not sha256:
        return chosen_image(sandbox, None)
    _require_same_versions(course)
    try:
        image = site_image(course.site_url, sha256)
    except ClientError as error:
        update = f" Run `{command()} status` to update the course's settings."
        advice = update if error.code == "image-missing" else ""
        raise ClientError(f"{error}{advice}\n{WITHOUT_COURSE}", error.code) from error
    return chosen_image(sandbox, image.sha256)


def _course_image(course: CourseSettings, teams: Sequence[TeamArchive]) -> str:
    """Return the SHA-256 of the site's image for these teams, or "" to use this computer's."""
    if course.numpy_image and any(may_use(team, "numpy") for team in teams):
        return course.numpy_image
    if not course.image:
        _log("Note: The site has no runtime image, so times may differ from those on the site.")
    elif any(imports(team, "numpy") for team in teams):
        from pacman_engine import numpy_image

        own = numpy_image.find()
        _log(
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
        needed = f"engine version {course.engine_version}"
    elif course.rules_version != RULES_VERSION:
        needed = f"rules version {course.rules_version}"
    elif course.wasmtime != WASMTIME_VERSION:
        needed = f"the instruction costs of wasmtime {course.wasmtime}"
    else:
        return
    raise UsageError(
        f"The site uses {needed}, which this installation does not support. Run `pip install "
        f"--force-reinstall {course.package_url}` and then `{command()} status`.\n{WITHOUT_COURSE}"
    )


def _log(message: str) -> None:
    print(message, file=sys.stderr, flush=True)
