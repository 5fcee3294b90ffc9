"""The libraries of courses on this computer: a cache of zips, and a copy for students to read.

Matches use only the zips, whose hashes are checked, so editing the copy changes no result.
"""

from __future__ import annotations

import hashlib
import re
import shutil
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pacman_engine.client.errors import ClientError
from pacman_engine.client.login import config_folder
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.junk import LIBRARY_MARKER

if TYPE_CHECKING:
    from pacman_engine.client.connection import Connection

MAX_BYTES = 50_000_000
MISSING = "library-missing"


def library_with_hash(data: bytes, sha256: str) -> Library | None:
    """Return the library in a zip from a site, or None unless `data` has this SHA-256."""
    if hashlib.sha256(data).hexdigest() == sha256:
        with suppress(ArchiveError):
            return Library.parse(data)
    return None


def cached_library(sha256: str) -> Library | None:
    try:
        return library_with_hash((_folder() / f"{sha256}.zip").read_bytes(), sha256)
    except OSError:
        return None


def download_library(connection: Connection, course: str, sha256: str) -> Library:
    """Download and cache a library. Raises `ClientError`, with the code `MISSING` for a 404."""
    name = f"the course library {sha256[:12]}"
    try:
        data = connection.download(f"/courses/{course}/libraries/{sha256}", max_bytes=MAX_BYTES)
    except ClientError as error:
        if error.status == 404:
            raise ClientError(f"{connection.site_url} does not have {name}.", MISSING) from error
        raise ClientError(f"Cannot download {name}. {error}", error.code) from error
    library = library_with_hash(data, sha256)
    if library is None:
        raise ClientError(
            f"The download of {name} is damaged, so it was discarded. Try again, and tell your "
            "instructor if this keeps happening.",
            "library-damaged",
        )
    with suppress(OSError):  # The next command downloads it again.
        _make_folder()
        (_folder() / f"{sha256}.zip").write_bytes(data)  # A partial file fails the hash check.
    return library


def download_from_any_course(connection: Connection, sha256: str) -> Library:
    """Try each course for the library, because replays name no course. Raises `ClientError`."""
    for course in connection.items("/courses"):
        try:
            return download_library(connection, course["slug"], sha256)
        except ClientError as error:
            if error.code not in (MISSING, "forbidden", "token-required"):
                raise
    raise ClientError(
        f"None of your courses on {connection.site_url} has the library {sha256[:12]}.", MISSING
    )


def copy_folder(site_url: str, course: str) -> Path:
    """Return the folder for a library's readable copy. Editors refer to it, so it never changes."""
    key = hashlib.sha256(f"{site_url} {course}".encode(errors="replace")).hexdigest()[:8]
    return _folder() / f"{re.sub('[^a-zA-Z0-9]+', '-', course)[:40]}-{key}"


def extract_copy(library: Library, folder: Path) -> bool:
    """Make `folder` a copy of the library. Return False if it already was. Raises OSError."""
    with suppress(OSError):
        if (folder / LIBRARY_MARKER).read_bytes() == library.sha256.encode():
            return False
    shutil.rmtree(folder, ignore_errors=True)
    _make_folder()
    for name, data in {**library.files, LIBRARY_MARKER: library.sha256.encode()}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    return True


def forget_libraries() -> None:
    shutil.rmtree(_folder(), ignore_errors=True)


def _folder() -> Path:
    return config_folder() / "libraries"


def _make_folder() -> None:
    config_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
    _folder().mkdir(mode=0o700, exist_ok=True)
