"""A tournament's activity log. Record each event in the transaction that performs the action."""

from __future__ import annotations

from tournament.domain.accounts.models import User
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import AuditEvent, Job, Tournament

MAX_MESSAGE_LENGTH = 500


def record(
    *,
    tournament: Tournament,
    action: Action,
    sentence: str,
    actor: User | None = None,
    job: Job | None = None,
) -> AuditEvent:
    """Add an event to the tournament's activity log. `actor` is None for an automatic action.

    Build a sentence that names a team, a person or a host with `core.sentences`.
    """
    return AuditEvent.objects.create(
        tournament=tournament,
        action=action,
        actor=actor,
        job=job,
        **AuditEvent.columns(sentence),
    )
