"""What a browser needs to play: images, and the teams whose sources everybody may have."""

from __future__ import annotations

from functools import cache

from django.urls import reverse

from pacman_engine.agents import team_names
from pacman_engine.earlier_teams import earlier_teams
from pacman_engine.teams.upload.archive import TeamArchive, our_team
from tournament.core.sandbox_backends import current_image_or_none
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import FIRST, AnyCourse


def images() -> dict[str, str]:
    """The names of today's images, ``plain`` and with ``numpy``; empty for one that is missing."""
    found = (current_image_or_none(numpy=numpy) for numpy in (False, True))
    plain, newest = (image.sha256 if image else "" for image in found)
    return {"plain": plain, "numpy": "" if newest == plain else newest}


@cache
def baselines() -> dict[str, TeamArchive]:
    """The teams that come with the game, by name."""
    return {name: our_team(name) for name in team_names()}


def baseline_of(sha256: str) -> TeamArchive | None:
    """Return the built-in team with this SHA-256, from this release or an earlier one."""
    teams = (*baselines().values(), *earlier_teams())
    return next((team for team in teams if team.sha256 == sha256), None)


def is_public(sha256: str) -> bool:
    """Whether everybody may have an archive. At most one query."""
    return bool(baseline_of(sha256)) or Agent.objects.filter(sha256=sha256, published=True).exists()


def address_of(sha256: str) -> str:
    """Where everybody gets a public archive."""
    return reverse("play:team", args=[sha256])


def published(course: AnyCourse = FIRST) -> list[Agent]:
    """The published versions that a browser can play against. One query."""
    agents = Agent.objects.filter(
        team__course=course, published=True, native_only=False
    ).select_related("team")
    return list(agents.order_by("team__name_key", "-version"))
