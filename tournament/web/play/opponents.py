"""The opponents and the default match on the *Play* page."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Any

from pacman_engine.trials.comparison import OPPONENTS, TYPICAL_MATCHES
from pacman_engine.trials.ladder import LADDER, label
from tournament.domain.agents import public_sources
from tournament.domain.courses.models import AnyCourse

FIRST_OPPONENT = "wanderer"
FIRST_LAYOUT = "meadow"
"""A small, open layout, on which the starter scores and eats an invader within 100 moves."""


@dataclass(frozen=True)
class Opponent:
    """A team to play against. `name` identifies it in the page's URL and in the browser's storage.

    `url` is the URL of its code, or empty if the user's team plays against itself.
    """

    name: str
    label: str
    description: str
    url: str


def page_context(course: AnyCourse, layouts: Collection[str]) -> dict[str, Any]:
    """Return the context for the match settings and the comparison dialog."""
    return {
        "ladder": _ladder(),
        "published": _published(course),
        "mirror": Opponent("self", "Self", "A mirror match: your code plays both sides.", ""),
        "first_opponent": FIRST_OPPONENT,
        "first_layout": FIRST_LAYOUT if FIRST_LAYOUT in layouts else next(iter(layouts)),
        "usual_opponents": OPPONENTS,
        "usual_matches": TYPICAL_MATCHES,
    }


def _ladder() -> list[Opponent]:
    teams = public_sources.baselines()
    return [
        Opponent(
            name,
            label(name),
            description,
            public_sources.download_url(teams[name].sha256),
        )
        for name, description in LADDER.items()
    ]


def _published(course: AnyCourse) -> list[Opponent]:
    return [
        Opponent(
            f"{agent.team.slug}-v{agent.version}",
            str(agent),
            "A published submission.",
            public_sources.download_url(agent.sha256),
        )
        for agent in public_sources.published(course)
    ]
