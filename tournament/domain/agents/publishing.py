"""Publishing of submissions, so that anyone can play against them and verify their matches."""

from __future__ import annotations

from collections.abc import Collection

from tournament.domain.agents.models import Agent


def publish(*, agents: Collection[int], published: bool = True) -> None:
    Agent.objects.filter(pk__in=agents).update(published=published)
