"""Versions whose sources everybody may have: to play against, and to prove their matches."""

from __future__ import annotations

from collections.abc import Collection

from tournament.domain.agents.models import Agent


def publish(*, agents: Collection[int], published: bool = True) -> None:
    """Publishes the versions of these keys, or takes that back."""
    Agent.objects.filter(pk__in=agents).update(published=published)
