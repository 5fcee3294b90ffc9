"""Writing down who did what to volunteers, hosts and workunits; inside the transaction of it."""

from __future__ import annotations

from typing import Any

from tournament.domain.accounts.models import User

from .models import MAX_PROBLEM, ProjectEvent


def record(*, action: str, sentence: str, actor: User | None = None, **about: Any) -> ProjectEvent:
    """Adds one event `about` a user, host or workunit. `actor` None: the site did it by itself."""
    return ProjectEvent.objects.create(
        action=action, sentence=sentence[:MAX_PROBLEM], actor=actor, **about
    )
