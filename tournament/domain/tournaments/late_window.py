"""The late window, in which every team may submit after the deadline, with the late penalty.

The window is extra time that a team gets by using it: `pipeline/submissions/window_use.py` stores
an `Extension` only for a team that has submitted in it. Code that asks whether any team can still
submit must therefore check `open_windows` as well as the extensions.
"""

from __future__ import annotations

from datetime import datetime, tzinfo

from django.db.models import Q, QuerySet

from tournament.domain.agents.models import Membership, Team
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import (
    Deadline,
    Grant,
    Window,
    hours_after,
    team_deadline,
)
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.models import Extension, Participant, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

EARLY_START = (
    "If you start now, newer code enters when the late window ends. The penalty still counts from"
    " the deadline."
)


def end_after(deadline: datetime | None, hours: int | None, zone: tzinfo) -> datetime | None:
    return hours_after(deadline, hours, zone) if deadline and hours else None


def open_filter() -> Q:
    """Return a filter for the tournaments whose late window has not ended."""
    return Q(late_until__gte=deadlines.earliest_open()) & ~Q(state=TournamentState.CANCELLED)


def open_windows() -> QuerySet[Tournament]:
    return Tournament.objects.filter(open_filter())


def eligible_teams(tournament: Tournament) -> QuerySet[Team]:
    """Return the teams that may use the window.

    A team that is not in the tournament needs a member who is not in it either. Otherwise students
    could enter a second time by forming a new team.
    """
    teams = candidates(tournament).filter(is_baseline=False)
    if not tournament.started_at:
        return teams
    entries = tournament.entries
    playing = Participant.objects.filter(entry__tournament=tournament).values("user")
    waiting = Membership.objects.filter(course=tournament.course_id).exclude(user__in=playing)
    may_enter = Q(pk__in=waiting.values("team")) | Q(plays_without_members=True)
    removed = entries.exclude(state=EntryState.ACTIVE).values("team")
    return teams.filter(may_enter | Q(pk__in=entries.values("team"))).exclude(pk__in=removed)


def offered(tournament: Tournament, team: int | None, own: Extension | None) -> Deadline | None:
    """Return the deadline that a team would have after submitting in the window.

    `own` is the team's stored extension. The result is None if the window gives the team no more
    time. Without a team, it has the terms for a team that is yet to be formed.
    """
    end = tournament.late_until
    if end is None or (own and not deadlines.deadline_of(own).closes_before(end)):
        return None
    if team and not eligible_teams(tournament).filter(pk=team).exists():
        return None
    if own:
        return deadlines.deadline_of(own, end)
    return team_deadline(deadlines.common_of(tournament), Grant(), None, Window(end))


def window_note(until: datetime | None, zone: tzinfo) -> str:
    """Return the sentence that follows a deadline with a late window, with a leading space."""
    if until is None:
        return ""
    return f" You can submit late until {deadlines.format_moment(until, zone)}, with a penalty."
