"""The spec of a match that is not part of a job."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from pacman_engine.job.random_choices import JobRandom
from pacman_engine.layout import Layout
from pacman_engine.match.referee import MatchSpec
from pacman_engine.rules import Rules
from pacman_engine.runtime.versions import version_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

LENGTH = 1200


def spec_of(match: Mapping[str, Any], image: Image | None) -> MatchSpec:
    """Return the `MatchSpec` for a standalone match, such as a practice match.

    `match` must have the keys `board` (the layout's name), `layout` (its text) and `seed`. It may
    also have `rules` (the rule set's name) and `length` (the maximum number of moves).
    """
    return MatchSpec(
        layout=Layout.stored(match["layout"], match["board"]),
        rules=Rules.named(match.get("rules", "modern")),
        seed=match["seed"],
        starter=JobRandom(match["seed"], "play", "play").starter(1),
        length=match.get("length", LENGTH),
        engine_version=version_of(image),
    )
