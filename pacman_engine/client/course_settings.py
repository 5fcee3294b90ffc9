"""A course's layouts, limits and runtime images, saved so that local play needs no network."""

from __future__ import annotations

import hashlib
import json
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import config_folder
from pacman_engine.client.private_file import write_private
from pacman_engine.layout import Layout
from pacman_engine.match.replay import MAX_LENGTH, MAX_NAME_LENGTH
from pacman_engine.match.schema import Count, Hex, Text, schema_errors
from pacman_engine.match.text import escape_controls
from pacman_engine.teams.limits import TimeLimits

if TYPE_CHECKING:
    from pacman_engine.client.connection import Connection

FORMAT = "pacman-course-settings/1"
_INVALID = (KeyError, TypeError, ValueError, RecursionError)


@dataclass(frozen=True)
class CourseSettings:
    """The settings with which a course's site plays matches.

    `layouts` has every layout by name, and `offered` names those that are not retired. `image` and
    `numpy_image` are SHA-256 digests, or empty if the site has no such image.
    """

    site_url: str
    slug: str
    name: str
    rules: str
    length: int
    limits: TimeLimits
    layouts: dict[str, Layout]
    offered: list[str]
    check_layouts: list[Layout]
    image: str
    numpy_image: str
    engine_version: str
    rules_version: str
    wasmtime: str
    package_url: str


def save_course_settings(connection: Connection, course: str) -> None:
    """Fetch a course's settings and save them. Raises `ClientError`."""
    settings = connection.get(f"/courses/{course}/play-settings")
    document = {"format": FORMAT, "site_url": connection.site_url, "course": course}
    document["settings"] = settings
    try:
        _parse(document)
    except _INVALID:
        raise ClientError(
            f"This version of pacman-engine cannot read the course settings of "
            f"{connection.site_url}. Install the package from the site's Get started page.",
            "incompatible-site",
        ) from None
    path = _folder() / f"{_key(connection.site_url)}-{_key(course)}.json"
    try:
        config_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
        path.parent.mkdir(mode=0o700, exist_ok=True)
        write_private(path, json.dumps(document), is_secret=False)
    except OSError as error:
        raise ClientError(
            f"Cannot save the course settings in {path.parent}: {error.strerror}. Set "
            "PACMAN_CONFIG_DIR to a folder that you can write to."
        ) from error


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


def _key(text: str) -> str:
    """Return a part of a file name for a text, which may come from a server."""
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]


def _parse(document: Any) -> CourseSettings:
    """Validate a saved document. Unknown keys are ignored, because a later site may add some."""
    if document["format"] != FORMAT:
        raise ValueError("unknown format")
    given = document["settings"]
    layouts = {}
    for one in given["layouts"]:
        name = _text(one["name"], MAX_NAME_LENGTH)
        layouts[name] = Layout.stored(_checked(one["text"], str), name)
    if not _checked(given["length"], Count(MAX_LENGTH)):
        raise ValueError("no moves")
    texts = ("rules", "engine_version", "rules_version", "wasmtime", "package_url")
    return CourseSettings(
        **{name: _text(given[name]) for name in texts},
        site_url=_checked(document["site_url"], str),
        slug=_checked(document["course"], str),
        name=_text(given["course_name"]),
        length=given["length"],
        limits=TimeLimits(**{name: given["limits"][name] for name in TimeLimits().document()}),
        layouts=layouts,
        offered=[_text(one["name"]) for one in given["layouts"] if not one["is_retired"]],
        check_layouts=[layouts[_text(name)] for name in given["check_layouts"]],
        image=_sha256_of(given["image"]),
        numpy_image=_sha256_of(given["numpy_image"]),
    )


def _text(value: Any, limit: int = 500) -> str:
    """Return a text from the site in a form that is safe to print."""
    return escape_controls(_checked(value, Text(limit)))


def _sha256_of(image: Any) -> str:
    return "" if image is None else str(_checked(image["sha256"], Hex(64)))


def _checked(value: Any, shape: object) -> Any:
    for error in schema_errors(value, shape):
        raise ValueError(error)
    return value
