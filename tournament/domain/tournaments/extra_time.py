"""Queries for the extra time that teams get from extensions and accommodations."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime, tzinfo

from django.db.models import IntegerField, OuterRef, Subquery
from django.db.models.functions import Coalesce

from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.deadline_rule import end_of, hours_after
from tournament.domain.tournaments.deadlines import cutoff
from tournament.domain.tournaments.models import Accommodation, Extension, LateChoice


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


def accommodated_hours(deadline: datetime, accommodations: Iterable[Accommodation]) -> int:
    """Return the hours of the longest accommodation that was entered before `deadline`, or 0."""
    return max((one.hours for one in accommodations if one.created_at <= deadline), default=0)


def accommodated(
    deadline: datetime, accommodations: Iterable[Accommodation], zone: tzinfo
) -> datetime | None:
    hours = accommodated_hours(deadline, accommodations)
    return hours_after(deadline, hours, zone) if hours else None


def is_in_force(choice: LateChoice, own: Extension, active_version: int) -> bool:
    """Return True if the team's `choice` for its extra time plays, not its active submission.

    The choice must be made after the common deadline, and its code uploaded by the end of the extra
    time. It stops applying once `active_version` is above `choice.last_declined`, if that is set.
    """
    opens, until, agent = cutoff(own.tournament), own.own_until, choice.agent
    if not (opens and until and agent):
        return False
    is_overtaken = choice.last_declined is not None and active_version > choice.last_declined
    return opens < choice.chosen_at and agent.uploaded_at <= end_of(until) and not is_overtaken
