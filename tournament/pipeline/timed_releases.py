"""Releases that nobody is watching. They wait for `release_guard` instead of asking a person."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from tournament.core.obstacles import Confirmed, Unconfirmed
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import controls, waits
from tournament.pipeline.release_guard import release_obstacles


def due() -> QuerySet[Tournament]:
    return Tournament.objects.filter(public_at__lte=timezone.now())


def release_if_due(tournament: Tournament) -> None:
    """Release the results if their time has passed, or else record what the release waits for."""
    if obstacles := release_obstacles([tournament]):
        if tournament.started_at:  # Until then, `waits_for` is about the start.
            waits.wait_for(tournament, obstacles)
        return
    with transaction.atomic():
        for row in due().select_for_update().filter(pk=tournament.pk):
            release_when_possible(row, None)


def release_when_possible(
    run: Tournament,
    actor: controls.Actor,
    *,
    confirmed: Confirmed = False,
    due_since: datetime | None = None,
) -> str:
    """Release the results of a locked tournament, or let the clock do so as soon as it may.

    Return the reason for a delay, or "".
    """
    try:
        controls.set_visibility(tournament=run, actor=actor, confirmed=confirmed)
    except Unconfirmed as refusal:
        now = timezone.now()
        public_at = min(run.public_at or now, due_since or now)
        Tournament.objects.filter(pk=run.pk).update(public_at=public_at)
        causes = " ".join(one.cause for one in refusal.obstacles)
        return f"{causes} Its results are released afterwards, unless you select Release."
    return ""
