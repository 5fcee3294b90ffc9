"""Selection of the files in an upload that belong to the agent, regardless of how it was packed.

File names are validated only after everything irrelevant has been removed.
"""

from __future__ import annotations

import re
import unicodedata
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import takewhile

from pacman_engine.teams.upload.api_shims import is_shim
from pacman_engine.teams.upload.errors import ArchiveError, quote_name, quote_names
from pacman_engine.teams.upload.junk import is_attachment, is_hidden, is_program, without_junk
from pacman_engine.teams.upload.safe_paths import (
    check_clashes,
    check_name,
    is_unportable,
    path_traversal_error,
)
from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.teams.upload.unzip import Limits, Member, too_large, too_many

_ROOT = re.compile(r"(?:[A-Za-z]:)?/+")
_MODULE = re.compile(r"(.+)\.pyw?", re.IGNORECASE | re.DOTALL)
_MODULE_AS_TEXT = re.compile(r"(?<=.)\.py\.txt$", re.IGNORECASE)
_SKIPPABLE_ERRORS = frozenset({"compiled", "link", "special", "encrypted", "method"})
"""Error codes of uploaded files that can be skipped, such as links or encrypted files.

Such a file causes the upload to be rejected only if the agent's code needs the file.
"""
_SIGNATURE_BYTES = 64  # Leading bytes used to detect compiled programs.
_MAX_LISTED = 5


def cleaned(members: Sequence[Member]) -> list[Member]:
    """Return the archive members with normalised paths, without junk left by systems and tools."""
    members = normalise_paths(members)
    left = without_junk(member.path for member in members)
    return [member for member in members if member.path in left and not is_shim(member)]


def contents(members: Sequence[Member], limits: Limits) -> tuple[dict[str, bytes], list[str]]:
    """Read the agent's files and return `(contents by path, notes about skipped files)`.

    `members` must have been passed through `cleaned`. Raises `ArchiveError` if the files are too
    many or too large, or if any of them is unsafe.
    """
    code, others = _split(members, lambda m: m.path.endswith(".py") and not is_hidden(m.path))
    _check_limits(code, limits)
    read = [(member.path, _read(member)) for member in code]
    references = FileReferences([data for _, data in read])
    others = [m for m in others if not is_hidden(m.path) or references.mentions_file(m.path)]
    aside, others = _split(
        others, lambda m: is_attachment(m.path) and not references.mentions_extension(m.path)
    )
    programs, others = _split(
        others, lambda m: is_program(m.path, b"") and not _is_needed(references, m)
    )
    prefix_length = _prefix_length(members, [*code, *others, *programs], references)
    odd, others = _split(
        others,
        lambda m: (
            is_unportable(m.path[prefix_length:], limits.depth)
            and not references.mentions_file(m.path)
        ),
    )
    kept = [*code, *others]
    names = [member.path[prefix_length:] for member in kept]
    for name in names:
        check_name(name, limits.depth)
    check_clashes(names)
    _check_limits(kept, limits)
    for member in others:
        try:
            read.append((member.path, _read(member)))
        except ArchiveError as error:
            if error.code not in _SKIPPABLE_ERRORS or _is_needed(references, member):
                raise
            programs.append(member)
    return {path[prefix_length:]: data for path, data in read}, _notes([*aside, *programs], odd)


class FileReferences:
    """A text search of an agent's source code for references to other files in the upload."""

    _MAX_SEARCHES = 200  # Limits distinct searches, which are slow in a long text.

    def __init__(self, sources: Iterable[bytes]) -> None:
        self._text = b"\n".join(sources).replace(b"\0", b"").lower()
        self._known: dict[bytes, bool] = {}

    def mentions_file(self, path: str) -> bool:
        """Return True if the code mentions the file's name, or the hidden folder around it."""
        parts = path.split("/")
        return self._has(next((part for part in parts if part[:1] == "."), parts[-1]))

    def mentions_extension(self, path: str) -> bool:
        """Return True if a string in the code ends with the file's extension."""
        suffix = path[path.rfind(".") :]
        return self._has(f'{suffix}"') or self._has(f"{suffix}'")

    def mentions_folder(self, name: str) -> bool:
        """Return True if the code appears to import from the folder or to use it in a path."""
        return any(
            self._has(text)
            for text in (f"{name}.", f"{name}/", f"{name} import", f'{name}"', f"{name}'")
        )

    def imports_module(self, name: str) -> bool:
        return any(self._has(f"{word} {name}") for word in ("import", "from"))

    def _has(self, text: str) -> bool:
        data = text.lower().encode("utf-8", "replace")
        if data not in self._known and len(self._known) < self._MAX_SEARCHES:
            self._known[data] = data in self._text
        return self._known.get(data, False)


