"""Estimate of the files that an agent uses, from its imports and the strings in its code.

The estimate decides which Git-ignored files are submitted. Such files are often private, so the
estimate is stricter than `FileReferences`: comments, parts of words and code that is never imported
do not count.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Mapping, Sequence
from fnmatch import fnmatchcase

from pacman_engine.teams.upload.import_graph import imported_files, is_framework_file
from pacman_engine.teams.upload.strip_literals import source_text, string_literals
from pacman_engine.teams.upload.unzip import Member

_PLACEHOLDER = re.compile(r"\{[^{}]*\}|%[\d.]*[sdif]")
_SEPARATOR = re.compile(r"[/\\]+")
_FILE_NAME = re.compile(r"[\w.-]+")
_LETTER = re.compile(r"[^\W\d_]")
_FILE_TEMPLATE = re.compile(r"^\w{3}|\.[a-z]\w*$")  # Excludes a message such as f"{seconds}s".
_NUMBER_AT_END = re.compile(r"(?<![\d_.-])[\d_.-]+$")
_LAST_WORD = re.compile(r"(?<=[_-])[^_-]+$")
_MAX_STRING_LENGTH = 300
_MAX_GLOBS = 100
_MAX_SETTINGS_BYTES = 100_000
_MAX_SETTINGS_FILES = 20


def used_files(members: Sequence[Member], sources: Mapping[str, bytes], main: str) -> set[str]:
    """Return the paths of the files that the agent in `main` imports or appears to open."""
    code = imported_files(sources, main)
    names = _Names(
        text
        for path in code
        if path == main or not is_framework_file(path, sources)
        for text in string_literals(source_text(sources[path]))
    )
    data = [member for member in members if not member.path.endswith(".py")]
    named = [member for member in data if names.has_file(posixpath.basename(member.path))]
    listed = _names_in_settings(named)
    # The code uses a folder as a whole only if it names none of the folder's files.
    partly_used = {posixpath.dirname(member.path) for member in named}
    above = set(main.lower().split("/")[:-1])

    def is_used(path: str) -> bool:
        folder, name = posixpath.split(path)
        folders = () if folder in partly_used else set(folder.lower().split("/")) - above
        return name.lower() in listed or any(map(names.has_folder, folders))

    return {*code, *(m.path for m in named), *(m.path for m in data if is_used(m.path))}


def _names_in_settings(files: Sequence[Member]) -> set[str]:
    """Return the file names in small data files, such as a configuration that names a model."""
    small = [file for file in files if file.size <= _MAX_SETTINGS_BYTES and not file.fault]
    texts = (source_text(file.read()).lower() for file in small[:_MAX_SETTINGS_FILES])
    return {name for text in texts for name in _FILE_NAME.findall(text) if "." in name}


class _Names:
    """Tests whether the strings in an agent's code may name a file or folder, ignoring case."""

    def __init__(self, strings: Iterable[str]) -> None:
        self._exact: set[str] = set()
        self._extensions: set[str] = set()  # of names whose whole stem is computed
        globs: dict[str, None] = {}
        for text in strings:
            for part in _SEPARATOR.split(text.lower()) if len(text) <= _MAX_STRING_LENGTH else ():
                glob = _PLACEHOLDER.sub("*", part)
                stem, dot, extension = glob.rpartition(".")
                self._exact.add(part)
                if dot and not _LETTER.search(stem) and "*" not in part:
                    self._extensions.add(dot + extension)
                elif "*" in glob and _FILE_TEMPLATE.search(glob):
                    globs[glob] = None
        self._exact.discard("")
        self._globs = list(globs)[:_MAX_GLOBS]

    def has_folder(self, name: str) -> bool:
        return name in self._exact

    def has_file(self, name: str) -> bool:
        """Return True if the code has `name` as a string, a template, or a stem and a suffix."""
        name = name.lower()
        if name in self._exact or any(fnmatchcase(name, glob) for glob in self._globs):
            return True
        stem, extension = posixpath.splitext(name)
        starts = {stem, stem.rstrip("0123456789"), _NUMBER_AT_END.sub("", stem)}
        starts.add(_LAST_WORD.sub("", stem))
        is_built = not _LETTER.search(stem) or not self._exact.isdisjoint(starts)
        return extension in self._extensions and is_built
