"""A tournament's activity log. Record each event in the transaction that performs the action."""

from __future__ import annotations

from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import AuditEvent, Job, Tournament

MAX_MESSAGE_LENGTH = 500
# The action that is logged when the site could not start a tournament.
START_FAILED = "no_start"
# The action that is logged when staff correct who took part for a team.
PARTICIPANTS = "participants"
# The action that is logged when results are published, frozen or hidden.
VISIBILITY_CHANGED = "show"
# The action that is logged when a run's replays, logs and GIFs have expired and are removed.
PRUNED = "prune"


def record(
    *,
    tournament: Tournament,
    action: str,
    sentence: str,
    actor: User | None = None,
    job: Job | None = None,
) -> AuditEvent:
    """Add an event to the tournament's activity log. `actor` is None for an automatic action."""
    return AuditEvent.objects.create(
        tournament=tournament,
        action=action,
        sentence=sentence[:MAX_MESSAGE_LENGTH],
        actor=actor,
        job=job,
    )
