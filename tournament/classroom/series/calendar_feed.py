"""The iCalendar feed of a course's submission deadlines. The feed contains no results.

Each tournament of a series is a separate event in UTC, because calendar programs disagree on how
recurrence rules handle daylight saving time.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime, timedelta
from typing import NamedTuple
from urllib.parse import urlsplit

from django.conf import settings
from django.core import signing
from django.db.models import Count, Q
from django.utils import timezone

from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import late_window
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.deadline_rule import minute_of
from tournament.domain.tournaments.deadlines import common_deadline, deadline_of
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

from .planned_deadlines import planned_deadlines

_SALT = "tournament.series.feed"
MAX_EVENT_AGE = timedelta(days=14)
CALENDAR_ACTIONS = (
    Action.EDIT,
    Action.CANCEL,
    Action.EXTEND,
    Action.PENALTY,
    Action.WAIT,
    Action.REVERT_TO_DRAFT,
    Action.START_FAILED,
    Action.START,
)
"""The audit actions that can change a calendar event. Each one increments the event's SEQUENCE."""


class _Event(NamedTuple):
    uid: str
    name: str
    at: datetime
    sequence: int
    is_cancelled: bool = False

    def with_penalty_after(self, free: datetime | None) -> Iterator[_Event]:
        """Yield this event, and one for the penalty-free deadline `free` unless that is None."""
        if free is None:
            yield self
        else:
            yield self._replace(at=free)
            yield self._replace(uid=f"{self.uid}-late", name=f"{self.name} (with late penalty)")


def feed_url(course: Course, user: int | None) -> str:
    """Return the URL of the course's calendar feed.

    With a user's primary key, the URL contains a signed key, because calendar programs cannot sign
    in. While the user is enrolled, the key opens a private course's feed and adds the deadlines of
    the user's team.
    """
    own = f"?key={signing.Signer(salt=f'{_SALT}.{course.pk}').sign(str(user))}" if user else ""
    return f"{course.link}calendar.ics{own}"


def subscriber(course: Course, key: str) -> User | None:
    """Return the user whose feed URL contains `key`, if their account is active."""
    user = _unsign(key, f"{_SALT}.{course.pk}")
    return User.objects.filter(pk=user, is_active=True).first() if user else None


def team_from_token(token: str) -> int | None:
    """Return the team's primary key from the `?team=` parameter of an older feed URL."""
    return _unsign(token, _SALT)


def _unsign(token: str, salt: str) -> int | None:
    try:
        return int(signing.Signer(salt=salt).unsign(token))
    except signing.BadSignature:
        return None


def render_calendar(course: Course, team: int | None) -> bytes:
    from icalendar import (  # imported lazily: it is large and rarely needed
        Calendar,
        Event,
        Timezone,
        TimezoneStandard,
    )

    calendar, host, now = Calendar(), urlsplit(settings.SITE_URL).hostname, timezone.now()
    calendar.add("prodid", "-//Pacman Tournament//Deadlines//EN")
    calendar.add("version", "2.0")
    calendar.add("x-wr-calname", course.name)
    calendar.add("x-published-ttl", "PT1H")
    for deadline in sorted(_deadlines(course, team), key=lambda one: one.at):
        event = Event()
        event.add("uid", f"{deadline.uid}@{host}")
        event.add("summary", f"Submission deadline: {deadline.name}")
        event.add("dtstart", minute_of(deadline.at))
        event.add("dtstamp", now)
        event.add("sequence", deadline.sequence)
        event.add("status", "CANCELLED" if deadline.is_cancelled else "CONFIRMED")
        event.add("url", f"{course.link}my-team/")
        calendar.add_component(event)
    if not calendar.subcomponents:  # RFC 5545 requires a component; a time zone is invisible
        zone, standard = Timezone(tzid="UTC"), TimezoneStandard()
        standard.add("dtstart", datetime.fromisoformat("1970-01-01T00:00"))
        standard.add("tzoffsetfrom", timedelta(0))
        standard.add("tzoffsetto", timedelta(0))
        zone.add_component(standard)
        calendar.add_component(zone)
    return bytes(calendar.to_ical())


def _deadlines(course: Course, team: int | None) -> Iterator[_Event]:
    series = course.series.in_bulk()
    rows = Extension.objects.filter(team=team or 0).select_related("tournament")
    extensions = {one.tournament_id: one for one in rows}
    chosen = {*extensions, *Tournament.objects.filter(teams=team or 0).values_list("pk", flat=True)}
    changes = Count("events", filter=Q(events__action__in=CALENDAR_ACTIONS))
    now = timezone.now()
    recent = Q(submissions_close_at__gt=now - MAX_EVENT_AGE) | Q(pk__in=extensions)
    recent |= Q(late_until__gt=now - MAX_EVENT_AGE)
    for one in course.tournaments.filter(recent).annotate(changes=changes):
        uid = _uid(one.series_id, one.night) if one.night else f"tournament-{one.pk}"
        row = extensions.get(one.pk)
        own = late_window.offered(one, team, row) or (deadline_of(row) if row else None)
        at = own.closes if own else common_deadline(one)
        if (
            at is None
            or at <= now - MAX_EVENT_AGE
            or (course.archived_at and at > course.archived_at)
        ):
            continue
        if one.all_ready or one.pk in chosen:
            sequence = one.changes + (series[one.series_id].revision if one.series_id else 0)
            event = _Event(uid, one.name, at, sequence, one.state == TournamentState.CANCELLED)
            yield from event.with_penalty_after(own.free_until if own else None)
    for run, _, own in planned_deadlines(course, team):
        event = _Event(_uid(run.series.pk, run.day), str(run), own.closes, run.series.revision)
        yield from event.with_penalty_after(own.free_until)


def _uid(series: int | None, day: date) -> str:
    return f"series-{series}-{day}"
