"""Tournaments as one team sees them: until when it can hand in, and which version plays where."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Exists, OuterRef, Q, Subquery
from django.utils import timezone

from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.entrants import Place, place_after, places_of
from tournament.domain.tournaments.models import Entry, Extension, Tournament
from tournament.domain.tournaments.selectors import UNDER_WAY
from tournament.domain.tournaments.states import TournamentState

# A draft whose deadline is so long past interests no team any more.
FORGOTTEN = timedelta(days=30)
# What is uploaded so soon after a deadline may have been meant for it.
JUST_MISSED = timedelta(hours=6)


@dataclass(frozen=True)
class Cup:
    """The team's `place` while that can change, then the version that it `played`."""

    tournament: Tournament
    place: Place | None = None
    played: int | None = None
    extension: Extension | None = None
    extended_until: datetime | None = None  # also of an extension that has ended

    @property
    def closes(self) -> datetime | None:
        """The team's own deadline."""
        if self.extension:
            return self.extension.until
        if self.tournament.submissions_close_at is None and self.extended_until is None:
            return None
        return deadlines.team_deadline(self.tournament, self.extended_until)

    @property
    def is_open(self) -> bool:
        """True while what the team hands in still counts."""
        may_change = self.extension is not None or self.tournament.state == TournamentState.DRAFT
        return may_change and (self.closes is None or deadlines.is_open(self.closes))

    def was_missed_by(self, agent: Agent) -> bool:
        if self.closes is None:
            return False
        is_common = self.closes == deadlines.common_deadline(self.tournament)
        cutoff = deadlines.cutoff(self.tournament) if is_common else deadlines.end_of(self.closes)
        is_late = cutoff is not None and cutoff < agent.uploaded_at
        return is_late and self.played != agent.version


@dataclass(frozen=True)
class Late:
    """The tournament that a version `missed`, and the one in which it `plays`, if there is one."""

    missed: Tournament
    plays: Tournament | None


def cups_of(team: Team, newest: Agent | None) -> list[Cup]:
    """The tournaments of which a team should know which version plays there, by their deadlines.

    They are drafts with a deadline, those that wait to start or for the team's extension, and those
    that go without its `newest` version. One query, and four for each that can still change.
    """
    own = {"tournament": OuterRef("pk"), "team": team}
    now = timezone.now()
    telling = Q(state=TournamentState.DRAFT, submissions_close_at__gt=now - FORGOTTEN)
    telling |= Q(state__in=UNDER_WAY)
    if newest is not None and newest.uploaded_at > now - timedelta(days=1):
        came = newest.uploaded_at
        telling |= Q(submissions_close_at__range=(came - JUST_MISSED, came))
        telling |= Q(extended_until__range=(came - JUST_MISSED, came))
    chosen = Exists(Tournament.teams.through.objects.filter(**own))
    found = (
        Tournament.objects.filter(course=team.course_id, course__archived_at=None)
        .exclude(state=TournamentState.CANCELLED)
        .annotate(
            played=Subquery(Entry.objects.filter(**own).values("agent__version")[:1]),
            extended=Exists(deadlines.active_extensions().filter(**own)),
            extended_until=Subquery(Extension.objects.filter(**own).values("until")[:1]),
        )
        .filter(telling & (Q(all_ready=True) | chosen) | Q(extended=True))
        .order_by("pk")
    )
    cups = (
        _extended(one, team)
        if one.extended
        else _cup(one, team, newest, one.played, one.extended_until)
        for one in found
    )
    return sorted(filter(None, cups), key=lambda cup: cup.closes or now)


def open_cups(course: Course, team: int | None) -> list[Cup]:
    """Return the deadlines that a team, or a visitor without a team, can still meet, in order."""
    if course.archived_at:
        return []
    since = deadlines.earliest_open()
    is_open_to_team = Q(all_ready=True) | Q(teams=team or 0)
    drafts = course.tournaments.filter(
        is_open_to_team, state=TournamentState.DRAFT, submissions_close_at__gte=since
    )
    cups = {one.pk: Cup(one) for one in drafts}
    if team:
        extensions = deadlines.active_extensions().filter(team=team, until__gte=since)
        extensions = extensions.exclude(tournament__state=TournamentState.CANCELLED)
        for one in extensions.select_related("tournament"):
            cups[one.tournament_id] = Cup(one.tournament, extension=one)
    return sorted(cups.values(), key=lambda cup: (cup.closes, cup.tournament.pk))


def too_late(cups: list[Cup], newest: Agent | None) -> Late | None:
    """What the team is told if its newest version came after a deadline."""
    if newest is None or newest.state == AgentState.REJECTED:
        return None
    missed = [cup.tournament for cup in cups if cup.was_missed_by(newest)]
    plays = next((cup.tournament for cup in cups if _takes(cup.place, newest)), None)
    return Late(missed[-1], plays) if missed else None


def _takes(place: Place | None, agent: Agent) -> bool:
    expected = (place.other if place.is_awaited else place.agent) if place else None
    return expected is not None and expected.pk == agent.pk


def _extended(tournament: Tournament, team: Team) -> Cup | None:
    extension = tournament.extensions.filter(team=team).first()
    return Cup(tournament, place_after(extension), extension=extension) if extension else None


def _cup(
    tournament: Tournament,
    team: Team,
    newest: Agent | None,
    played: int | None,
    extended_until: datetime | None,
) -> Cup | None:
    if tournament.started_at is None:
        place = next(iter(places_of(tournament, team)), None)
        return Cup(tournament, place) if place else None
    if newest is None or played == newest.version:
        return None
    cup = Cup(tournament, played=played, extended_until=extended_until)
    handed_in = newest.uploaded_at <= tournament.started_at
    return cup if played or handed_in or cup.was_missed_by(newest) else None
