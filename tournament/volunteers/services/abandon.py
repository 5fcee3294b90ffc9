"""Results that nobody waits for any longer."""

from __future__ import annotations

import time
from typing import Any

from django.db.models import Q

from tournament.core.database.locks import hold
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Host, Result
from tournament.volunteers.states import Outcome, ServerState


def hold_hosts(**which: Any) -> None:
    """Until the end of the transaction these hosts get nothing: what they are getting at this
    moment is found after this, and they hear only afterwards what has changed. Call it first."""
    hold(Host.objects.filter(**which))


def give_up_results(*conditions: Q, **which: Any) -> int:
    """Takes results in progress from their hosts, so that others get their workunits.

    Returns how many. No host is blamed for it; a report that still comes is read like every late
    one. Locks workunits before their results, as everybody does.
    """
    now = time.time()
    going_on = Result.objects.filter(server_state=ServerState.IN_PROGRESS, deadline__gt=now)
    mine = going_on.filter(*conditions, **which)
    numbers = dict(mine.order_by("pk").values_list("pk", "workunit"))
    DjangoStore().wake(set(numbers.values()), now=now)
    Result.objects.filter(pk__in=numbers, server_state=ServerState.IN_PROGRESS).update(
        server_state=ServerState.OVER,
        outcome=Outcome.CLIENT_DETACHED,
        deadline=now,
        received=now,
    )
    return len(numbers)
