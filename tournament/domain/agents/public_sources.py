"""Files that anyone may download to play matches in the browser.

These are the runtime images (WebAssembly builds of Python and the game engine), and the code of
built-in teams and published submissions.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import cache

from django.urls import reverse

from pacman_engine.agents import team_names
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pacman_engine.trials.ladder import STRATEGIES
from tournament.core.database.folding import Folded
from tournament.core.sandbox_backends import current_image_or_none
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import AnyCourse


def image_digests() -> dict[str, str]:
    """Return the SHA-256 digests of the current runtime images under "plain" and "numpy".

    The digest is "" for an image that has not been built.
    """
    found = (current_image_or_none(numpy=numpy) for numpy in (False, True))
    plain, newest = (image.sha256 if image else "" for image in found)
    return {"plain": plain, "numpy": "" if newest == plain else newest}


@cache
def baselines() -> dict[str, TeamArchive]:
    return {name: builtin_team(name) for name in team_names()}


def baseline_of(sha256: str) -> TeamArchive | None:
    """Return the built-in team with this SHA-256, from this release or an earlier one."""
    teams = (*baselines().values(), *earlier_teams())
    return next((team for team in teams if team.sha256 == sha256), None)


def sample_name(sha256: str) -> str:
    """Return the name of the built-in opponent with this SHA-256, from any release, or ""."""
    for name in STRATEGIES:
        if any(team.sha256 == sha256 for team in (baselines()[name], *earlier_teams(name))):
            return name
    return ""


def ladder_position(sha256: str) -> int | None:
    """Return the rank by strength of the built-in opponent with this SHA-256, weakest first."""
    name = sample_name(sha256)
    return list(STRATEGIES).index(name) if name else None


def is_public(sha256: str, hidden_courses: Collection[int]) -> bool:
    """Return True if the archive is a built-in team, or is published outside `hidden_courses`."""
    agents = Agent.objects.filter(sha256=sha256, published=True)
    return bool(baseline_of(sha256)) or agents.exclude(team__course__in=hidden_courses).exists()


def download_url(sha256: str) -> str:
    return reverse("play:team", args=[sha256])


def published(course: AnyCourse) -> list[Agent]:
    """Return the course's published submissions that can run in a browser."""
    agents = Agent.objects.filter(
        team__course=course, published=True, native_only=False
    ).select_related("team")
    return list(agents.order_by(Folded("team__name"), "team", "-version"))
