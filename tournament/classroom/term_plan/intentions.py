"""Recovering a tournament's planned settings, so that it can be copied to another course.

They come from the activity log, because releasing results clears `shown_until` and `public_at`, and
older software cleared `starts_itself` when it archived a course.
"""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from tournament.classroom.series.models import Series
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.deadline_rule import minute_of
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.states import TournamentState


class PlannedRelease(NamedTuple):
    shown_until: datetime | None = None
    public_at: datetime | None = None


def tournament_visibility(tournament: Tournament) -> PlannedRelease:
    """Return the visibility for a copy of `tournament`. Hide results if they were ever withheld.

    Hiding is the safe choice, because showing cannot be undone. A freeze also becomes hiding,
    because its time fits only the original day.
    """
    if tournament.shown_until:
        return PlannedRelease(HIDDEN, tournament.public_at)
    release = tournament.events.filter(action=Action.VISIBILITY_CHANGED).first()
    if release is None:
        return PlannedRelease()
    was_scheduled = release.actor_id is None
    return PlannedRelease(HIDDEN, minute_of(release.at) if was_scheduled else None)


def series_visibility(series: Series) -> PlannedRelease:
    """Return the visibility for a copy of `series`. Hide results if most runs hid them at first."""
    if series.shown_until:
        return PlannedRelease(series.shown_until, series.public_at)
    runs = series.nights.filter(state=TournamentState.FINISHED)
    released = runs.filter(events__action=Action.VISIBILITY_CHANGED).distinct()
    return PlannedRelease(HIDDEN) if 2 * released.count() > runs.count() else PlannedRelease()


def starts_itself(tournament: Tournament) -> bool:
    return tournament.starts_itself or (
        tournament.started_at is not None
        and tournament.events.filter(action=Action.WAIT, actor=None).exists()
    )
