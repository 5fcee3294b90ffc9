"""One match of a long series, reduced to the few values that a summary of the series needs."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from pacman_engine.match.analysis import Finding, finding_of
from pacman_engine.match.game import Game
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.backends import Opener, opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.runners.rpc_client import RpcTeam
from pacman_engine.teams.runners.written_files import BeforeClose, names_written
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trials.comparison import Result
from pacman_engine.trials.standalone_match import Player, StandaloneMatch

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

Files = Mapping[str, bytes]
MakeOpener = Callable[[int, TeamArchive], Opener]
"""Takes the index of an entrant and its current archive."""


def written_names(team: RpcTeam) -> Files:
    """Return the files that a team wrote, without fetching their contents."""
    return dict.fromkeys(names_written(team), b"")


@dataclass(frozen=True)
class Entrant:
    """A team in the series. `collect`, if set, fetches the files that the team wrote."""

    archive: TeamArchive
    options: Mapping[str, str | int] = field(default_factory=dict)
    collect: Callable[[RpcTeam], Files] | None = None


class MatchRequest(NamedTuple):
    """A match to play. Pairs of values are in the order team, opponent.

    - `match` is as for `StandaloneMatch.new`.
    - `team` and `opponent` are indices into `MatchPlayer.entrants`.
    - `files` are added to the two archives.
    """

    match: dict[str, Any]
    team: int
    opponent: int
    files: tuple[Files, Files] = ({}, {})


class Played(NamedTuple):
    """A match's result for the team, and the logged faults and written files of both teams."""

    result: Result
    faults: Sequence[Mapping[str, Any] | None]
    written: Sequence[Files]
    finding: Finding | None = None


@dataclass(frozen=True)
class MatchPlayer:
    """Everything that the matches of a series share. It is sent to each process only once."""

    entrants: Sequence[Entrant]
    image: Image | None
    game: Game
    backend: str = METERED_BACKEND
    explains_losses: bool = False

    def play(self, request: MatchRequest, make_opener: MakeOpener | None = None) -> Played:
        player = partial(self._player, make_opener or self._opener)
        side = Side(request.match["side"])
        written: tuple[dict[str, bytes], ...] = ({}, {})
        own, other = map(player, (request.team, request.opponent), request.files, written)
        match = StandaloneMatch.new(request.match, own, other, self.game, self.image, self.backend)
        record = match.play()
        result = Result.of(record.replay, side)
        faults = [record.logs[one]["fault"] for one in (side, side.other)]
        explains = self.explains_losses and result.score <= 0
        return Played(
            result, faults, written, finding_of(record.replay, side) if explains else None
        )

    def _opener(self, index: int, archive: TeamArchive) -> Opener:
        return opener(self.backend, archive, self.image)

    def _player(
        self, make_opener: MakeOpener, index: int, files: Files, written: dict[str, bytes]
    ) -> Player:
        entrant = self.entrants[index]
        archive, collect = entrant.archive, entrant.collect
        if files:
            archive = replace(archive, files={**archive.files, **files})
        open_team = make_opener(index, archive)
        if collect is not None:
            open_team = BeforeClose(open_team, lambda team: written.update(collect(team)))
        return Player("Team", archive, entrant.options, open_team)
