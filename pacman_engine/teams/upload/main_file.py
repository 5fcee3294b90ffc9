"""Selection of an upload's main file, which is the file that defines `createTeam`.

The code is never parsed or run, because this module runs in the web server and a malicious file can
overflow the stack of Python's parser. Matching lines with regular expressions is enough, since a
wrong guess is detected when the team is loaded in its sandbox.
"""

from __future__ import annotations

import codecs
import re
import unicodedata
from collections.abc import Mapping

from pacman_engine.teams.upload.errors import ArchiveError, quote_name

PREFERRED = ("myTeam.py", "my_team.py")
# Many uploads include a copy of the Berkeley contest's sample team.
FRAMEWORK = frozenset({"baselineTeam.py", "baseline_team.py"})
_MAKES_TEAM = re.compile(
    rb"^(?:def[ \t]+(?:createTeam|create_team)[ \t]*\("
    rb"|(?:createTeam|create_team)[ \t]*="
    rb"|from[ \t]+[\w.]+[ \t]+import[ \t].*\b(?:createTeam|create_team)\b)",
    re.MULTILINE,
)
_STAR_IMPORT = re.compile(rb"^from[ \t]+[\w.]+[ \t]+import[ \t]+\*", re.MULTILINE)


def main_file(files: Mapping[str, bytes]) -> str:
    """Return the main file of a stored archive that does not name one, or raise `ArchiveError`.

    A top-level `myTeam.py` is preferred. The second choice is the only top-level file that defines
    `createTeam`, and the third is the only such file in any folder. Stored archives depend on this
    rule, so it must never change.
    """
    sources = {name: data for name, data in files.items() if name.endswith(".py")}
    for name in PREFERRED:
        if name in sources and (defines_team(sources[name]) or has_star_import(sources[name])):
            return name
    candidates = [name for name, data in sources.items() if defines_team(data)]
    own = without_framework(candidates)
    top = [name for name in own if "/" not in name] or own
    if len(top) != 1:
        raise ArchiveError("no_main", "The archive does not specify its main file.")
    return top[0]


def without_framework(candidates: list[str]) -> list[str]:
    """Return the candidates without copies of `baselineTeam.py`, unless that would leave none."""
    return [name for name in candidates if name.rpartition("/")[2] not in FRAMEWORK] or candidates


def defines_team(source: bytes) -> bool:
    """Return True if a line of the source defines or imports `createTeam` or `create_team`."""
    return _MAKES_TEAM.search(source.replace(b"\r", b"\n")) is not None


def has_star_import(source: bytes) -> bool:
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
_MAX_CHOICES = 50
_MAX_LISTED = 5


def choose_main_file(files: Mapping[str, bytes]) -> str:
    """Return the main file of a new upload, which is the file that defines `createTeam`.

    `myTeam.py` is preferred over other names, and then shallower files over deeper ones. If several
    files tie, raises an `ArchiveError` whose `choices` lists the possible main files.
    """
    sources = {name: _strip_bom(data) for name, data in files.items() if name.endswith(".py")}
    for name in PREFERRED:
        if name in sources and (_makes_team(sources[name]) or has_star_import(sources[name])):
            return name
    own = without_framework([name for name in sorted(sources) if _makes_team(sources[name])])
    if not own:
        raise _no_team_error(files)
    best = _shallowest([name for name in own if _is_my_team(name)] or own)
    if len(best) == 1:
        return best[0]
    choices = (*best, *(name for name in own if name not in best))
    raise ArchiveError(
        "several_factories",
        f"Several files define a team ({_listed(choices)}). Choose one as the main file, or make "
        "sure that only one of them is named myTeam.py.",
        choices[:_MAX_CHOICES],
    )


def _no_team_error(files: Mapping[str, bytes]) -> ArchiveError:
    for name in sorted(files):
        if name.endswith(".py") and (found := _MISPLACED.search(files[name])):
            line = files[name].count(b"\n", 0, found.start()) + 1
            return ArchiveError(
                "no_factory",
                f"{quote_name(name)}, line {line}: `def {found[1].decode()}` must be at the very "
                "start of the line. Remove the indentation, or anything that was pasted with the "
                "code, such as line numbers, prompts, diff markers or HTML.",
            )
    as_text = next((name for name in sorted(files) if name.lower().endswith(".py.txt")), "")
    fix = f"Rename {quote_name(as_text)} so that its name ends in .py, or add" if as_text else "Add"
    return ArchiveError(
        "no_factory",
        f"No Python file defines a team. {fix} the function {_WHAT_TO_ADD} to myTeam.py.",
    )


def named_file(files: Mapping[str, bytes], path: str) -> str:
    """Return the archive path of the main file that the student chose, or raise `ArchiveError`."""
    wanted = "/" + unicodedata.normalize("NFC", path).replace("\\", "/").removeprefix("./")
    found = [name for name in files if name.endswith(".py") and wanted.endswith(f"/{name}")]
    if found:
        return max(found, key=len)
    own = [name for name in sorted(files) if name.endswith(".py") and _makes_team(files[name])]
    others = f"Choose one of: {_listed(own)}" if own else "Try again without choosing a main file"
    raise ArchiveError(
        "no_such_main",
        f"The upload has no file named {quote_name(path)}. {others}.",
        tuple(own[:_MAX_CHOICES]),
    )


def _strip_bom(source: bytes) -> bytes:
    return source.removeprefix(codecs.BOM_UTF8)


def _makes_team(source: bytes) -> bool:
    # Accept pasted no-break spaces. The file will not compile, but the upload check explains why.
    source = source.replace(_NO_BREAK_SPACE, b" ").replace(b"&nbsp;", b" ")
    return defines_team(source) or _IN_BRACKETS.search(source) is not None


def _is_my_team(name: str) -> bool:
    return name.rpartition("/")[2].lower().replace("_", "") == "myteam.py"


def _shallowest(names: list[str]) -> list[str]:
    depth = min(name.count("/") for name in names)
    return [name for name in names if name.count("/") == depth]


def _listed(names: tuple[str, ...] | list[str]) -> str:
    return ", ".join(names[:_MAX_LISTED]) + (" …" if len(names) > _MAX_LISTED else "")
