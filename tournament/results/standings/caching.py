"""Caching of values that are derived from the visible results of a live tournament."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from tournament.core.cache import cached
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import cache_version

T = TypeVar("T")


def cached_while_live(tournament: Tournament, name: str, compute: Callable[[], T]) -> T:
    """Return the result of `compute`, cached until the live tournament changes.

    `compute` must depend only on visible results. Frozen and full results are cached separately.
    """
    if not tournament.is_live:  # GIFs and ratings may still be added, without a new version
        return compute()
    version = f"{tournament.state}.{cache_version(tournament)}"
    if tournament.cutoff:
        name, version = f"{name}-frozen", f"{version}-{tournament.cutoff.timestamp()}"
    return cached(f"{name}-{tournament.pk}", version, compute)
