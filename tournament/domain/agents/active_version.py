"""Which version of a team plays: the newest, unless the team chose another one since its upload.

Whoever asks says which versions may play, and until when choices count.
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

    AgentInTurn = WithAnnotations[Agent, _Turn]

# Added to a version's number, which stays below.
_CHOSEN, _UPLOADED_SINCE = 10**10, 2 * 10**10


def by_turn(agents: QuerySet[Agent], until: datetime | None = None) -> QuerySet[AgentInTurn]:
    """The versions in the order in which their teams want them to play, the first one first.

    Each has its `turn`, a number that is larger the sooner it comes, and `chosen`, the key of the
    version that its team chose last.
    """
    choices = Choice.objects.filter(team=OuterRef("team")).order_by("-pk")
    if until is not None:
        choices = choices.filter(chosen_at__lte=until)
    ahead = Case(
        When(uploaded_at__gt=F("chosen_at"), then=_UPLOADED_SINCE),
        When(pk=F("chosen"), then=_CHOSEN),
        default=0,
        output_field=BigIntegerField(),
    )
    with_choice = agents.annotate(
        chosen=Subquery(choices.values("agent")[:1]),
        chosen_at=Subquery(choices.values("chosen_at")[:1]),
    )
    return with_choice.annotate(turn=F("version") + ahead).order_by("-turn")


def playing(
    teams: QuerySet[Team], agents: QuerySet[Agent], until: datetime | None = None
) -> QuerySet[AgentInTurn]:
    """Of each team the one of `agents` that plays, with its `turn`."""
    first = by_turn(agents.filter(team=OuterRef("pk")), until).values("pk")[:1]
    found = teams.order_by().annotate(first=Subquery(first)).values("first")
    return by_turn(Agent.objects.filter(pk__in=found).select_related("team"), until)
