"""Summaries of failed and delayed background work, for the site's operators and staff."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.db.models import Count, Max, Q, QuerySet, Value

from tournament.core.background import work_queue
from tournament.core.background.mail import Mail
from tournament.core.background.work import WorkState
from tournament.core.database.prepared import fetch_prepared


@dataclass(frozen=True)
class Backlog:
    """Numbers of failed, queued and running tasks for one kind of background work.

    `reason` is the transient error that is delaying the queued tasks, or "" if there is none.
    """

    kind: str
    label: str
    failed: int
    waiting: int
    reason: str
    running: int = 0

    @property
    def is_email(self) -> bool:
        """True if this backlog consists of emails.

        Failed emails are left out of the general failure reports. They are reported separately,
        with the mail server's replies.
        """
        return any(
            kind.name == self.kind and issubclass(kind.model, Mail) for kind in work_queue.kinds()
        )


def unfinished() -> list[Backlog]:
    rows = fetch_prepared(_all_counts, *work_queue.kinds())
    return [Backlog(*row[:-1]) for row in sorted(rows) if row[-1]]


def _all_counts(*kinds: work_queue.Kind) -> QuerySet[Any, Any]:
    first, *others = map(_counts, kinds)
    return first.union(*others).order_by()


def _counts(kind: work_queue.Kind) -> QuerySet[Any, Any]:
    waiting = Q(state=WorkState.QUEUED)
    states = (WorkState.QUEUED, WorkState.RUNNING, WorkState.FAILED)
    undone = kind.model._default_manager.filter(state__in=states)
    rows = undone.order_by().values(kind=Value(kind.name), words=Value(kind.label))
    return rows.annotate(
        failed=Count("pk", filter=Q(state=WorkState.FAILED)),
        waiting=Count("pk", filter=waiting),
        reason=Max("error", filter=waiting & Q(rests_until__isnull=False), default=""),
        running=Count("pk", filter=Q(state=WorkState.RUNNING)),
        total=Count("pk"),
    ).values_list("kind", "words", "failed", "waiting", "reason", "running", "total")
