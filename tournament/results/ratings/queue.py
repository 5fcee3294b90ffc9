"""Queuing of rating updates. Call these functions in the transaction that makes ratings stale."""

from __future__ import annotations

from django.db import transaction

from tournament.core.background import work_queue
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.visibility import SETTLED

from .models import Refresh, TeamRating, TournamentRating

KIND = "ratings"


def enqueue_for_tournament(tournament: Tournament) -> None:
    """Queue a rating update after a tournament's results, or their visibility, have changed."""
    _enqueue(course_id=tournament.course_id, tournament=tournament)


def enqueue_for_version(agent: Agent) -> None:
    """Queue a rating update because `agent` may have become its team's active submission."""
    if Entry.objects.filter(team=agent.team_id).exists():
        _enqueue(course_id=agent.team.course_id)


def enqueue_for_trends(course: int) -> None:
    """Queue a rating update that fills the next gap in the history of the teams' ranks."""
    _enqueue(course_id=course)


def enqueue_missing() -> None:
    """Queue a rating update for each course with a finished, public tournament that lacks a rating.

    Courses whose ratings were stored without earlier ranks are updated too. No worker is woken. The
    next worker to start finds the queued rows.
    """
    known = TournamentRating.objects.values("tournament")
    missing = Tournament.objects.filter(SETTLED).exclude(pk__in=known).order_by()
    outdated = TeamRating.objects.filter(earlier_ranks__isnull=True)
    courses = {
        *missing.values_list("course", flat=True),
        *outdated.values_list("course", flat=True),
    }
    for course in courses:
        Refresh.objects.create(course_id=course)


def _enqueue(**fields: object) -> None:
    # Add a row even if another is waiting, because that row may start before this transaction
    # commits.
    row = Refresh.objects.create(**fields)
    transaction.on_commit(lambda: work_queue.wake(KIND, row.pk))
