"""The deadlines of a course as a calendar. It holds no results.

Each night is an event of its own in UTC: calendars do not agree on what a rule means when the clock
changes.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, date, datetime, timedelta
from typing import NamedTuple
from urllib.parse import urlsplit

from django.conf import settings
from django.core import signing
from django.db.models import Count, Q
from django.utils import timezone

from tournament.courses.models import Course
from tournament.tournaments.models import Extension, Tournament
from tournament.tournaments.states import TournamentState

_SALT = "tournament.series.feed"
PAST = timedelta(days=14)
_CHANGES = ("edit", "cancel", "extend")


class Deadline(NamedTuple):
    uid: str
    name: str
    at: datetime
    sequence: int
    is_cancelled: bool = False


def address_of(course: Course, team: int | None) -> str:
    """That of a team has its own deadlines too; calendars cannot sign in."""
    own = f"?team={signing.Signer(salt=_SALT).sign(str(team))}" if team else ""
    return f"{course.link}calendar.ics{own}"


def team_in(token: str) -> int | None:
    try:
        return int(signing.Signer(salt=_SALT).unsign(token))
    except signing.BadSignature:
        return None


def calendar_of(course: Course, team: int | None) -> bytes:
    from icalendar import Calendar, Event  # large, and most processes write none

    calendar, host, now = Calendar(), urlsplit(settings.SITE_URL).hostname, timezone.now()
    calendar.add("prodid", "-//Pacman Tournament//Deadlines//EN")
    calendar.add("version", "2.0")
    calendar.add("x-wr-calname", course.name)
    calendar.add("x-published-ttl", "PT1H")
    for deadline in sorted(_deadlines(course, team), key=lambda one: one.at):
        event = Event()
        event.add("uid", f"{deadline.uid}@{host}")
        event.add("summary", f"Submissions close: {deadline.name}")
        event.add("dtstart", deadline.at.astimezone(UTC))
        event.add("dtstamp", now)
        event.add("sequence", deadline.sequence)
        event.add("status", "CANCELLED" if deadline.is_cancelled else "CONFIRMED")
        event.add("url", f"{course.link}my-team/")
        calendar.add_component(event)
    return bytes(calendar.to_ical())


def _deadlines(course: Course, team: int | None) -> Iterator[Deadline]:
    series = course.series.in_bulk()
    later = dict(Extension.objects.filter(team=team or 0).values_list("tournament", "until"))
    chosen = {*later, *Tournament.objects.filter(teams=team or 0).values_list("pk", flat=True)}
    changes = Count("events", filter=Q(events__action__in=_CHANGES))
    made = set()
    recent = Q(submissions_close_at__gt=timezone.now() - PAST) | Q(pk__in=later)
    for one in course.tournaments.filter(recent).annotate(changes=changes):
        uid = _uid(one.series_id, one.night) if one.night else f"tournament-{one.pk}"
        made.add(uid)
        at = later.get(one.pk, one.submissions_close_at)
        if at and (one.all_ready or one.pk in chosen):
            sequence = one.changes + (series[one.series_id].revision if one.series_id else 0)
            yield Deadline(uid, one.name, at, sequence, one.state == TournamentState.CANCELLED)
    for rule in series.values():
        for day in rule.days_from(rule.next_at) if not rule.teams or team in rule.teams else ():
            if (uid := _uid(rule.pk, day)) not in made:
                yield Deadline(uid, rule.name_of(day), rule.moment(day), rule.revision)


def _uid(series: int | None, day: date) -> str:
    return f"series-{series}-{day}"
