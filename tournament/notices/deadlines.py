"""Reminders of deadlines, for those who asked for them."""

from __future__ import annotations

from datetime import timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.agents.models import Membership
from tournament.tournaments.models import Tournament
from tournament.tournaments.planning.field import places_of
from tournament.tournaments.states import TournamentState

from .mail import DEADLINE
from .services import News, tell

AHEAD = timedelta(hours=12)


def due() -> QuerySet[Tournament]:
    """Drafts that close soon; again if their deadline was moved."""
    now = timezone.now()
    return Tournament.objects.filter(
        Q(reminded_of=None) | ~Q(reminded_of=F("submissions_close_at")),
        state=TournamentState.DRAFT,
        submissions_close_at__range=(now, now + AHEAD),
        course__archived_at=None,
    )


def remind(tournament: Tournament) -> None:
    course, closes = tournament.course, tournament.submissions_close_at
    if closes is None:
        return
    people = Membership.objects.filter(course=course, user__mails_deadlines=True)
    later = dict(tournament.extensions.values_list("team", "until"))
    by_team = {}
    for place in places_of(tournament) if people else []:
        at = later.get(place.team.pk, closes)
        sentence = f"Submissions close on {course.clock(at)}. As it stands, {place.words}."
        key = f"{DEADLINE}-{tournament.pk}-{at.timestamp():.0f}"
        by_team[place.team.pk] = News(key, tournament.name, sentence, "my-team/", "My team")
    news = {one.user_id: by_team[one.team_id] for one in people if one.team_id in by_team}
    with transaction.atomic():
        Tournament.objects.filter(pk=tournament.pk).update(reminded_of=closes)
        tell(course.pk, news)
