"""A course's library: modules and data that every team can import as if they were its own.

`upload/library_upload.py` makes a library from an instructor's files.
"""

from __future__ import annotations

import hashlib
import posixpath
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property

from pacman_engine.teams.loader.team_folders import INSTALLED
from pacman_engine.teams.upload.canonical_zip import not_canonical, pack, unpack

MAX_ANALYSED_BYTES = 400_000
"""The source in a package above which it counts as installed, and not as part of each team.

The loader parses a team's code when an import fails. For networkx, that exceeds the time limits.
"""


@dataclass(frozen=True)
class Library:
    """`files` maps each path to its contents."""

    files: Mapping[str, bytes] = field(repr=False)

    @classmethod
    def parse(cls, data: bytes) -> Library:
        """Read the bytes that `to_zip` wrote. Raises `ArchiveError` for any other data."""
        library = cls(unpack(data)[0])
        if library.to_zip() != data:
            raise not_canonical()
        return library

    def to_zip(self) -> bytes:
        return pack(self.files)

    @cached_property
    def sha256(self) -> str:
        return hashlib.sha256(self.to_zip()).hexdigest()

    @property
    def modules(self) -> list[str]:
        """The top-level modules and packages that teams can import."""
        sources = (path for path in self.files if path.endswith(".py"))
        names = {path.partition("/")[0].removesuffix(".py") for path in sources}
        return sorted(name for name in names if name.isidentifier() and name != "__init__")

    def mentions(self, package: str) -> bool:
        return any(package.encode() in data for data in self.files.values())

    @cached_property
    def _markers(self) -> dict[str, bytes]:
        sizes = Counter[str]()
        for path, data in self.files.items():
            if "/" in path and path.endswith(".py"):
                sizes[path.partition("/")[0]] += len(data)
        large = (name for name, size in sizes.items() if size > MAX_ANALYSED_BYTES)
        return {f"{name}/{INSTALLED}": b"" for name in large}

    def beside(self, own: Mapping[str, bytes], main: str) -> dict[str, bytes]:
        """Return a team's `own` files, with the library's files added next to its `main` file.

        Folders of the same name are merged. Otherwise the team wins a name clash: its `plans.py`,
        next to `main` or at the top level, hides the library's package `plans`.
        """
        folder = main[: main.rfind("/") + 1]
        near = {path.removeprefix(folder) for path in own if path.startswith(folder)}
        far = {path for path in own if not path.startswith(folder)}
        hiding = {*near, *far, *(path.removesuffix(".py") for path in near | far)}
        hiding |= {f"{package}.py" for package in _packages(near | far)}
        merged = {parent for path in near for parent in _parents(path)}
        hiding |= _packages(far) - merged
        kept = {
            folder + path: data
            for path, data in {**self.files, **self._markers}.items()
            if path not in merged and hiding.isdisjoint((path, *_parents(path)))
        }
        return {**kept, **own}


def _packages(paths: set[str]) -> set[str]:
    return {parent for path in paths if path.endswith(".py") for parent in _parents(path)}


def _parents(path: str) -> Iterator[str]:
    while path := posixpath.dirname(path):
        yield path


def sha256_of(library: Library | None) -> str:
    """Return the library's SHA-256, or "" if there is no library."""
    return library.sha256 if library else ""
