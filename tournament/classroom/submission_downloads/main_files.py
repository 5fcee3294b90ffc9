"""Finding a team's other possible main files, and recognising unchanged starter code."""

from __future__ import annotations

import hashlib
import re
from functools import cache

from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.import_graph import imported_files
from pacman_engine.teams.upload.main_file import FRAMEWORK
from pacman_engine.teams.upload.strip_literals import source_text, without_literals
from tournament.classroom.submission_downloads.agent_files import base_name, is_agent

_EARLIER_STARTERS = ("92306743204ad617", "9522456fb7df156f", "d49e1ea044628ac2", "3fcffa8cdfd2f4a0")
"""Digests of the `_squashed` starters of releases 0.11 to 0.13, which students may still submit."""
_STATEMENT = re.compile(r"\b(?:if|for|while|lambda|min|max)\b")


def other_agents(team: TeamArchive) -> tuple[str, ...]:
    """Return the team's other files that could be its main file, except `baselineTeam.py`."""
    return tuple(
        path
        for path, source in sorted(team.files.items())
        if path.endswith(".py") and path != team.main and base_name(path) not in FRAMEWORK
        if is_agent(source)
    )


def is_starter(team: TeamArchive) -> bool:
    """Return True if the main file is starter code, apart from comments and spacing.

    Courses hand out this project's starter, a copy of the sample team, or an agent that makes no
    decision other than a random move.
    """
    text = without_literals(source_text(team.files[team.main]))
    samples = (
        _squashed(without_literals(source_text(source)))
        for path, source in team.files.items()
        if base_name(path) in FRAMEWORK and path != team.main
    )
    code = _squashed(text)
    digest = hashlib.sha256(code.encode(errors="replace")).hexdigest()[:16]
    if code in {*_starters(), *samples} or digest in _EARLIER_STARTERS:
        return True
    if "return random.choice(" not in text or _STATEMENT.search(text):
        return False
    return not set(imported_files(team.files, team.main)) & set(other_agents(team))


@cache
def _starters() -> frozenset[str]:
    return frozenset(_squashed(without_literals(starter(style))) for style in STYLES)


def _squashed(code: str) -> str:
    """Remove white space, and the `""` that `without_literals` leaves in place of a docstring."""
    return "".join(code.split()).replace('""', "")
