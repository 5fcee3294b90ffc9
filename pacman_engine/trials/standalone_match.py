"""The one way to play a match that is not part of a job.

Trial matches, practice, comparisons and the commands `play` and `debug` all use it, so the same
seed gives the same match everywhere.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from pacman_engine.job.random_choices import JobRandom
from pacman_engine.match.evidence import Evidence, build_evidence
from pacman_engine.match.fuel import FuelDoc
from pacman_engine.match.game import Game
from pacman_engine.match.referee import Contestant, MatchRecord, MatchSpec, Opener, play_match
from pacman_engine.match.replay import Replay
from pacman_engine.runtime.pinned import runtime_of
from pacman_engine.runtime.versions import METERED_BACKEND, version_of
from pacman_engine.teams.backends import opener, resolve_image
from pacman_engine.teams.faults import Side
from pacman_engine.teams.library import Library, sha256_of
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.trials.schedule import layout_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

OWN_NAME = "Your team"


@dataclass(frozen=True)
class Player:
    """A team in one match. `open` optionally replaces the backend's way of starting the team."""

    name: str
    archive: TeamArchive
    options: Mapping[str, str | int] = field(default_factory=dict)
    open: Opener | None = None


@dataclass(frozen=True)
class StandaloneMatch:
    """A match that is not part of a job. Create one with `new` or `against_recording`."""

    spec: MatchSpec
    players: Mapping[Side, Player]
    limits: TimeLimits
    image: Image | None
    backend: str

    @classmethod
    def new(
        cls,
        match: Mapping[str, Any],
        team: Player,
        opponent: Player,
        game: Game,
        image: Image | None,
        backend: str = METERED_BACKEND,
    ) -> StandaloneMatch:
        """Create a match. `match` has the team's `side` and the keys that `spec_of` needs."""
        side = Side(match["side"])
        players = {one: team if one is side else opponent for one in Side}
        return cls(spec_of(match, image, game), players, game.limits, image, backend)

    @classmethod
    def against_recording(
        cls,
        replay: Replay,
        side: Side,
        team: Player,
        substitute: Player,
        image: Image | None,
        library: Library | None,
        backend: str = METERED_BACKEND,
    ) -> StandaloneMatch:
        """Create a match of `team` against the opponent's moves in `replay`, to be played once.

        It keeps the replay's names and options. `substitute` takes over once `team` deviates.
        """
        from pacman_engine.match.recorded_opponent import RecordedMatch  # `play` starts faster

        own, other = (_opener(one, backend, image) for one in (team, substitute))
        match = RecordedMatch(replay, side, own, other, version_of(image), library)
        players = {
            one: replace(team if one is side else substitute, **vars(contestant))
            for one, contestant in zip(Side, (match.red, match.blue), strict=True)
        }
        return cls(match.spec, players, match.limits, image, backend)

    def play(self, **callbacks: Any) -> MatchRecord:
        """Play the match. The callbacks and exceptions are those of `play_match`."""
        red, blue = (
            Contestant(one.name, _opener(one, self.backend, self.image), one.options)
            for one in self.players.values()
        )
        return play_match(self.spec, red, blue, limits=self.limits, **callbacks)

    def timed_out(self, record: MatchRecord, sides: Iterable[Side] = Side) -> list[Side]:
        """Return the `sides` that timed out and that `locate_timeouts` would examine.

        Locating a timeout can take a minute.
        """
        forfeited = [side for side in sides if record.logs[side]["fault"]]
        if self.backend != METERED_BACKEND or not forfeited:
            return []
        from pacman_engine.match.timeout_search import is_timeout  # few matches need it

        return [side for side in forfeited if is_timeout(record.logs[side])]

    def locate_timeouts(self, record: MatchRecord, sides: Iterable[Side] = Side) -> None:
        """Add the source line to the fault of each of `sides` that ran out of time."""
        for side in self.timed_out(record, sides):
            from pacman_engine.match.timeout_search import TeamTimeouts

            player, image = self.players[side], resolve_image(self.backend, self.image)
            search = TeamTimeouts(player.archive, image, player.options, self.spec.library)
            search.update_log(record, side)

    def replay(self, record: MatchRecord) -> Replay:
        """Return the replay with its evidence, from which anyone can verify the match."""
        return {**record.replay, "evidence": self.evidence(record.replay, record.fuel)}

    def evidence(self, replay: Replay, fuel: FuelDoc | None) -> Evidence:
        image = resolve_image(self.backend, self.image)
        return build_evidence(
            replay,
            backend=self.backend,
            pinned=runtime_of(self.backend, image.sha256 if image else ""),
            archives=[one.archive.sha256 for one in self.players.values()],
            options=[one.options for one in self.players.values()],
            limits=self.limits,
            fuel=fuel,
            library=sha256_of(self.spec.library),
        )


def spec_of(match: Mapping[str, Any], image: Image | None, game: Game) -> MatchSpec:
    """Build a `MatchSpec`. `match` has a `seed` and the keys that `layout_of` needs."""
    return MatchSpec(
        layout=layout_of(match),
        rules=game.rules,
        seed=match["seed"],
        starter=JobRandom(match["seed"], "play", "play").starter(1, game.rules),
        length=game.length,
        engine_version=version_of(image),
        library=game.library,
    )


def _opener(player: Player, backend: str, image: Image | None) -> Opener:
    return player.open or opener(backend, player.archive, image)
