"""One match of a long series, reduced to the few values that a summary of the series needs."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from pacman_engine.match.game import Game
from pacman_engine.match.referee import Contestant, play_match
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.backends import Opener, opener
from pacman_engine.teams.faults import Side
from pacman_engine.teams.runners.rpc_client import RpcTeam
from pacman_engine.teams.runners.written_files import BeforeClose, names_written
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trials.comparison import Result
from pacman_engine.trials.standalone_match import spec_of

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
    """A team of the series. `collect` gets the files that it wrote, if they are of interest."""

    archive: TeamArchive
    options: Mapping[str, str | int] = field(default_factory=dict)
    collect: Callable[[RpcTeam], Files] | None = None


class MatchRequest(NamedTuple):
    """A match to play. Pairs of values are in the order team, opponent.

    - `match` has the keys that `spec_of` needs, and the team's `side`.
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


@dataclass(frozen=True)
class MatchPlayer:
    """Everything that the matches of a series share. It is sent to each process only once."""

    entrants: Sequence[Entrant]
    image: Image | None
    game: Game
    backend: str = METERED_BACKEND

    def play(self, request: MatchRequest, make_opener: MakeOpener | None = None) -> Played:
        contestant = partial(self._contestant, make_opener or self._opener)
        side = Side(request.match["side"])
        written: tuple[dict[str, bytes], ...] = ({}, {})
        own, other = map(contestant, (request.team, request.opponent), request.files, written)
        red, blue = (own, other) if side is Side.RED else (other, own)
        spec = spec_of(request.match, self.image, self.game)
        record = play_match(spec, red, blue, limits=self.game.limits)
        faults = [record.logs[one]["fault"] for one in (side, side.other)]
        return Played(Result.of(record.replay, side), faults, written)

    def _opener(self, index: int, archive: TeamArchive) -> Opener:
        return opener(self.backend, archive, self.image)

    def _contestant(
        self, make_opener: MakeOpener, index: int, files: Files, written: dict[str, bytes]
    ) -> Contestant:
        entrant = self.entrants[index]
        archive, collect = entrant.archive, entrant.collect
        if files:
            archive = replace(archive, files={**archive.files, **files})
        open_team = make_opener(index, archive)
        if collect is not None:
            open_team = BeforeClose(open_team, lambda team: written.update(collect(team)))
        return Contestant("Team", open_team, entrant.options)
