"""Reduction of an upload that cannot be accepted whole to the files that its agent needs.

Students often upload a whole repository, with hundreds of course tests, other agents or a folder of
tools. Such files must not get the upload rejected unless the agent uses them. Usage is estimated by
searching the source text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.junk import is_attachment, is_program
from pacman_engine.teams.upload.main_file import choose_main_file, named_file
from pacman_engine.teams.upload.safe_paths import is_unportable
from pacman_engine.teams.upload.unzip import Limits, Member

RECOVERABLE_ERRORS = frozenset(
    {"count", "unpacked", "name", "depth", "duplicate", "case", "compiled", "link", "special"}
    | {"encrypted", "method"}
)
"""Error codes that can be resolved by dropping files that the agent does not need."""
_WORD = re.compile(r"\w+")
_QUOTED = re.compile(r"(?<=[\"'/\\])[^\"'/\\\n]+(?=[\"'/\\])")  # Includes path components.
_EXTENSION = re.compile(r"(\.\w+)[\"']")
_COMPUTED_EXTENSION = re.compile(
    r"(?:[\"'}*]|%\w)(\.\w+)[\"']"
)  # Extensions of computed file names.


def find_main_and_sources(
    members: Sequence[Member], limits: Limits, main: str, refusal: ArchiveError
) -> tuple[str, dict[str, bytes]]:
    """Return `(main file path, Python sources by path)` for an upload that was rejected as a whole.

    `main` is the main file that the student chose, if any. `refusal` is the error with which the
    upload was rejected, and is raised again if dropping files cannot help. If there are several
    possible main files, raises an `ArchiveError` that lists them in `choices`.
    """
    bombs = (
        m.fault
        for m in members
        if m.fault and m.fault.code == "ratio" and not is_attachment(m.path)
    )
    if refusal.code not in RECOVERABLE_ERRORS or any(bombs):
        raise refusal
    sources = read_sources(members, limits)
    try:
        plays = named_file(sources, main) if main else choose_main_file(sources)
    except ArchiveError as error:
        raise error if error.choices else refusal from error
    if sum(m.path.lower() == plays.lower() for m in members) > 1:
        raise refusal  # The main file is ambiguous.
    return plays, sources


def selections(
    members: Sequence[Member], main_path: str, sources: Mapping[str, bytes], limits: Limits
) -> Iterator[list[Member]]:
    """Yield ever smaller subsets of a rejected upload's files, for the caller to try in turn.

    Every subset includes the files that the agent needs.
    """
    home = _folder(main_path)
    code = _mentioned_sources(main_path, sources)
    text = "\n".join(_text(sources[path]) for path in sorted(code))
    named, endings = set(_QUOTED.findall(text)), set(_EXTENSION.findall(text))
    computed_endings = set(_COMPUTED_EXTENSION.findall(text))
    words = set(_WORD.findall(text))
    beside = {_name(m.path) for m in members if m.path.startswith(home)}

    def needs(member: Member, endings: set[str]) -> bool:
        path = member.path
        if path.endswith(".py"):
            return path in code
        if not path.startswith(home) and _name(path) in beside:
            return False  # Belongs to another copy of the agent.
        if is_program(path, b"") and _name(path).partition(".")[0] in words:
            return True  # It may be an extension module.
        parts = path.removeprefix(home).split("/")
        return not named.isdisjoint(parts) or path[path.rfind(".") :] in endings

    needed = [member for member in members if needs(member, endings)]
    paths = {member.path for member in needed}
    others = [m for m in members if m.path not in paths]
    sound = [m for m in others if not (m.fault or is_unportable(m.path, limits.depth))]
    yield [*needed, *_without_case_clashes(sound, paths)]
    yield [m for m in members if m.path.startswith(home) or m.path in paths]
    yield needed
    yield [member for member in needed if needs(member, computed_endings)]


def _without_case_clashes(members: Sequence[Member], taken: set[str]) -> Iterator[Member]:
    """Skip the members whose paths clash, by case alone, with `taken` or an earlier member."""
    spelled: dict[str, str] = {}
    for path in (*sorted(taken), *(member.path for member in members)):
        for end in (match.start() for match in re.finditer("/|$", path)):
            spelled.setdefault(path[:end].lower(), path[:end])
    for member in members:
        path = member.path
        ends = (match.start() for match in re.finditer("/|$", path))
        if all(spelled[path[:end].lower()] == path[:end] for end in ends):
            yield member


def read_sources(members: Sequence[Member], limits: Limits) -> dict[str, bytes]:
    """Read the upload's Python files, shallowest first, until the size limit is reached."""
    found: dict[str, bytes] = {}
    left = limits.unpacked_bytes
    code = [m for m in members if m.path.endswith(".py") and m.fault is None]
    for member in sorted(code, key=lambda m: (m.path.count("/"), m.path)):
        left -= member.size
        if left < 0:
            break
        found.setdefault(member.path, member.read())
    return found


def _mentioned_sources(main_path: str, sources: Mapping[str, bytes]) -> set[str]:
    """Return the paths of the main file and of the Python files that it mentions, transitively."""
    by_name: dict[str, list[str]] = {}
    for path in sources:
        folder, _, name = path.removesuffix(".py").rpartition("/")
        by_name.setdefault(_name(folder) if name == "__init__" else name, []).append(path)
    reached, waiting = {main_path}, [main_path]
    while waiting:
        source = waiting.pop()
        words = set(_WORD.findall(_text(sources[source])))
        near = {_folder(source), _folder(main_path), ""}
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
    """Return a file's folder with a trailing slash, or "" for a top-level file."""
    return path[: path.rfind("/") + 1]


def _name(path: str) -> str:
    return path.rpartition("/")[2]


def skipped_files_note(main_path: str, kept: int, found: int, refusal: ArchiveError) -> str:
    """Return the note that explains to the student why only some files were kept."""
    return (
        f"Only {kept} of the {found} files were kept: {main_path} and any files that it uses. The "
        f"other files were skipped to avoid this error: {refusal.sentence}"
    )
