"""Caching of values that are derived from the visible results of a live tournament."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from tournament.core.cache import cached
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import cache_version

T = TypeVar("T")


def results_version(tournament: Tournament) -> str:
    """Return a text that changes whenever the tournament's visible results do. One query."""
    until = f"-{tournament.cutoff.timestamp()}" if tournament.cutoff else ""
    return f"{tournament.state}.{cache_version(tournament)}{until}"


def cached_while_live(
    tournament: Tournament, name: str, compute: Callable[[], T], version: str | None = None
) -> T:
    """Return the result of `compute`, which must be the same for all who see the same results.

    Frozen and complete results are cached separately. Pass `version` if `results_version` has
    already been called.
    """
    if not tournament.is_live:  # GIFs and ratings may still be added, without a new version
        return compute()
    suffix = "-frozen" if tournament.cutoff else ""
    return cached(
        f"{name}-{tournament.pk}{suffix}", version or results_version(tournament), compute
    )
