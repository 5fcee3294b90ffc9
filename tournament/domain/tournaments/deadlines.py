"""The deadlines of stored tournaments and extensions. `deadline_rule.py` has the rule."""

from __future__ import annotations

from datetime import datetime, timedelta, tzinfo

from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.domain.tournaments.deadline_rule import (
    CommonDeadline,
    Deadline,
    Window,
    minute_of,
    team_deadline,
)
from tournament.domain.tournaments.late_rate import NO_PENALTY, rate_sentence
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

GRACE = timedelta(minutes=1)
"""Delay between a deadline and the tournament's automatic start, so that most uploads
can finish.
"""
MAX_YEARS = 5
"""A date more than this many years away is treated as a typing error."""
_NEAR = timedelta(days=180)


def earliest_open() -> datetime:
    """Return the start of the current minute. Any deadline at or after it is still open."""
    return minute_of(timezone.now())


def is_open(deadline: datetime) -> bool:
    return deadline >= earliest_open()


def common_of(tournament: Tournament) -> CommonDeadline:
    return CommonDeadline(
        tournament.submissions_close_at, tournament.start_asked_at, tournament.started_at
    )


def common_deadline(tournament: Tournament) -> datetime | None:
    """Return the deadline for teams without an extension, or the tournament's start if earlier."""
    return common_of(tournament).closes()


def cutoff(tournament: Tournament) -> datetime | None:
    """Return the last instant to submit without an extension, or None if there is no limit."""
    return common_of(tournament).cutoff()


def deadline_of(extension: Extension, window_end: datetime | None = None) -> Deadline:
    """Return the deadline and penalty terms of the team that has `extension`.

    With `window_end`, answer as if the team used a late window that ends at that time.
    """
    end = window_end or extension.window_until
    window = Window(end, extension.is_waived) if end else None
    common = common_of(extension.tournament)
    return team_deadline(common, extension.grant, extension.accommodated_until, window)


def active_extensions() -> QuerySet[Extension]:
    """Return the deadline extensions that have not been processed yet and still apply.

    Before the start, an extension applies only if it ends after the tournament's deadline. It is
    kept if the deadline moves past it, so it applies again if the deadline moves back.
    """
    is_later = (
        Q(tournament__started_at__isnull=False)
        | Q(tournament__submissions_close_at=None)
        | Q(until__gt=F("tournament__submissions_close_at"))
    )
    return Extension.objects.filter(is_later, outcome="")


def open_extensions() -> QuerySet[Extension]:
    running = active_extensions().filter(until__gte=earliest_open())
    return running.exclude(tournament__state=TournamentState.CANCELLED)


def penalty_note(run: Tournament, penalty_after: datetime | None) -> str:
    """Return " Code is late after DATE." and the penalty rate, or "" if there is no such date."""
    if penalty_after is None:
        return ""
    late, price = format_moment(penalty_after, run.course.zone), rate_sentence(run)
    return f" Code is late after {late}." + ("" if price == NO_PENALTY else f" {price}")


def format_moment(moment: datetime, zone: tzinfo) -> str:
    """Format as "Friday 12 February, 02:00 CET", with the year if it is not obvious."""
    local, now = moment.astimezone(zone), timezone.now().astimezone(zone)
    year = "" if local.year == now.year and abs(local - now) < _NEAR else f" {local.year}"
    return f"{local:%A %-d %B}{year}, {local:%H:%M %Z}"
