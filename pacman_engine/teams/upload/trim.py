"""What an agent needs of an upload that cannot be kept whole, as far as the text of sources shows.

People bring their whole repository: tests of the course by the hundred, other agents, a folder of
tools. Nothing of that may cost them the upload, unless the agent itself asks for it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.junk import is_aside, is_program
from pacman_engine.teams.upload.main_file import named_file, playing_file
from pacman_engine.teams.upload.safe_paths import is_odd
from pacman_engine.teams.upload.unzip import Limits, Member

MENDED = frozenset(
    {"count", "unpacked", "name", "depth", "duplicate", "case", "compiled", "link", "special"}
    | {"encrypted", "method"}
)
"""Reasons of refusals that are none if they are about files that the agent does not need."""
_WORD = re.compile(r"\w+")
_QUOTED = re.compile(r"(?<=[\"'/\\])[^\"'/\\\n]+(?=[\"'/\\])")  # parts of paths, among other things
_ENDING = re.compile(r"(\.\w+)[\"']")
_MADE_UP = re.compile(r"(?:[\"'}*]|%\w)(\.\w+)[\"']")  # endings of names that are put together


def playing(
    members: Sequence[Member], limits: Limits, main: str, refusal: ArchiveError
) -> tuple[str, dict[str, bytes]]:
    """The path of the file that plays, ``main`` if that is named, and all sources by theirs.

    Raises the ``refusal`` of the whole if that stays right, or asks which of several it is.
    """
    bombs = (
        m.fault for m in members if m.fault and m.fault.code == "ratio" and not is_aside(m.path)
    )
    if refusal.code not in MENDED or any(bombs):
        raise refusal
    sources = _sources(members, limits)
    try:
        plays = named_file(sources, main) if main else playing_file(sources)
    except ArchiveError as error:
        raise error if error.choices else refusal from error
    if sum(m.path.lower() == plays.lower() for m in members) > 1:
        raise refusal  # nobody can say which one is meant
    return plays, sources


def selections(
    members: Sequence[Member], plays: str, sources: Mapping[str, bytes], limits: Limits
) -> Iterator[list[Member]]:
    """What to try instead of all: what can be kept, the agent's folder, only what it needs.

    What the agent needs is in each; in the last one no file only for ending like another.
    """
    home = _folder(plays)
    code = _led_to(plays, sources)
    text = "\n".join(_text(sources[path]) for path in sorted(code))
    named, endings = set(_QUOTED.findall(text)), set(_ENDING.findall(text))
    made_up = set(_MADE_UP.findall(text))
    words = set(_WORD.findall(text))
    beside = {_name(m.path) for m in members if m.path.startswith(home)}

    def needs(member: Member, endings: set[str]) -> bool:
        path = member.path
        if path.endswith(".py"):
            return path in code
        if not path.startswith(home) and _name(path) in beside:
            return False  # another copy of the agent has its own
        if is_program(path, b"") and _name(path).partition(".")[0] in words:
            return True  # it may be a module
        parts = path.removeprefix(home).split("/")
        return not named.isdisjoint(parts) or path[path.rfind(".") :] in endings

    needed = [member for member in members if needs(member, endings)]
    paths = {member.path for member in needed}
    others = [m for m in members if m.path not in paths]
    sound = [m for m in others if not (m.fault or is_odd(m.path, limits.depth))]
    yield [*needed, *_of_their_own(sound, paths)]
    yield [m for m in members if m.path.startswith(home) or m.path in paths]
    yield needed
    yield [member for member in needed if needs(member, made_up)]


def _of_their_own(members: Sequence[Member], taken: set[str]) -> Iterator[Member]:
    """Those whose names, and those of their folders, nothing else has in other capitals."""
    spelled: dict[str, str] = {}
    for path in (*sorted(taken), *(member.path for member in members)):
        for end in (match.start() for match in re.finditer("/|$", path)):
            spelled.setdefault(path[:end].lower(), path[:end])
    for member in members:
        path = member.path
        ends = (match.start() for match in re.finditer("/|$", path))
        if all(spelled[path[:end].lower()] == path[:end] for end in ends):
            yield member


def _sources(members: Sequence[Member], limits: Limits) -> dict[str, bytes]:
    """The Python files that can be read, those further up first, as far as there is room."""
    found: dict[str, bytes] = {}
    left = limits.unpacked_bytes
    code = [m for m in members if m.path.endswith(".py") and m.fault is None]
    for member in sorted(code, key=lambda m: (m.path.count("/"), m.path)):
        left -= member.size
        if left < 0:
            break
        found.setdefault(member.path, member.read())
    return found


def _led_to(plays: str, sources: Mapping[str, bytes]) -> set[str]:
    """The file that plays and those whose names stand in it, or in one that it leads to.

    A name means the files beside it, beside the one that plays and at the top, and those in a
    folder that is named too.
    """
    by_name: dict[str, list[str]] = {}
    for path in sources:
        folder, _, name = path.removesuffix(".py").rpartition("/")
        by_name.setdefault(_name(folder) if name == "__init__" else name, []).append(path)
    reached, waiting = {plays}, [plays]
    while waiting:
        source = waiting.pop()
        words = set(_WORD.findall(_text(sources[source])))
        near = {_folder(source), _folder(plays), ""}
        for word in words & by_name.keys():
            for path in by_name[word]:
                folder = _folder(path)
                if path not in reached and (folder in near or _name(folder[:-1]) in words):
                    reached.add(path)
                    waiting.append(path)
    return reached


def _text(source: bytes) -> str:
    return source.decode("utf-8", "replace")


def _folder(path: str) -> str:
    """The folder of a file, with its slash; "" at the top."""
    return path[: path.rfind("/") + 1]


def _name(path: str) -> str:
    return path.rpartition("/")[2]


def left_out(plays: str, kept: int, found: int, refusal: ArchiveError) -> str:
    """What the author is told if not all was taken."""
    return (
        f"Only {kept} of the {found} files were kept: {plays} and any files that it uses. The "
        f"other files were skipped to avoid this error: {refusal.sentence}"
    )
