"""The late window, in which every team may submit after the deadline, with the late penalty.

A team that has an entry keeps it, unless it chooses a submission for the window. A team without one
enters by uploading. Either is stored as a `LateChoice`.

The window is extra time that a team gets by using it: `pipeline/submissions/window_use.py` stores
an `Extension` only for such a team. Code that asks whether any team can still submit must therefore
check `open_windows` as well as the extensions.
"""

from __future__ import annotations

from datetime import datetime, tzinfo
from typing import NamedTuple

from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.domain.agents.models import Membership, Team
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import (
    Deadline,
    Grant,
    Window,
    end_of,
    hours_after,
    team_deadline,
)
from tournament.domain.tournaments.entrants import (
    AgentVersion,
    Entrant,
    NotPlayingReason,
    candidates,
    entrant_after_extension,
    entrant_with,
)
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.models import Extension, LateChoice, Participant, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

EARLY_START = (
    "If you start now, code that is submitted by the deadline enters when the late window ends,"
    " without a penalty."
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


def own_deadline(tournament: Tournament, own: Extension | None) -> datetime:
    """Return the last deadline for code that enters without the window, which must exist."""
    return max(filter(None, (tournament.submissions_close_at, own.own_until if own else None)))


def is_in_window(tournament: Tournament, own: Extension | None, moment: datetime) -> bool:
    """Return True between the team's own deadline and the window's end."""
    end = tournament.late_until
    return end is not None and end_of(own_deadline(tournament, own)) < moment <= end_of(end)


def choice_of(tournament: Tournament, team: int, own: Extension | None) -> LateChoice | None:
    """A choice has no effect while extra time or a moved deadline puts it outside the window."""
    choice = tournament.late_choices.filter(team=team).select_related("agent").first()
    return choice if choice and is_in_window(tournament, own, choice.chosen_at) else None


def kept_entrant(tournament: Tournament, team: int, own: Extension | None) -> Entrant:
    """Return the team with the submission that it has without the window."""
    due = own_deadline(tournament, own)
    punctual = entrant_after_extension(tournament, team, due)
    if deadlines.is_open(due) or not tournament.started_at:
        return punctual
    entry = tournament.entries.filter(team=team).select_related("agent").first()
    had_time = own is not None and (own.is_personal or tournament.started_at < due)
    if had_time and punctual.expected:
        # That submission has yet to enter, unless staff have already restored an earlier one.
        earlier = entry.replaced.values_list("agent", flat=True) if entry else ()
        if not entry or punctual.expected.pk not in (entry.agent_id, *earlier):
            return punctual
    if entry and punctual.agent:
        return Entrant(punctual.team, AgentVersion.of(entry.agent), has_entered=True)
    return Entrant(punctual.team, None, reason=NotPlayingReason.NOTHING)


def entrant_of(tournament: Tournament, team: int, own: Extension | None) -> Entrant:
    """Return the team with the submission that it will have when the window has ended."""
    choice = choice_of(tournament, team, own)
    if choice and choice.agent is None and tournament.late_until:
        return entrant_after_extension(tournament, team, tournament.late_until)
    kept = kept_entrant(tournament, team, own)
    return entrant_with(tournament, choice.agent, kept) if choice and choice.agent else kept


class Offer(NamedTuple):
    """A late window that a team can use now. See `kept_entrant` and `entrant_of`."""

    tournament: Tournament
    deadline: Deadline
    kept: Entrant
    playing: Entrant
    choice: LateChoice | None

    @property
    def takes_uploads(self) -> bool:
        """True if the team's next upload enters without being chosen."""
        return self.choice.agent is None if self.choice else self.kept.expected is None


def offer_to(team: int, tournament: Tournament, moment: datetime) -> Offer | None:
    own = tournament.extensions.filter(team=team).first()
    if tournament.state == TournamentState.CANCELLED or not is_in_window(tournament, own, moment):
        return None
    deadline = deadlines.deadline_of(own) if own and own.window_until else None
    if not (deadline := deadline or offered(tournament, team, own)):
        return None
    entrants = kept_entrant(tournament, team, own), entrant_of(tournament, team, own)
    return Offer(tournament, deadline, *entrants, choice_of(tournament, team, own))


def open_offers(team: Team) -> list[Offer]:
    now = timezone.now()
    windows = open_windows().filter(course=team.course_id, submissions_close_at__lt=now)
    ordered = windows.filter(course__archived_at=None).select_related("course").order_by("pk")
    return list(filter(None, (offer_to(team.pk, one, now) for one in ordered)))


def window_note(tournament: Tournament) -> str:
    """Return the sentences that follow a deadline with a late window, with a leading space."""
    if tournament.late_until is None:
        return ""
    ends = deadlines.format_moment(tournament.late_until, tournament.course.zone)
    return f" You can submit late until {ends}. {rate_sentence(tournament)}"
