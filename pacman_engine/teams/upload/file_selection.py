"""What of an upload is the agent, whoever packed it: names are judged when all else is gone."""

from __future__ import annotations

import re
import unicodedata
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import takewhile

from pacman_engine.teams.upload.errors import ArchiveError, shown, shown_apart
from pacman_engine.teams.upload.junk import is_aside, is_hidden, is_program, without_junk
from pacman_engine.teams.upload.safe_paths import check_clashes, check_name, is_odd, leads_out
from pacman_engine.teams.upload.unzip import Limits, Member, megabytes, too_large, too_many

_ROOT = re.compile(r"(?:[A-Za-z]:)?/+")
_MODULE = re.compile(r"(.+)\.pyw?", re.IGNORECASE | re.DOTALL)
_MODULE_AS_TEXT = re.compile(r"(?<=.)\.py\.txt$", re.IGNORECASE)
_IDLE = frozenset({"compiled", "link", "special", "encrypted", "method"})
"""Why a file cannot be kept; that matters only to code that asks for it."""
_HEAD = 64  # bytes by which programs are known
_LISTED = 5


def cleaned(members: Sequence[Member]) -> list[Member]:
    """The members by plain paths, without what systems and tools leave behind."""
    members = _plainly_named(members)
    left = without_junk(member.path for member in members)
    return [member for member in members if member.path in left]


def contents(members: Sequence[Member], limits: Limits) -> tuple[dict[str, bytes], list[str]]:
    """The files of the agent by path, and notes on what was left out, of ``cleaned`` members.

    ArchiveError if they are too many or too large, or if anything dangerous is among them.
    """
    code, others = _split(members, lambda m: m.path.endswith(".py") and not is_hidden(m.path))
    _check_room(code, limits)
    read = [(member.path, _read(member)) for member in code]
    asked = Asked([data for _, data in read])
    others = [m for m in others if not is_hidden(m.path) or asked.for_it(m.path)]
    aside, others = _split(others, lambda m: is_aside(m.path) and not asked.for_kind(m.path))
    programs, others = _split(others, lambda m: is_program(m.path, b"") and not _needs(asked, m))
    around = _around(members, [*code, *others, *programs], asked)
    odd, others = _split(
        others, lambda m: is_odd(m.path[around:], limits.depth) and not asked.for_it(m.path)
    )
    kept = [*code, *others]
    names = [member.path[around:] for member in kept]
    for name in names:
        check_name(name, limits.depth)
    check_clashes(names)
    _check_room(kept, limits)
    for member in others:
        try:
            read.append((member.path, _read(member)))
        except ArchiveError as error:
            if error.code not in _IDLE or _needs(asked, member):
                raise
            programs.append(member)
    return {path[around:]: data for path, data in read}, _notes([*aside, *programs], odd)


class Asked:
    """Which other files the sources of an agent ask for, as far as their text shows."""

    _MOST = 200  # questions about names, as each takes a while in a long text

    def __init__(self, sources: Iterable[bytes]) -> None:
        self._text = b"\n".join(sources).replace(b"\0", b"").lower()
        self._known: dict[bytes, bool] = {}

    def for_it(self, path: str) -> bool:
        """Whether they have the name of the file, or of the hidden folder in which it is."""
        parts = path.split("/")
        return self._has(next((part for part in parts if part[:1] == "."), parts[-1]))

    def for_kind(self, path: str) -> bool:
        """Whether a string in them ends as the file's name does."""
        suffix = path[path.rfind(".") :]
        return self._has(f'{suffix}"') or self._has(f"{suffix}'")

    def for_folder(self, name: str) -> bool:
        """Whether they import from a folder, or open files by its name."""
        return any(
            self._has(text)
            for text in (f"{name}.", f"{name}/", f"{name} import", f'{name}"', f"{name}'")
        )

    def for_module(self, name: str) -> bool:
        """Whether they import a module, wherever it lies."""
        return any(self._has(f"{word} {name}") for word in ("import", "from"))

    def _has(self, text: str) -> bool:
        data = text.lower().encode("utf-8", "replace")
        if data not in self._known and len(self._known) < self._MOST:
            self._known[data] = data in self._text
        return self._known.get(data, False)


