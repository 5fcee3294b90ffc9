"""Which file of an upload is to play: the one that is meant, or a question to its author.

Which file of a team makes it.

Nothing is parsed here, let alone run: Python's parser can be made to run out of stack by a
hostile file, and this code runs in the web server. Lines that look right are enough; the truth
comes out when the team is loaded in its sandbox.
"""

from __future__ import annotations

import codecs
import re
from collections.abc import Mapping

from pacman_engine.teams.upload.errors import ArchiveError, shown

PREFERRED = ("myTeam.py", "my_team.py")
# Copies of the framework's own sample team are in half of all repositories.
FRAMEWORK = frozenset({"baselineTeam.py", "baseline_team.py"})
_MAKES_TEAM = re.compile(
    rb"^(?:def[ \t]+(?:createTeam|create_team)[ \t]*\("
    rb"|(?:createTeam|create_team)[ \t]*="
    rb"|from[ \t]+[\w.]+[ \t]+import[ \t].*\b(?:createTeam|create_team)\b)",
    re.MULTILINE,
)
_STAR_IMPORT = re.compile(rb"^from[ \t]+[\w.]+[ \t]+import[ \t]+\*", re.MULTILINE)


def main_file(files: Mapping[str, bytes]) -> str:
    """The file that plays where an archive names none; ArchiveError if there is no such file.

    A ``myTeam.py`` on the top level wins; else the only candidate on the top level; else the
    only one anywhere. Archives are kept by this rule, so it never changes.
    """
    sources = {name: data for name, data in files.items() if name.endswith(".py")}
    for name in PREFERRED:
        if name in sources and (makes_team(sources[name]) or imports_all(sources[name])):
            return name
    candidates = [name for name, data in sources.items() if makes_team(data)]
    own = without_framework(candidates)
    top = [name for name in own if "/" not in name] or own
    if len(top) != 1:
        raise ArchiveError("no_main", "The archive does not specify its main file.")
    return top[0]


def without_framework(candidates: list[str]) -> list[str]:
    """The candidates that are no copies of the framework's own, if there are any."""
    return [name for name in candidates if name.rpartition("/")[2] not in FRAMEWORK] or candidates


def makes_team(source: bytes) -> bool:
    """Whether a line defines or imports createTeam or create_team."""
    return _MAKES_TEAM.search(source.replace(b"\r", b"\n")) is not None


def imports_all(source: bytes) -> bool:
    """Whether a line imports all names of another file."""
    return _STAR_IMPORT.search(source) is not None


_NO_BREAK_SPACE = "\u00a0".encode()
_IN_BRACKETS = re.compile(
    rb"^from[ \t]+[\w.]+[ \t]+import[ \t]*\([^)]{0,2000}\b(?:createTeam|create_team)\b",
    re.MULTILINE,
)
_MISPLACED = re.compile(rb"^[^#\n]{1,200}?def[ \t](createTeam|create_team)\(", re.MULTILINE)
_WHAT_TO_ADD = (
    "createTeam(firstIndex, secondIndex, isRed) or create_team(first_index, second_index, is_red)"
)
_MOST_CHOICES = 50
_LISTED = 5


def playing_file(files: Mapping[str, bytes]) -> str:
    """The file that makes the team; ArchiveError, with the choices, if several may be meant.

    A ``myTeam.py`` wins over files of other names, then a file above others over those below.
    """
    sources = {name: _unmarked(data) for name, data in files.items() if name.endswith(".py")}
    for name in PREFERRED:
        if name in sources and (_makes_team(sources[name]) or imports_all(sources[name])):
            return name
    own = without_framework([name for name in sorted(sources) if _makes_team(sources[name])])
    if not own:
        raise _no_team(files)
    meant = _highest([name for name in own if _is_my_team(name)] or own)
    if len(meant) == 1:
        return meant[0]
    choices = (*meant, *(name for name in own if name not in meant))
    raise ArchiveError(
        "several_factories",
        f"Several files define a team ({_listed(choices)}). Choose one as the main file, or make "
        "sure that only one of them is named myTeam.py.",
        choices[:_MOST_CHOICES],
    )


def _no_team(files: Mapping[str, bytes]) -> ArchiveError:
    for name in sorted(files):
        if name.endswith(".py") and (found := _MISPLACED.search(files[name])):
            line = files[name].count(b"\n", 0, found.start()) + 1
            return ArchiveError(
                "no_factory",
                f"{shown(name)}, line {line}: `def {found[1].decode()}` must be at the very start "
                "of the line. Remove the indentation, or anything that was pasted with the code, "
                "such as line numbers, prompts, diff markers or HTML.",
            )
    as_text = next((name for name in sorted(files) if name.lower().endswith(".py.txt")), "")
    fix = f"Rename {shown(as_text)} so that its name ends in .py, or add" if as_text else "Add"
    return ArchiveError(
        "no_factory",
        f"No Python file defines a team. {fix} the function {_WHAT_TO_ADD} to myTeam.py.",
    )


def named_file(files: Mapping[str, bytes], path: str) -> str:
    """The file that its author says is to play; ArchiveError if it is not there."""
    wanted = "/" + path.replace("\\", "/").removeprefix("./")
    found = [name for name in files if name.endswith(".py") and wanted.endswith(f"/{name}")]
    if found:
        return max(found, key=len)
    own = [name for name in sorted(files) if name.endswith(".py") and _makes_team(files[name])]
    others = f"Choose one of: {_listed(own)}" if own else "Try again without choosing a main file"
    raise ArchiveError(
        "no_such_main",
        f"The upload has no file named {shown(path)}. {others}.",
        tuple(own[:_MOST_CHOICES]),
    )


def _unmarked(source: bytes) -> bytes:
    return source.removeprefix(codecs.BOM_UTF8)


def _makes_team(source: bytes) -> bool:
    # With pasted no-break spaces the file cannot compile, and the check then names the cause.
    source = source.replace(_NO_BREAK_SPACE, b" ").replace(b"&nbsp;", b" ")
    return makes_team(source) or _IN_BRACKETS.search(source) is not None


def _is_my_team(name: str) -> bool:
    return name.rpartition("/")[2].lower().replace("_", "") == "myteam.py"


def _highest(names: list[str]) -> list[str]:
    depth = min(name.count("/") for name in names)
    return [name for name in names if name.count("/") == depth]


def _listed(names: tuple[str, ...] | list[str]) -> str:
    return ", ".join(names[:_LISTED]) + (" …" if len(names) > _LISTED else "")
