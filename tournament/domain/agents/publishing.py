"""Publishing of submissions, so that anyone can play against them and verify their matches."""

from __future__ import annotations

from collections.abc import Collection

from django.utils import timezone

from tournament.domain.agents.models import Agent


def publish(*, agents: Collection[int], published: bool = True) -> None:
    rows = Agent.objects.filter(pk__in=agents)
    if published:
        rows.filter(published_at=None).update(published_at=timezone.now())
    rows.update(published=published)
