"""Background work that does not get on, for those who look after the site."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.db.models import Count, Max, Q, QuerySet, Value

from tournament.background import work
from tournament.background.work import WorkState


@dataclass(frozen=True)
class Backlog:
    """One kind of work: how many pieces failed, and why the others wait, if they do."""

    kind: str
    words: str
    failed: int
    waiting: int
    reason: str


def backlogs() -> list[Backlog]:
    """The kinds of work that somebody should know about. One query."""
    first, *others = map(_counts, work.kinds())
    found = [Backlog(*row) for row in sorted(first.union(*others))]
    return [backlog for backlog in found if backlog.failed or backlog.reason]


def _counts(kind: work.Kind) -> QuerySet[Any, Any]:
    waiting = Q(state=WorkState.QUEUED)
    undone = kind.model._default_manager.filter(state__in=(WorkState.QUEUED, WorkState.FAILED))
    rows = undone.order_by().values(kind=Value(kind.name), words=Value(kind.words))
    return rows.annotate(
        failed=Count("pk", filter=Q(state=WorkState.FAILED)),
        waiting=Count("pk", filter=waiting),
        reason=Max("error", filter=waiting & Q(rests_until__isnull=False), default=""),
    ).values_list("kind", "words", "failed", "waiting", "reason")
