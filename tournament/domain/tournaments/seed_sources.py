"""The source of a knockout's seeds: a tournament slug, "season:ID", or "" for the leaderboard."""

from __future__ import annotations

from datetime import datetime

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.graded_runs import Columns
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState

_SEASON = "season:"  # No slug has a colon.


def season_key(series: int) -> str:
    return f"{_SEASON}{series}"


def season_in(key: str) -> int | None:
    """Return the ID of the series that a `seeded_from` value names, or None."""
    return int(key.removeprefix(_SEASON)) if key.startswith(_SEASON) else None


def default_source(course: int, closes: datetime | None = None) -> str:
    """Return the only graded league, else the only graded tournament, else the only league.

    Among several, a guess could change marks, so the result is the leaderboard. A tournament that
    closes after the knockout's deadline `closes` is ignored.
    """
    scopes = Columns.load(course).scopes
    once = Tournament.objects.filter(pk__in=[one.tournament or 0 for one in scopes], series=None)
    once = once.exclude(system=System.KNOCKOUT).exclude(state=TournamentState.CANCELLED)
    once = once.exclude(submissions_close_at__gt=closes) if closes else once
    leagues = Course.objects.filter(pk=course, series__isnull=False).values_list("series")
    found = (
        {season_key(one.series) for one in scopes if one.series}
        or set(once.values_list("slug", flat=True))
        or {season_key(pk) for (pk,) in leagues}
    )
    return found.pop() if len(found) == 1 else ""
