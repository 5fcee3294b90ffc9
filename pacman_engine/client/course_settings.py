"""A course's game, layouts and runtime images, saved so that local play needs no network."""

from __future__ import annotations

import hashlib
import json
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import config_folder
from pacman_engine.client.private_file import write_private
from pacman_engine.layout import DEFAULT_LAYOUT, Layout
from pacman_engine.layouts.maze_names import BUILT_IN, DIALECTS
from pacman_engine.match.replay import MAX_LENGTH, MAX_NAME_LENGTH
from pacman_engine.match.schema import Count, Hex, Text, schema_errors
from pacman_engine.match.text import escape_controls
from pacman_engine.rules import RULES_VERSION
from pacman_engine.teams.limits import TimeLimits

if TYPE_CHECKING:
    from pacman_engine.client.connection import Connection

FORMAT = "pacman-course-settings/2"
"""Earlier releases would ignore a library, so they must not read these files."""
_OLD_FORMAT = "pacman-course-settings/1"
MAX_AGE = 3600.0
_INVALID = (KeyError, TypeError, ValueError, RecursionError)


@dataclass(frozen=True)
class CourseSettings:
    """The settings with which a course's site plays matches.

    `layouts` has every layout by name, and `game_layouts` names the layouts that the course's game
    uses. `library`, `image` and `numpy_image` are SHA-256 digests, or empty if the site has no such
    file.
    """

    site_url: str
    slug: str
    name: str
    rules: str
    length: int
    limits: TimeLimits
    library: str
    layouts: dict[str, Layout]
    game_layouts: list[str]
    check_layouts: list[Layout]
    image: str
    numpy_image: str
    engine_version: str
    rules_version: str
    wasmtime: str
    package_url: str
    maze_dialect: str = BUILT_IN

    @property
    def default_layout(self) -> str:
        names = self.game_layouts
        return names[0] if names and DEFAULT_LAYOUT not in names else DEFAULT_LAYOUT

    @property
    def game_key(self) -> tuple[object, ...]:
        """A value that changes whenever the game does."""
        return self.rules, self.length, self.limits, self.library, sorted(self.game_layouts)


def save_course_settings(connection: Connection, course: str) -> CourseSettings:
    """Fetch a course's settings and save them. Raises `ClientError`."""
    settings = connection.get(f"/courses/{course}/play-settings")
    document = {"format": FORMAT, "site_url": connection.site_url, "course": course}
    document["settings"] = settings
    path = _path(connection.site_url, course)
    try:
        parsed = _parse(document)
    except _INVALID:
        with suppress(OSError):  # The saved settings may describe another game.
            path.unlink()
        raise ClientError(
            f"This version of pacman-engine cannot read the course settings of "
            f"{connection.site_url}. Install the package from the site's Get started page.",
            "incompatible-site",
        ) from None
    try:
        config_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
        path.parent.mkdir(mode=0o700, exist_ok=True)
        write_private(path, json.dumps(document), is_secret=False)
    except OSError as error:
        raise ClientError(
            f"Cannot save the course settings in {path.parent}: {error.strerror}. Set "
            "PACMAN_CONFIG_DIR to a folder that you can write to."
        ) from error
    return parsed


def claim_refresh(course: CourseSettings) -> bool:
    """Return True if the settings are due for a refresh, and if so restart the timer.

    A refresh is due at most every `MAX_AGE` seconds, so offline play rarely waits for the network.
    """
    path = _path(course.site_url, course.slug)
    try:
        if abs(time.time() - path.stat().st_mtime) < MAX_AGE:
            return False
        path.touch()
    except OSError:
        return False
    return True


def saved_course_settings(site_url: str, course: str | None) -> CourseSettings | None:
    """Return a course's saved settings, or None if they are missing or damaged.

    `course` is a slug or a name. Without it, return the settings of the site's only saved course.
    """
    saved = []
    for path in _folder().glob(f"{_key(site_url)}-*.json"):
        with suppress(OSError, *_INVALID):
            saved.append(_parse(json.loads(path.read_bytes())))
    if course:
        by_slug = [one for one in saved if one.slug.casefold() == course.casefold()]
        saved = by_slug or [one for one in saved if one.name.casefold() == course.casefold()]
    return saved[0] if len(saved) == 1 else None


def forget_course_settings() -> None:
    for path in _folder().glob("*.json"):
        path.unlink(missing_ok=True)


def _folder() -> Path:
    return config_folder() / "courses"


def _path(site_url: str, course: str) -> Path:
    return _folder() / f"{_key(site_url)}-{_key(course)}.json"


def _key(text: str) -> str:
    """Hash a text, which may come from a server, so that it is safe in a file name."""
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]


def _parse(document: Any) -> CourseSettings:
    """Validate a saved document. Unknown keys are ignored, because a later site may add some."""
    given = document["settings"]
    # A file in the old format has another rules version if it cannot describe the course's game.
    is_usable = document["format"] == _OLD_FORMAT and given["rules_version"] == RULES_VERSION
    if document["format"] != FORMAT and not is_usable:
        raise ValueError("unknown format")
    layouts = {}
    for one in given["layouts"]:
        name = _text(one["name"], MAX_NAME_LENGTH)
        layouts[name] = Layout.stored(_checked(one["text"], str), name)
    if not _checked(given["length"], Count(MAX_LENGTH)):
        raise ValueError("no moves")
    offered = [one["name"] for one in given["layouts"] if not one["is_retired"]]
    game_layouts = given.get("game_layouts", offered)
    dialect = given.get("maze_dialect")
    texts = ("rules", "engine_version", "rules_version", "wasmtime", "package_url")
    return CourseSettings(
        **{name: _text(given[name]) for name in texts},
        site_url=_checked(document["site_url"], str),
        slug=_checked(document["course"], str),
        name=_text(given["course_name"]),
        length=given["length"],
        limits=TimeLimits(**{name: given["limits"][name] for name in TimeLimits().document()}),
        layouts=layouts,
        game_layouts=[layouts[_text(name)].name for name in game_layouts],
        library=_sha256_of(given.get("library")),
        check_layouts=[layouts[_text(name)] for name in given["check_layouts"]],
        image=_sha256_of(given["image"]),
        numpy_image=_sha256_of(given["numpy_image"]),
        maze_dialect=dialect if dialect in DIALECTS else BUILT_IN,
    )


def _text(value: Any, limit: int = 500) -> str:
    """Return a text from the site in a form that is safe to print."""
    return escape_controls(_checked(value, Text(limit)))


def _sha256_of(file: Any) -> str:
    return "" if file is None else str(_checked(file["sha256"], Hex(64)))


def _checked(value: Any, shape: object) -> Any:
    for error in schema_errors(value, shape):
        raise ValueError(error)
    return value
