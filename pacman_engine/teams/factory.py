"""Which file of a team makes it.

Nothing is parsed here, let alone run: Python's parser can be made to run out of stack by a
hostile file, and this code runs in the web server. Lines that look right are enough; the truth
comes out when the team is loaded in its sandbox.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from pacman_engine.teams.refusal import ArchiveError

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
