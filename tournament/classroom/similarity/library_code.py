"""The code of a course's current and earlier libraries, which the similarity check ignores."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import lru_cache
from posixpath import basename

from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.teams.upload.strip_literals import source_text
from tournament.domain.games.libraries import load_library
from tournament.domain.games.models import CourseLibrary

from .code_selection import MAX_CHARACTERS
from .fingerprints import fingerprints_of

MAX_LIBRARY_BYTES = 5 * MAX_CHARACTERS
"""The amount of each library in which partial copies are recognised."""


def library_digests(course: int) -> tuple[str, ...]:
    return tuple(CourseLibrary.objects.filter(course=course).values_list("sha256", flat=True))


def library_files(sha256: str) -> Mapping[str, bytes]:
    library = load_library(sha256)
    return library.files if library else {}


def without_library_files(archive: TeamArchive, libraries: tuple[str, ...]) -> TeamArchive:
    """Remove unchanged library files, so that they do not use up the comparison's size limit."""
    copies = _file_digests(libraries)
    files = {
        path: data
        for path, data in archive.files.items()
        if path == archive.main or hashlib.sha256(data).digest() not in copies
    }
    return replace(archive, files=files)


def library_fingerprints(libraries: tuple[str, ...], submitted: Iterable[str]) -> Iterator[int]:
    """Yield the libraries' fingerprints, so that the comparison can ignore even edited copies.

    A large library is read only in part, starting with files named like those in `submitted`.
    """
    names = set(map(basename, submitted))
    seen: set[bytes] = set()
    for sha256 in libraries:
        files, left = library_files(sha256), MAX_LIBRARY_BYTES
        order = sorted((basename(path) not in names, len(files[path]), path) for path in files)
        for _, size, path in order:
            if path.endswith(".py") and size <= left and files[path] not in seen:
                seen.add(files[path])
                left -= size
                yield from fingerprints_of({path: source_text(files[path])})


@lru_cache(maxsize=2)
def _file_digests(libraries: tuple[str, ...]) -> frozenset[bytes]:
    contents = (data for sha256 in libraries for data in library_files(sha256).values())
    return frozenset(hashlib.sha256(data).digest() for data in contents)
