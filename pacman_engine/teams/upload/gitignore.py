"""Matching of paths against `.gitignore` files, by Git's rules.

This module also runs in the runtime image, which has only the standard library. The patterns are
untrusted, so they are matched one path segment at a time, without exponential backtracking.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.text_decoding import decode_text

NAME = ".gitignore"
MAX_BYTES = 200_000
"""Maximum size of all `.gitignore` files in one upload."""
_MAX_COMPARISONS = 5_000_000
_MAX_PATTERN_LENGTH = 500
_ESCAPED = re.compile(r"\\(.)")
_TRAILING_SPACES = re.compile(r"(?<![\\ ]) +$|(?<=\\ ) +$")


@dataclass(frozen=True)
class _Pattern:
    segments: tuple[str, ...]
    is_anchored: bool
    is_for_folders: bool
    is_negated: bool


class IgnoreRules:
    """The rules of several `.gitignore` files, given their contents by path."""

    def __init__(self, files: Mapping[str, bytes]) -> None:
        self._patterns = {tuple(path.split("/")[:-1]): _parse(data) for path, data in files.items()}
        self._folders: dict[tuple[str, ...], bool] = {}
        self._comparisons = 0

    def ignores(self, path: str, below: str = "") -> bool:
        """Return True if Git would ignore the file.

        `below` is a prefix of `path` that ends with a slash. The folders in that prefix count as
        not ignored.
        """
        parts = tuple(path.split("/"))
        folders = (parts[:end] for end in range(below.count("/") + 1, len(parts)))
        return any(map(self._excludes_folder, folders)) or self._excludes(parts, is_folder=False)

    def _excludes_folder(self, parts: tuple[str, ...]) -> bool:
        if parts not in self._folders:
            self._folders[parts] = self._excludes(parts, is_folder=True)
        return self._folders[parts]

    def _excludes(self, parts: tuple[str, ...], *, is_folder: bool) -> bool:
        """Return True if the path is excluded. The nearest `.gitignore`'s last match decides."""
        for depth in reversed(range(len(parts))):
            self._count(len(parts))
            for pattern in reversed(self._patterns.get(parts[:depth], ())):
                names = parts[depth:] if pattern.is_anchored else parts[-1:]
                self._count(len(pattern.segments) * len(names))
                if (is_folder or not pattern.is_for_folders) and _matches(pattern.segments, names):
                    return not pattern.is_negated
        return False

    def _count(self, comparisons: int) -> None:
        self._comparisons += comparisons
        if self._comparisons > _MAX_COMPARISONS:
            raise too_complex()


def too_complex() -> ArchiveError:
    return ArchiveError(
        "gitignore",
        "The upload has too many files or too many rules in .gitignore. Submit a folder that "
        "contains only your team's code.",
    )


def _parse(data: bytes) -> list[_Pattern]:
    patterns = []
    for line in decode_text(data, errors="replace").splitlines():
        text = _TRAILING_SPACES.sub("", line[:_MAX_PATTERN_LENGTH]).removeprefix("!")
        if text.strip("/") and not line.startswith("#"):
            body = text.removesuffix("/")
            segments = tuple(map(_as_glob, body.removeprefix("/").split("/")))
            patterns.append(_Pattern(segments, "/" in body, text != body, line.startswith("!")))
    return patterns


def _as_glob(segment: str) -> str:
    """Convert one segment of a pattern to the syntax of `fnmatch`, which has no escapes."""
    segment = segment.replace("[^", "[!")
    return _ESCAPED.sub(lambda found: f"[{found[1]}]" if found[1] in "*?[" else found[1], segment)


def _matches(segments: Sequence[str], names: Sequence[str]) -> bool:
    if len(segments) == 1 and len(names) == 1:
        return fnmatchcase(names[0], segments[0])
    matched = {0}  # The possible numbers of names that the segments so far have matched.
    for place, segment in enumerate(segments, start=1):
        if segment == "**":  # At the end, it matches a folder's contents but not the folder.
            matched = set(range(min(matched) + (place == len(segments)), len(names) + 1))
        else:
            matched = {n + 1 for n in matched if n < len(names) and fnmatchcase(names[n], segment)}
        if not matched:
            return False
    return len(names) in matched
