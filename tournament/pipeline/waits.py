"""Recording what an automatic start or release waits for, and telling the instructors once."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta

from django.db import transaction

from tournament.core.digests import repr_digest
from tournament.core.obstacles import Obstacle
from tournament.core.times import age
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.results.notices.mail import STUCK_PREFIX
from tournament.results.notices.services import Notification, notify_staff

PATIENCE = timedelta(minutes=10)
"""The time for which the site's own pending work may delay a start before anybody is told."""


def wait_for(tournament: Tournament, obstacles: Sequence[Obstacle]) -> None:
    """Store the obstacles to the tournament's start or, once it has started, to its release.

    The master process calls this every few seconds, so pages need not ask the guards themselves.
    Nothing is stored if the tournament has changed since it was loaded.
    """
    is_overdue = age(tournament.start_asked_at or tournament.created_at) > PATIENCE
    wanted = [
        {**one._asdict(), "is_told": is_overdue or not one.is_pending} for one in obstacles
    ] or None
    if wanted == tournament.waits_for:
        return
    with transaction.atomic():
        row = Tournament.objects.select_for_update().filter(pk=tournament.pk).first()
        if row is None or (row.state, row.public_at) != (tournament.state, tournament.public_at):
            return
        told = {one["key"] for one in row.waits_for or () if one["is_told"]}
        row.waits_for = wanted
        row.save(update_fields=["waits_for"])
        for one in obstacles:
            if one.key not in told and (is_overdue or not one.is_pending):
                _tell(row, one)


def _tell(tournament: Tournament, obstacle: Obstacle) -> None:
    text = f"The {'release' if tournament.started_at else 'start'} is waiting. " + str(obstacle)
    record(tournament=tournament, action=Action.HELD_BACK, sentence=text)
    tell_staff(tournament, obstacle.key, text, needs_them=not obstacle.ends_by_itself)


def tell_staff(tournament: Tournament, key: str, text: str, *, needs_them: bool) -> None:
    """Notify the instructors once for each `key`. If it `needs_them`, they also get an email."""
    key = f"{STUCK_PREFIX if needs_them else 'wait'}-{tournament.pk}-{repr_digest(key)[:16]}"
    path = f"tournaments/{tournament.slug}/"
    notification = Notification(key, tournament.name, text, path, "Open tournament")
    notify_staff(tournament.course_id, notification)
