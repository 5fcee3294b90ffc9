"""Queries for a team's active submission, which is the version that plays in tournaments.

By default, the newest version is active. A team can choose another version, which stays active
until the team uploads or chooses again.

Callers pass a queryset of the eligible versions. They can also pass a deadline, so that choices
made after it are ignored.
"""

from __future__ import annotations

from datetime import datetime
from typing import TYPE_CHECKING, Any, TypedDict

from django.db.models import BigIntegerField, Case, F, OuterRef, QuerySet, Subquery, When

from .models import Agent, Choice, Team

if TYPE_CHECKING:
    from django_stubs_ext import WithAnnotations

    class _Turn(TypedDict):
        chosen: Any
        chosen_at: Any
        turn: Any

    AgentWithPriority = WithAnnotations[Agent, _Turn]

# Priority bonuses that are added to a version number. Version numbers are always smaller.
_CHOSEN, _UPLOADED_SINCE = 10**10, 2 * 10**10


def by_priority(
    agents: QuerySet[Agent], until: datetime | None = None
) -> QuerySet[AgentWithPriority]:
    """Order submissions so that each team's first row is the version that plays in tournaments.

    Versions uploaded since the team last chose a version come first, then the chosen version, then
    the rest. Within each group, newer versions come first. Choices made after `until` are ignored.

    Each row is annotated with `turn`, the sort key, and `chosen`, the primary key of the chosen
    version.
    """
    choices = Choice.objects.filter(team=OuterRef("team")).order_by("-pk")
    if until is not None:
        choices = choices.filter(chosen_at__lte=until)
    bonus = Case(
        When(uploaded_at__gt=F("chosen_at"), then=_UPLOADED_SINCE),
        When(pk=F("chosen"), then=_CHOSEN),
        default=0,
        output_field=BigIntegerField(),
    )
    with_choice = agents.annotate(
        chosen=Subquery(choices.values("agent")[:1]),
        chosen_at=Subquery(choices.values("chosen_at")[:1]),
    )
    return with_choice.annotate(turn=F("version") + bonus).order_by("-turn")


def active_versions(
    teams: QuerySet[Team], agents: QuerySet[Agent], until: datetime | None = None
) -> QuerySet[AgentWithPriority]:
    """Return the submission that plays for each team, chosen from `agents`.

    Each row has the annotations that `by_priority` adds.
    """
    first = by_priority(agents.filter(team=OuterRef("pk")), until).values("pk")[:1]
    found = teams.order_by().annotate(first=Subquery(first)).values("first")
    return by_priority(Agent.objects.filter(pk__in=found).select_related("team"), until)
