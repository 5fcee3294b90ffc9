"""Writing down who did what; called inside the transaction that does it."""

from __future__ import annotations

from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import AuditEvent, Job, Tournament

MAX_SENTENCE = 500
# A start that the site had to give up.
GIVEN_UP = "no_start"


def record(
    *,
    tournament: Tournament,
    action: str,
    sentence: str,
    actor: User | None = None,
    job: Job | None = None,
) -> AuditEvent:
    """Adds one event. `actor` None means that the site did it by itself."""
    return AuditEvent.objects.create(
        tournament=tournament,
        action=action,
        sentence=sentence[:MAX_SENTENCE],
        actor=actor,
        job=job,
    )
