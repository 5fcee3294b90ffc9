"""The spec of a match that is not part of a job."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from pacman_engine.job.random_choices import JobRandom
from pacman_engine.layout import Layout
from pacman_engine.match.game import Game
from pacman_engine.match.referee import MatchSpec
from pacman_engine.runtime.versions import version_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image


def spec_of(match: Mapping[str, Any], image: Image | None, game: Game) -> MatchSpec:
    """Return the `MatchSpec` for a standalone match, such as a practice match.

    `match` must have the keys `board` (the layout's name), `layout` (its text) and `seed`.
    """
    return MatchSpec(
        layout=Layout.stored(match["layout"], match["board"]),
        rules=game.rules,
        seed=match["seed"],
        starter=JobRandom(match["seed"], "play", "play").starter(1, game.rules),
        length=game.length,
        engine_version=version_of(image),
        library=game.library,
    )
