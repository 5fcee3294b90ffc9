"""Which file of an upload is to play: the one that is meant, or a question to its author."""

from __future__ import annotations

import codecs
import re
from collections.abc import Mapping

from pacman_engine.teams.factory import PREFERRED, imports_all, makes_team, without_framework
from pacman_engine.teams.refusal import ArchiveError, shown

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
