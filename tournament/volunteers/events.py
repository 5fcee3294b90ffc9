"""The activity log of actions on volunteers, hosts and workunits."""

from __future__ import annotations

from typing import Any

from tournament.domain.accounts.models import User

from .models import ProjectEvent


def record(*, action: str, sentence: str, actor: User | None = None, **about: Any) -> ProjectEvent:
    """Log an event. Call this in the transaction that makes the change.

    `about` names the affected `user`, `host` or `workunit`. `actor` is None for automatic actions.
    """
    return ProjectEvent.objects.create(
        action=action, actor=actor, **ProjectEvent.columns(sentence), **about
    )
