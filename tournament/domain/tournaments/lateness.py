"""How late submissions are, for the late penalty of a grading."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from django.db.models import OuterRef, Q, QuerySet, Subquery

from tournament.domain.agents.models import Agent
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import end_of
from tournament.domain.tournaments.models import Entry, Extension, Tournament

PENALISED = Q(window_until=None, is_penalised=True) | Q(window_until__isnull=False, is_waived=False)
"""Filter for the extensions whose `Deadline.has_penalty` is true."""


def has_priced_code() -> Q:
    """Return a filter for the tournaments in which a team may have relied on the late penalty."""
    # A team has a row for the late window only once it has used the window.
    is_used = Q(window_until__isnull=False) | Q(tournament__started_at__isnull=False)
    return Q(pk__in=Extension.objects.filter(PENALISED, is_used).values("tournament"))


def has_submitted_late(extension: Extension) -> bool:
    """Return True if the team has uploaded code in its extra time or late window."""
    closed, end = deadlines.cutoff(extension.tournament), end_of(extension.until)
    uploads = Agent.objects.filter(team=extension.team_id, uploaded_at__lte=end)
    return closed is not None and uploads.filter(uploaded_at__gt=closed).exists()


def days_late(tournaments: Iterable[Tournament]) -> dict[int, int]:
    """Return the days by which each entry's code was late, keyed by entry ID, if it was late."""
    entry = Entry.objects.filter(tournament=OuterRef("tournament"), team=OuterRef("team"))
    penalised = (
        Extension.objects.filter(PENALISED, tournament__in=list(tournaments))
        .select_related("tournament__course")
        .annotate(entry=Subquery(entry.values("pk")[:1]))
        .annotate(code=Subquery(entry.values("agent__sha256")[:1]))
        .annotate(first_upload=Subquery(_uploads(OuterRef("team"), OuterRef("code"))[:1]))
        .order_by()
    )
    found = {one.entry: _days_late_at(one, one.first_upload) for one in penalised if one.entry}
    return {entry: days for entry, days in found.items() if days}


def days_late_with(extension: Extension, agent: Agent) -> int:
    """Return the days by which a submission is late if it enters through this extension."""
    return _days_late_at(extension, first_upload(agent))


def first_upload(agent: Agent) -> datetime:
    return _uploads(agent.team_id, agent.sha256)[0][0]


def _days_late_at(extension: Extension, moment: datetime) -> int:
    return deadlines.deadline_of(extension).days_late(moment, extension.tournament.course.zone)


def _uploads(team: int | OuterRef, code: str | OuterRef) -> QuerySet[Agent, tuple[datetime]]:
    """Return the times at which a team uploaded this code. The first one decides its lateness."""
    found = Agent.objects.filter(team=team, sha256=code)
    return found.order_by("uploaded_at").values_list("uploaded_at")
