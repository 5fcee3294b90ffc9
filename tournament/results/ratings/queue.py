"""Asking for new ratings; call it in the transaction that puts them out of date."""

from __future__ import annotations

from django.db import transaction

from tournament.core.background import work
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.visibility import SETTLED

from .models import Refresh, TournamentRating

KIND = "ratings"


def after_results(tournament: Tournament) -> None:
    """What it comes to has changed, or whether that is public."""
    _ask(course_id=tournament.course_id, tournament=tournament)


def after_lineup(agent: Agent) -> None:
    """This version may be the one that plays for its team now."""
    if Entry.objects.filter(team=agent.team_id).exists():
        _ask(course_id=agent.team.course_id)


def for_missing() -> None:
    """For tournaments of a site that had no ratings; the next worker finds the rows."""
    known = TournamentRating.objects.values("tournament")
    missing = Tournament.objects.filter(SETTLED).exclude(pk__in=known).order_by()
    for course in set(missing.values_list("course", flat=True)):
        Refresh.objects.create(course_id=course)


def _ask(**fields: object) -> None:
    # Also if one waits already: that one may be begun before this transaction ends.
    row = Refresh.objects.create(**fields)
    transaction.on_commit(lambda: work.wake(KIND, row.pk))
