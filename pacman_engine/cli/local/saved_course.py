"""The course's rules and library for a team that a test, script or notebook imports.

A team's files are imported before `first_turn` runs, so the API shims in the team's folder also
call this module.
"""

from __future__ import annotations

import sys
from contextlib import suppress
from importlib.machinery import PathFinder
from importlib.util import module_from_spec

from pacman_engine.agent_api import current_rules
from pacman_engine.cli.course_game import course_library, course_rules, library_folder
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.course_defaults import course_of_login
from pacman_engine.client.course_settings import CourseSettings
from pacman_engine.client.errors import ClientError
from pacman_engine.client.shell import command


def use_course() -> CourseSettings | None:
    """Append the course's library to `sys.path`, and return the user's course, if any."""
    course = course_of_login()
    if course and course_library(course):
        folder = library_folder(course)
        if folder and folder not in sys.path:
            sys.path.append(folder)
    return course


def prepare_imports() -> None:
    """Apply the course's rules before a team imports constants such as `SIGHT_RANGE`.

    Errors are ignored, because a script may not need the course. `first_turn` raises them later.
    """
    with suppress(ClientError, UsageError):
        if course := use_course():
            current_rules.use(course_rules(course))


def import_from_library(name: str) -> None:
    """Import `name` from the course's library, in place of the stub in the team's folder."""
    course = use_course()
    folder = library_folder(course) if course else ""
    spec = PathFinder.find_spec(name, [folder]) if folder else None
    if spec is None:
        advice = "Delete the file" if course else f"Run `{command('login')} URL`, or delete"
        raise ModuleNotFoundError(
            f"No course library on this computer has the module {name}. {advice} {name}.py.",
            name=name,
        )
    sys.modules[name] = module = module_from_spec(spec)
    if spec.loader is not None:
        spec.loader.exec_module(module)
