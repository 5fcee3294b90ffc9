"""Queries for the extra time that teams get from extensions and accommodations."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime, timedelta

from django.db.models import IntegerField, OuterRef, Subquery
from django.db.models.functions import Coalesce

from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.models import Accommodation


def accommodations_by_team(course: int) -> dict[int, list[Accommodation]]:
    """Return the accommodations of each team and of its current members, by team ID."""
    membership = Membership.objects.filter(course=course, user=OuterRef("person__user"))
    rows = Accommodation.objects.filter(course=course).annotate(
        applies_to=Coalesce(
            "team", Subquery(membership.values("team")[:1]), output_field=IntegerField()
        )
    )
    found = defaultdict(list)
    for one in rows:
        if one.applies_to:
            found[one.applies_to].append(one)
    return dict(found)


def accommodated(deadline: datetime, accommodations: Iterable[Accommodation]) -> datetime | None:
    """Return `deadline` plus the longest accommodation that was entered before it, if any."""
    hours = max((one.hours for one in accommodations if one.created_at <= deadline), default=0)
    return deadline + timedelta(hours=hours) if hours else None
