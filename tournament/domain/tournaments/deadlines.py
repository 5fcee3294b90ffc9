"""Rules for submission deadlines and extensions, shared by all code that uses them.

A deadline is shown to the minute and includes that minute: 23:59:30 is on time for 23:59.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta, tzinfo

from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

MINUTE = timedelta(minutes=1)
GRACE = timedelta(minutes=1)
"""Delay between a deadline and the tournament's automatic start, so that most uploads
can finish.
"""
MAX_YEARS = 5
"""A date more than this many years away is treated as a typing error."""
_NEAR = timedelta(days=180)


def minute_of(moment: datetime) -> datetime:
    return moment.astimezone(UTC).replace(second=0, microsecond=0)


def end_of(deadline: datetime) -> datetime:
    """Return the last instant that is on time for `deadline`: 23:59:59.999999 for 23:59."""
    return minute_of(deadline) + MINUTE - timedelta.resolution


def earliest_open() -> datetime:
    """Return the start of the current minute. Any deadline at or after it is still open."""
    return minute_of(timezone.now())


def is_open(deadline: datetime) -> bool:
    return deadline >= earliest_open()


def hours_after(deadline: datetime, hours: int, zone: tzinfo) -> datetime:
    """Add whole days by the clock in `zone`, and then the remaining hours.

    Two days after 23:59 is therefore 23:59, even if the clocks change in between. A time of day
    that occurs twice, or not at all, has two readings. The later one counts.
    """
    days, rest = divmod(hours, 24)
    if days:
        local = deadline.astimezone(zone) + timedelta(days=days)
        deadline = max(local.replace(fold=fold).astimezone(UTC) for fold in (0, 1))
    return deadline.astimezone(UTC) + timedelta(hours=rest)


def common_deadline(tournament: Tournament) -> datetime | None:
    """Return the deadline for teams without an extension, or the tournament's start if earlier."""
    times = (tournament.submissions_close_at, tournament.start_asked_at, tournament.started_at)
    return min(filter(None, times), default=None)


def team_deadline(tournament: Tournament, extended_until: datetime | None) -> datetime | None:
    """Return one team's deadline. An extension never makes it earlier."""
    return max(filter(None, (common_deadline(tournament), extended_until)), default=None)


def penalty_free_deadline(extension: Extension) -> datetime | None:
    """Return the deadline after which the late penalty applies, or None if it never does."""
    if not extension.has_penalty:
        return None
    free = team_deadline(extension.tournament, extension.penalty_after)
    return free if free and free < extension.until else None


def cutoff(tournament: Tournament) -> datetime | None:
    """Return the last instant to submit without an extension, or None if there is no limit.

    Starting the tournament before its deadline closes submissions at once. Starting it during the
    deadline's minute does not shorten that minute.
    """
    deadline = common_deadline(tournament)
    if deadline is not None and deadline == tournament.submissions_close_at:
        return end_of(deadline)
    return deadline


def active_extensions() -> QuerySet[Extension]:
    """Return the deadline extensions that have not been processed yet and still apply.

    Before a tournament starts, an extension applies only if it ends after the tournament's own
    deadline. Moving that deadline past an extension does not delete the extension, so the extension
    applies again if the deadline is moved back.
    """
    is_later = (
        Q(tournament__started_at__isnull=False)
        | Q(tournament__submissions_close_at=None)
        | Q(until__gt=F("tournament__submissions_close_at"))
    )
    return Extension.objects.filter(is_later, outcome="")


def open_extensions() -> QuerySet[Extension]:
    """Return the extensions under which a team can still submit."""
    running = active_extensions().filter(until__gte=earliest_open())
    return running.exclude(tournament__state=TournamentState.CANCELLED)


def penalty_note(penalty_after: datetime | None, zone: tzinfo) -> str:
    """Return the sentence that follows the end of a team's extra time, with a leading space."""
    if penalty_after is None:
        return ""
    return f" The late penalty applies after {format_moment(penalty_after, zone)}."


def format_moment(moment: datetime, zone: tzinfo) -> str:
    """Format as "Friday 12 February, 02:00 CET", with the year if it is not obvious."""
    local, now = moment.astimezone(zone), timezone.now().astimezone(zone)
    year = "" if local.year == now.year and abs(local - now) < _NEAR else f" {local.year}"
    return f"{local:%A %-d %B}{year}, {local:%H:%M %Z}"
