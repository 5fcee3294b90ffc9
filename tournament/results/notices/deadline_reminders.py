"""Reminders of submission deadlines, sent to the users who subscribed to them."""

from __future__ import annotations

from datetime import timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.deadlines import (
    active_extensions,
    deadline_of,
    format_moment,
    penalty_note,
)
from tournament.domain.tournaments.entrants import Entrant, entrants_of
from tournament.domain.tournaments.late_window import can_use_extra_time, entrant_of, window_note
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

from .mail import DEADLINE_PREFIX
from .models import Notice
from .services import Notification, notify_users

REMINDER_LEAD_TIME = timedelta(hours=12)


def due() -> QuerySet[Tournament]:
    """Return the draft tournaments whose deadline is near and whose reminder has not been sent.

    A tournament is returned again if its deadline was moved after the reminder.
    """
    now = timezone.now()
    return Tournament.objects.filter(
        Q(reminded_of=None) | ~Q(reminded_of=F("submissions_close_at")),
        state=TournamentState.DRAFT,
        submissions_close_at__range=(now, now + REMINDER_LEAD_TIME),
        course__archived_at=None,
    )


def remind(tournament: Tournament) -> None:
    """Remind teams of the tournament's submission deadline.

    Only subscribed members are reminded, and teams with a deadline extension are skipped.
    """
    course, closes = tournament.course, tournament.submissions_close_at
    if closes is None:
        return
    extended = active_extensions().filter(tournament=tournament).values("team")
    people = _subscribers().filter(course=course).exclude(team__in=extended)
    key = f"{DEADLINE_PREFIX}-{tournament.pk}-{closes.timestamp():.0f}"
    when = f"Submissions close on {format_moment(closes, course.zone)}."
    when += window_note(tournament)
    entrants = entrants_of(tournament) if people else []
    by_team = {entrant.team.pk: _reminder(tournament, key, when, entrant) for entrant in entrants}
    notifications = {one.user_id: by_team[one.team_id] for one in people if one.team_id in by_team}
    with transaction.atomic():
        Tournament.objects.filter(pk=tournament.pk).update(reminded_of=closes)
        notify_users(course.pk, notifications)


def due_extensions() -> QuerySet[Extension]:
    """Return the extensions whose end or late penalty is near, even in started tournaments."""
    now = timezone.now()
    near = (now, now + REMINDER_LEAD_TIME)
    free_times = ("tournament__submissions_close_at", "accommodated_until", "excused_until")
    penalty = Q(*((f"{name}__range", near) for name in free_times), _connector=Q.OR)
    soon = active_extensions().filter(
        Q(until__range=near) | Q(penalty, is_penalised=True),
        until__gt=now,
        window_until=None,  # the team has submitted since its own deadline
        tournament__course__archived_at=None,
    )
    return soon.exclude(tournament__state=TournamentState.CANCELLED).select_related(
        "tournament__course"
    )


def remind_of_extension(extension: Extension) -> None:
    """Remind a team's subscribed members that its deadline extension ends soon.

    Each member is reminded once, and again if the end of the extension is moved. If there is a late
    penalty, they are also reminded of the last deadline without it.
    """
    tournament, own, now = extension.tournament, deadline_of(extension), timezone.now()
    due_at = own.free_until if own.free_until and own.free_until >= now else own.extra_until
    if due_at > now + REMINDER_LEAD_TIME:
        return
    key = f"{DEADLINE_PREFIX}-extension-{tournament.pk}-{due_at.timestamp():.0f}"
    reminded = Notice.objects.filter(key=key).values("user")
    people = _subscribers().filter(team=extension.team_id).exclude(user__in=reminded)
    if not people or not can_use_extra_time(tournament, extension.team_id):
        return
    zone = tournament.course.zone
    when = f"Your extra time ends on {format_moment(own.extra_until, zone)}."
    when += penalty_note(tournament, own.free_until)
    if tournament.late_until and own.closes_before(tournament.late_until):
        when += window_note(tournament, with_price=not own.free_until)
    entrant = entrant_of(tournament, extension.team_id, extension)
    notification = _reminder(tournament, key, when, entrant)
    with transaction.atomic():
        notify_users(tournament.course_id, {one.user_id: notification for one in people})


def _subscribers() -> QuerySet[Membership]:
    return Membership.objects.filter(user__mails_deadlines=True, user__is_active=True)


def _reminder(tournament: Tournament, key: str, when: str, entrant: Entrant) -> Notification:
    sentence = f"{when} As things stand, {entrant.status_text}."
    return Notification(key, tournament.name, sentence, "my-team/", "My team")