def _split(
    members: Iterable[Member], chosen: Callable[[Member], bool]
) -> tuple[list[Member], list[Member]]:
    """Those members that are chosen, and the others."""
    sides: tuple[list[Member], list[Member]] = ([], [])
    for member in members:
        sides[not chosen(member)].append(member)
    return sides


def _plainly_named(members: Sequence[Member]) -> list[Member]:
    """The members with forward slashes, from the top of the archive, sources ending in .py."""
    paths = [unicodedata.normalize("NFC", m.path.replace("\\", "/")) for m in members]
    roots = [_ROOT.match(path) for path in paths]
    if all(roots):
        paths = [path[root.end() :] for path, root in zip(paths, roots, strict=True) if root]
    paths = [_plain(path) for path in paths]
    taken = set(paths)
    for place, path in enumerate(paths):
        module = _MODULE.fullmatch(path)
        if module and f"{module[1]}.py" not in taken:
            paths[place] = f"{module[1]}.py"
    if not any(path.endswith(".py") for path in paths):
        paths = [_MODULE_AS_TEXT.sub(".py", path) for path in paths]
    return [replace(member, path=path) for member, path in zip(members, paths, strict=True)]


def _plain(path: str) -> str:
    parts = [part for part in path.split("/") if part not in ("", ".")]
    if ".." in parts:
        raise leads_out(path)
    return ("/" if path.startswith("/") else "") + "/".join(parts)


def _around(members: Sequence[Member], kept: Sequence[Member], asked: Asked) -> int:
    """The length of the folders that are taken off: all around the agent that nobody asks for.

    The one around the whole upload goes in any case; sources find it by its name all the same.
    """
    whole = _common_folders(members)[:1]
    inner = takewhile(lambda name: not asked.for_folder(name), _common_folders(kept)[len(whole) :])
    return sum(len(name) + 1 for name in (*whole, *inner))


def _common_folders(members: Sequence[Member]) -> list[str]:
    levels = zip(*(member.path.split("/")[:-1] for member in members), strict=False)
    return [names[0] for names in takewhile(lambda names: len(set(names)) == 1, levels)]


def _needs(asked: Asked, member: Member) -> bool:
    """Whether a source has the name of a file, or imports it if it is a program."""
    stem = member.path.rpartition("/")[2].partition(".")[0]
    return asked.for_it(member.path) or (is_program(member.path, b"") and asked.for_module(stem))


def _check_room(members: Sequence[Member], limits: Limits) -> None:
    if len(members) > limits.files:
        folders = Counter(member.path.rpartition("/")[0] for member in members)
        ((folder, count),) = folders.most_common(1)
        hint = f" ({count} of them in {shown(folder)})" if folder else ""
        raise too_many(len(members), limits, hint)
    total = sum(member.size for member in members)
    if total > limits.unpacked_bytes:
        largest = max(members, key=lambda member: member.size)
        hint = f" (the largest, {shown(largest.path)}, is {megabytes(largest.size)})"
        raise too_large(total, limits, hint)


def _read(member: Member) -> bytes:
    if member.fault:
        raise member.fault
    data = member.read()
    if is_program(member.path, data[:_HEAD]):
        raise ArchiveError(
            "compiled",
            f"{shown(member.path)} is a compiled program. A submission can contain only Python "
            "code and data, so remove this file.",
        )
    return data


def _notes(aside: list[Member], odd: list[Member]) -> list[str]:
    notes = []
    if aside:
        notes.append(
            f"Skipped because your code does not use files of this type: {_listed(aside)}."
        )
    if odd:
        notes.append(
            "Skipped because the name or path is not valid on every operating system: "
            f"{_listed(odd)}."
        )
    return notes


def _listed(members: list[Member]) -> str:
    names = [name[1:-1] for name in shown_apart([member.path for member in members[:_LISTED]])]
    more = len(members) - _LISTED
    return ", ".join(names) + (f" and {more} more" if more > 0 else "")
