"""What teams write, looked at before they are closed: files end with a match, but not at home."""

from __future__ import annotations

import base64
from collections.abc import Callable
from typing import Any, cast

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode, format_hint
from pacman_engine.teams.interface import HostFault, Team, TeamFault, TeamSetup
from pacman_engine.teams.runners.rpc_client import CallingTeam
from pacman_engine.teams.runners.written_files_guest import MOST, digest
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.safe_paths import check_name

MAX_BYTES = 16_000_000
_DEPTH = 8
_SECONDS = 3.0
_LISTED = 5
Open = Callable[[TeamSetup], Team]
Visit = Callable[[CallingTeam], None]


class Visiting:
    """Opens teams that are visited before they are closed."""

    def __init__(self, open_team: Open, visit: Visit) -> None:
        self._open_team = open_team
        self._visit = visit

    @property
    def needs_guest_thread(self) -> bool:
        """Whether the team must be played in a guest thread, as its opener says."""
        return bool(getattr(self._open_team, "needs_guest_thread", False))

    def __call__(self, setup: TeamSetup) -> Team:
        return cast(Team, _Visited(self._open_team(setup), self._visit))


class _Visited:
    def __init__(self, team: Team, visit: Visit) -> None:
        self._team = team
        self._visit: Visit | None = visit

    def __getattr__(self, name: str) -> Any:
        return getattr(self._team, name)

    def close(self) -> None:
        visit, self._visit = self._visit, None
        try:
            if visit is not None:
                visit(cast(CallingTeam, self._team))
        finally:
            self._team.close()


def names_written(team: CallingTeam, archive: TeamArchive) -> list[str]:
    """The files that a team has made or changed; none if it cannot be asked any more."""
    known = {name: digest(data) for name, data in archive.files.items()}
    found = _asked(team, ["written", known])
    names = found[:MOST] if isinstance(found, list) else []
    return [name for name in names if isinstance(name, str) and _is_plain(name)]


def files_written(team: CallingTeam, archive: TeamArchive) -> dict[str, bytes]:
    """The files that a team has made or changed, up to a limit of their size."""
    found: dict[str, bytes] = {}
    left = MAX_BYTES
    for name in names_written(team, archive):
        data = bytearray()
        while left >= 0 and (part := _asked(team, ["piece", name, len(data)])):
            data += base64.b64decode(str(part))
            left -= len(str(part))
        if left >= 0:
            found[name] = bytes(data)
    return found


def _asked(team: CallingTeam, request: list[Any]) -> Any:
    try:
        reply, _ = team.ask(request, _SECONDS)
    except (TeamFault, HostFault):
        return None
    return reply.get("ok") if isinstance(reply, dict) else None


def _is_plain(name: str) -> bool:
    """Whether any system can have the file, and it is none that programs look for by themselves."""
    try:
        check_name(name, _DEPTH)
    except ArchiveError:
        return False
    return not any(part.startswith(".") for part in name.split("/"))


def telling_of_files(open_team: Open, archive: TeamArchive, tell: Callable[[str], None]) -> Open:
    """An opener that tells, in a sentence, which files a team wrote that end with the match."""

    def visit(team: CallingTeam) -> None:
        names = names_written(team, archive)
        if names:
            text = (
                f"Your agent writes to {listed(names)}. On the site, everything that an agent "
                "writes is deleted after the match. Train your agent on your own computer, and "
                "include the saved files in your submission."
            )
            tell(format_hint(Hint(HintCode.FILES_NOT_SAVED, text)))

    return Visiting(open_team, visit)


def listed(names: list[str]) -> str:
    """Some names of files, and how many more there are."""
    more = len(names) - _LISTED
    return ", ".join(names[:_LISTED]) + (f" and {more} more" if more > 0 else "")
