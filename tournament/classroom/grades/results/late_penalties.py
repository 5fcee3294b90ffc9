"""The late penalties of a submission, for the pages and commands that show it to its team."""

from __future__ import annotations

from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q

from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.text import plain
from tournament.core.plurals import counted
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import minute_of
from tournament.domain.tournaments.lateness import PENALISED, days_late_with
from tournament.domain.tournaments.models import Entry, Extension, Tournament
from tournament.domain.tournaments.states import TournamentState


class LatePenalty(NamedTuple):
    tournament: Tournament
    days: int
    message: str


def penalties_of(agent: Agent) -> list[LatePenalty]:
    """Return the penalties of a submission that has entered late, or can still do so."""
    if agent.state == AgentState.REJECTED:
        return []
    entered = Entry.objects.filter(
        tournament=OuterRef("tournament"), team=agent.team_id, agent__sha256=agent.sha256
    )
    may_enter = Q(outcome="", until__gte=minute_of(agent.uploaded_at))
    extensions = (
        Extension.objects.filter(PENALISED, may_enter | Exists(entered), team=agent.team_id)
        .exclude(tournament__state=TournamentState.CANCELLED)
        .select_related("tournament__course")
    )
    found = [(one, days_late_with(one, agent)) for one in extensions]
    return [LatePenalty(one.tournament, days, _message(one, days)) for one, days in found if days]


def _message(extension: Extension, days: int) -> str:
    tournament = extension.tournament
    late = f"This code is {counted(days, 'day')} late for {tournament}"
    if free := deadlines.deadline_of(extension).free_until:
        late += f" (due {deadlines.format_moment(free, tournament.course.zone)})"
    applies = "applies" if extension.outcome else "applies if it plays there"
    graded = Q(tournament=tournament) | Q(series=tournament.series_id or 0)
    # The rate is part of a scheme's rules, which staff may not have revealed yet.
    is_known = Q(is_shown_to_students=True) | Q(published_at__isnull=False)
    schemes = Grading.objects.filter(graded, is_known, late_penalty__gt=0)
    rules, rate = set(schemes.values_list("late_penalty", "late_penalty_cap")), ""
    if len(rules) == 1:
        daily, cap = rules.pop()
        limit = f" (at most {plain(cap)}%)" if cap else ""
        rate = f" of {plain(daily)}% of the maximum per day{limit}"
    return f"{late}, so the late penalty{rate} {applies}.{_way_back(extension)}"


def _way_back(extension: Extension) -> str:
    """A team may upload in a late window without meaning to, such as for a league's next run."""
    own = deadlines.deadline_of(extension)
    if not own.is_late_window or not deadlines.is_open(own.closes):
        return ""
    tournament = extension.tournament
    entry = tournament.entries.filter(team=extension.team_id).select_related("agent").first()
    if entry is None or days_late_with(extension, entry.agent):
        return ""
    ends = deadlines.format_moment(own.closes, tournament.course.zone)
    return (
        f" To keep the results of v{entry.agent.version} without a penalty, make it your active"
        f" submission again by {ends}."
    )
