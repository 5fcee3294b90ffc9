"""Queries for the disputes about a match and for disputes that await a ruling."""

from __future__ import annotations

from django.db.models import OuterRef, Q, QuerySet, Subquery
from django.urls import reverse

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Match
from tournament.domain.tournaments.selectors import TodoItem
from tournament.domain.tournaments.states import STARTED_STATES

from .models import Contest


def disputes_of(match: Match) -> QuerySet[Contest]:
    return Contest.objects.filter(job=match.job_id, evidence_digest=match.evidence_digest)


def open_disputes() -> QuerySet[Contest]:
    """Return the open disputes whose match still exists, annotated with its ID as `match`."""
    same = Match.objects.filter(job=OuterRef("job"), evidence_digest=OuterRef("evidence_digest"))
    found = Contest.objects.filter(is_open__in=[True], job__tournament__state__in=STARTED_STATES)
    return found.annotate(match=Subquery(same.values("pk")[:1])).filter(match__isnull=False)


def todo_items(course: Course, series: int | None = None) -> list[TodoItem]:
    """Return an instructor's to-do item for each open dispute in the course, or in one series."""
    among = Q(job__tournament__series=series) if series else Q()
    found = open_disputes().filter(among, team__course=course).select_related("team")
    return [
        TodoItem(
            f"{one.team} has disputed a match. {one.answer}",
            reverse("replays:match", args=[vars(one)["match"]]),
            link="View dispute",
        )
        for one in found
    ]
