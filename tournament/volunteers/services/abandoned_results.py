"""Abandoning results that hosts are still computing, so that other hosts get the work."""

from __future__ import annotations

import time
from typing import Any

from django.db.models import Q

from tournament.core.database.locks import lock_rows
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Host, Result
from tournament.volunteers.states import Outcome, ServerState


def lock_hosts(**filters: Any) -> None:
    """Lock the matching hosts, so that they receive no work until the transaction ends.

    Call this first in the transaction. It waits for any assignment in progress, so later queries
    see that work. The hosts' new requests wait for the commit.
    """
    lock_rows(Host.objects.filter(**filters))


def abandon_results(*conditions: Q, **filters: Any) -> int:
    """Abandon the matching BOINC results that hosts are still computing, and return their number.

    The results' workunits go to other hosts, and no host is penalised. If a host reports an
    abandoned result anyway, the report is treated as having missed its deadline.

    To avoid deadlocks, workunits are locked before their results, as everywhere else.
    """
    now = time.time()
    in_progress = Result.objects.filter(server_state=ServerState.IN_PROGRESS, deadline__gt=now)
    matching = in_progress.filter(*conditions, **filters)
    workunit_ids = dict(matching.order_by("pk").values_list("pk", "workunit"))
    DjangoStore().wake(set(workunit_ids.values()), now=now)
    Result.objects.filter(pk__in=workunit_ids, server_state=ServerState.IN_PROGRESS).update(
        server_state=ServerState.OVER,
        outcome=Outcome.CLIENT_DETACHED,
        deadline=now,
        received=now,
    )
    return len(workunit_ids)
