"""Retrieval of the files that a team wrote during a match, just before the team is closed.

These files are deleted after the match, unlike on students' own computers. Callers can warn the
student or copy the files first.
"""

from __future__ import annotations

import base64
from collections.abc import Callable
from typing import Any, cast

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode, format_hint
from pacman_engine.teams.interface import HostFault, Team, TeamFault, TeamSetup
from pacman_engine.teams.runners.rpc_client import RpcTeam
from pacman_engine.teams.runners.written_files_guest import MAX_FILES, digest
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.safe_paths import check_name

MAX_BYTES = 16_000_000
_MAX_DEPTH = 8
_REQUEST_TIMEOUT = 3.0
_MAX_LISTED = 5
Open = Callable[[TeamSetup], Team]
Visit = Callable[[RpcTeam], None]


class BeforeClose:
    """A team factory wrapper that calls `visit(team)` on each team just before it is closed."""

    def __init__(self, open_team: Open, visit: Visit) -> None:
        self._open_team = open_team
        self._visit = visit

    @property
    def needs_guest_thread(self) -> bool:
        return bool(getattr(self._open_team, "needs_guest_thread", False))

    def __call__(self, setup: TeamSetup) -> Team:
        return cast(Team, _BeforeCloseTeam(self._open_team(setup), self._visit))


class _BeforeCloseTeam:
    def __init__(self, team: Team, visit: Visit) -> None:
        self._team = team
        self._visit: Visit | None = visit

    def __getattr__(self, name: str) -> Any:
        return getattr(self._team, name)

    def close(self) -> None:
        visit, self._visit = self._visit, None
        try:
            if visit is not None:
                visit(cast(RpcTeam, self._team))
        finally:
            self._team.close()


def names_written(team: RpcTeam) -> list[str]:
    """Return the paths that a team created or changed, or [] if it no longer responds."""
    known = {name: digest(data) for name, data in team.files.items()}
    found = _try_request(team, ["written", known])
    names = found[:MAX_FILES] if isinstance(found, list) else []
    return [name for name in names if isinstance(name, str) and _is_safe_path(name)]


def files_written(team: RpcTeam) -> dict[str, bytes]:
    """Return the files that a team created or changed, by path, up to `MAX_BYTES`."""
    found: dict[str, bytes] = {}
    left = MAX_BYTES
    for name in names_written(team):
        data = bytearray()
        while left >= 0 and (part := _try_request(team, ["piece", name, len(data)])):
            data += base64.b64decode(str(part))
            left -= len(str(part))
        if left >= 0:
            found[name] = bytes(data)
    return found


def _try_request(team: RpcTeam, request: list[Any]) -> Any:
    try:
        reply, _ = team.ask(request, _REQUEST_TIMEOUT)
    except TeamFault, HostFault:
        return None
    return reply.get("ok") if isinstance(reply, dict) else None


def _is_safe_path(name: str) -> bool:
    """Return True if the path is valid on every operating system and has no hidden component.

    Hidden files are excluded because programs may load them automatically.
    """
    try:
        check_name(name, _MAX_DEPTH)
    except ArchiveError:
        return False
    return not any(part.startswith(".") for part in name.split("/"))


def warn_about_written_files(open_team: Open, notify: Callable[[str], None]) -> Open:
    """Wrap `open_team` so that `notify` gets a hint if a team writes files that will be lost."""

    def visit(team: RpcTeam) -> None:
        names = names_written(team)
        if names:
            text = (
                f"Your agent writes to {format_file_list(names)}. On the site, everything that an "
                "agent writes is deleted after the match. Train your agent on your own computer, "
                "and include the saved files in your submission."
            )
            notify(format_hint(Hint(HintCode.FILES_NOT_SAVED, text)))

    return BeforeClose(open_team, visit)


def format_file_list(names: list[str]) -> str:
    more = len(names) - _MAX_LISTED
    return ", ".join(names[:_MAX_LISTED]) + (f" and {more} more" if more > 0 else "")