def _split(
    members: Iterable[Member], chosen: Callable[[Member], bool]
) -> tuple[list[Member], list[Member]]:
    """Return `(chosen members, the rest)`."""
    sides: tuple[list[Member], list[Member]] = ([], [])
    for member in members:
        sides[not chosen(member)].append(member)
    return sides


def normalise_paths(members: Sequence[Member]) -> list[Member]:
    """Return the members with relative, forward-slash paths and `.py` as the source extension."""
    paths = [unicodedata.normalize("NFC", m.path.replace("\\", "/")) for m in members]
    roots = [_ROOT.match(path) for path in paths]
    if all(roots):
        paths = [path[root.end() :] for path, root in zip(paths, roots, strict=True) if root]
    paths = [_normalise_path(path) for path in paths]
    taken = set(paths)
    for place, path in enumerate(paths):
        module = _MODULE.fullmatch(path)
        if module and f"{module[1]}.py" not in taken:
            paths[place] = f"{module[1]}.py"
    if not any(path.endswith(".py") for path in paths):
        paths = [_MODULE_AS_TEXT.sub(".py", path) for path in paths]
    return [replace(member, path=path) for member, path in zip(members, paths, strict=True)]


def _normalise_path(path: str) -> str:
    parts = [part for part in path.split("/") if part not in ("", ".")]
    if ".." in parts:
        raise path_traversal_error(path)
    return ("/" if path.startswith("/") else "") + "/".join(parts)


def _prefix_length(
    members: Sequence[Member], kept: Sequence[Member], references: FileReferences
) -> int:
    """Return the length of the leading folder path to strip from the upload's file names.

    If one top-level folder contains the whole upload, that folder is always stripped. Imports that
    use its name still work (see `loader.root_package`).

    Further folders that contain all the `kept` files are stripped too, stopping at the first folder
    that the agent's code mentions.
    """
    whole = _common_folders(members)[:1]
    inner = takewhile(
        lambda name: not references.mentions_folder(name), _common_folders(kept)[len(whole) :]
    )
    return sum(len(name) + 1 for name in (*whole, *inner))


def _common_folders(members: Sequence[Member]) -> list[str]:
    levels = zip(*(member.path.split("/")[:-1] for member in members), strict=False)
    return [names[0] for names in takewhile(lambda names: len(set(names)) == 1, levels)]


def _is_needed(references: FileReferences, member: Member) -> bool:
    """Return True if the code mentions the file's name, or imports it as a compiled module."""
    stem = member.path.rpartition("/")[2].partition(".")[0]
    return references.mentions_file(member.path) or (
        is_program(member.path, b"") and references.imports_module(stem)
    )


def _check_limits(members: Sequence[Member], limits: Limits) -> None:
    if len(members) > limits.files:
        folders = Counter(member.path.rpartition("/")[0] for member in members)
        ((folder, count),) = folders.most_common(1)
        hint = f" ({count} of them in {quote_name(folder)})" if folder else ""
        raise too_many(len(members), limits, hint)
    total = sum(member.size for member in members)
    if total > limits.unpacked_bytes:
        largest = max(members, key=lambda member: member.size)
        hint = f" (the largest, {quote_name(largest.path)}, is {format_size(largest.size)})"
        raise too_large(total, limits, hint)


def _read(member: Member) -> bytes:
    if member.fault:
        raise member.fault
    data = member.read()
    if is_program(member.path, data[:_SIGNATURE_BYTES]):
        raise ArchiveError(
            "compiled",
            f"{quote_name(member.path)} is a compiled program. A submission can contain only "
            "Python code and data, so remove this file.",
        )
    return data


def _notes(aside: list[Member], odd: list[Member]) -> list[str]:
    notes = []
    if aside:
        notes.append(f"Skipped because your code does not use files of this type: {listed(aside)}.")
    if odd:
        notes.append(
            "Skipped because the name or path is not valid on every operating system: "
            f"{listed(odd)}."
        )
    return notes


def listed(members: list[Member]) -> str:
    names = [name[1:-1] for name in quote_names([member.path for member in members[:_MAX_LISTED]])]
    more = len(members) - _MAX_LISTED
    return ", ".join(names) + (f" and {more} more" if more > 0 else "")
