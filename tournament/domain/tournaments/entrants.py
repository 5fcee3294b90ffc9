"""The field of a tournament: which teams take part, with which version, and why not with another.

What counts is what was handed in and chosen on time: before submissions closed, and before somebody
told the tournament to start. A team with an extension has a deadline of its own.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from copy import copy
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from django.db.models import F, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce

from tournament.core.background.work import WorkState
from tournament.domain.agents import active_version
from tournament.domain.agents.models import PLAYS, Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.deadlines import cutoff
from tournament.domain.tournaments.models import Backend, Extension, Tournament

if TYPE_CHECKING:
    from tournament.domain.agents.active_version import AgentInTurn


class Reason(StrEnum):
    """Why a version does not play, to follow its number."""

    WAITS = "is being checked"
    BROKEN = "could not be checked because of a server error"
    REJECTED = "did not pass its check"
    NATIVE = "can play only in native tournaments"
    LATE = "was submitted after the deadline"
    NOT_CHOSEN = "is not the team's active submission"
    NOTHING = "no code has been submitted"


AWAITED = (Reason.WAITS, Reason.BROKEN)


class Version(NamedTuple):
    """An agent as a plan needs it. Hundreds of them are counted; `agents_of` reads whole rows."""

    pk: int
    team: int
    version: int
    turn: int
    native_only: bool


@dataclass(frozen=True)
class Place:
    """One team: the version that plays, if one does, and the one that might be expected instead."""

    team: Team
    agent: Version | None
    other: Agent | None = None
    reason: Reason | None = None

    @property
    def is_awaited(self) -> bool:
        """True while a version that was handed in on time has no verdict."""
        return self.reason in AWAITED

    @property
    def why(self) -> str:
        """What became of the other version: "v4 did not pass its check"; empty without one."""
        if self.other is None:
            return str(self.reason or "")
        return f"v{self.other.version} {self.reason}"

    @property
    def words(self) -> str:
        """What its members read: "v3 will play (v4 was submitted after the deadline)"."""
        plays = f"v{self.agent.version} will play" if self.agent else "your team will not take part"
        if self.other and self.is_awaited:
            return f"v{self.other.version} will play if it passes its check (otherwise {plays})"
        own_choice = self.reason == Reason.NOT_CHOSEN
        return f"{plays} ({self.why})" if self.why and not own_choice else plays


def places_of(tournament: Tournament, team: Team | None = None) -> list[Place]:
    """Every team that may take part, by name, or `team` alone if it may.

    Five queries at most, and four for each later deadline.
    """
    teams, extensions = _candidates(tournament), tournament.extensions.all()
    if team is not None:
        teams, extensions = teams.filter(pk=team.pk), extensions.filter(team=team)
    parts = _by_deadline(tournament, teams, extensions)
    places = [place for part in parts for place in _places(*part)]
    return sorted(places, key=lambda place: (place.team.name.casefold(), place.team.pk))


def place_after(extension: Extension) -> Place:
    """Of its team at its end, whenever the tournament began."""
    extended = copy(extension.tournament)
    extended.submissions_close_at = extension.until
    extended.start_asked_at = extended.started_at = None
    return _places(extended, Team.objects.filter(pk=extension.team_id))[0]


def may_take_part(tournament: Tournament, team: Team) -> bool:
    return _candidates(tournament).filter(pk=team.pk).exists()


def _by_deadline(
    tournament: Tournament, teams: QuerySet[Team], extensions: Iterable[Extension]
) -> Iterator[tuple[Tournament, QuerySet[Team]]]:
    """The teams that share a deadline, each time with the tournament as it is for them."""
    closes = tournament.submissions_close_at
    later = {one.team_id: one.until for one in extensions if closes and one.until > closes}
    yield tournament, teams.exclude(pk__in=later) if later else teams
    for until in set(later.values()):
        extended = copy(tournament)
        extended.submissions_close_at = until
        yield extended, teams.filter(pk__in=[key for key in later if later[key] == until])


def _places(tournament: Tournament, teams: QuerySet[Team]) -> list[Place]:
    found = active_version.playing(teams, _eligible(tournament), cutoff(tournament))
    playing = {one.team: one for one in map(Version._make, found.values_list(*Version._fields))}
    others: dict[int, list[AgentInTurn]] = {}
    for agent in _others(tournament, teams, playing):
        others.setdefault(agent.team_id, []).append(agent)
    return [
        _place(tournament, team, playing.get(team.pk), others.get(team.pk, [])) for team in teams
    ]


def agents_of(places: Iterable[Place]) -> list[Agent]:
    """The versions that play, in the order of the places, each with its team. One query."""
    keys = [place.agent.pk for place in places if place.agent]
    rows = Agent.objects.select_related("team").in_bulk(keys)
    return [rows[key] for key in keys]


def field_of(tournament: Tournament) -> list[Agent]:
    """One agent per team, in order of the team names: each team's version that plays."""
    return agents_of(places_of(tournament))


def awaited(tournament: Tournament) -> list[Agent]:
    """The versions without a verdict that the tournament would wait for, one a team."""
    parts = _by_deadline(tournament, _candidates(tournament), tournament.extensions.all())
    agents = [agent for part in parts for agent in _awaited(*part)]
    return sorted(agents, key=lambda agent: (agent.team.name.casefold(), agent.team_id))


def _awaited(tournament: Tournament, teams: QuerySet[Team]) -> Iterable[Agent]:
    closed = cutoff(tournament)
    eligible = active_version.by_turn(_eligible(tournament).filter(team=OuterRef("team")), closed)
    playing = Coalesce(Subquery(eligible.values("turn")[:1]), 0)
    undecided = Agent.objects.filter(_UNDECIDED, _in_time(tournament))
    undecided = undecided.filter(team__in=teams.order_by().values("pk"))
    sooner = (
        active_version.by_turn(undecided, closed)
        .annotate(playing=playing)
        .filter(turn__gt=F("playing"))
    )
    found = sooner.select_related("team", "check_row").defer("check_row__report")
    return {agent.team_id: agent for agent in found.order_by("version")}.values()


def _place(
    tournament: Tournament, team: Team, agent: Version | None, others: Iterable[AgentInTurn]
) -> Place:
    """`others` are versions of which one might be expected to play, the newest first."""
    reasons = [(other, _reason(tournament, other, agent)) for other in others]
    # What has no verdict can still change the field, so it goes before what cannot.
    reasons.sort(key=lambda pair: pair[1] not in AWAITED)
    if reasons:
        return Place(team, agent, *reasons[0])
    return Place(team, agent, None, None if agent else Reason.NOTHING)


def _reason(tournament: Tournament, agent: AgentInTurn, playing: Version | None) -> Reason:
    """Why `agent` does not play, but `playing` or nothing."""
    closed = cutoff(tournament)
    if closed is not None and agent.uploaded_at > closed:
        return Reason.LATE
    if agent.state == AgentState.REJECTED:
        return Reason.REJECTED
    if playing is not None and agent.turn < playing.turn:
        return Reason.NOT_CHOSEN
    if agent.state == AgentState.READY:
        return Reason.NATIVE
    return Reason.BROKEN if is_broken(agent) else Reason.WAITS


def is_broken(agent: Agent) -> bool:
    """True if its check needs a person: it broke through a fault of ours."""
    return bool(agent.check_row.state == WorkState.FAILED)


def _in_time(tournament: Tournament) -> Q:
    closed = cutoff(tournament)
    return Q() if closed is None else Q(uploaded_at__lte=closed)


def _candidates(tournament: Tournament) -> QuerySet[Team]:
    if tournament.all_ready:
        chosen = tournament.baselines
        plays = PLAYS if chosen is None else Q(memberships__isnull=False) | Q(pk__in=chosen)
        teams = Team.objects.filter(plays, course=tournament.course_id).distinct()
    else:
        teams = tournament.teams.all()
    return teams.only("name", "slug", "is_baseline")


def _eligible(tournament: Tournament) -> QuerySet[Agent]:
    agents = Agent.objects.filter(_in_time(tournament), state=AgentState.READY)
    return agents if tournament.backend == Backend.NATIVE else agents.filter(native_only=False)


# Without a check nobody will ever decide.
_UNDECIDED = Q(state=AgentState.CHECKING, check_row__isnull=False)


def _others(
    tournament: Tournament, teams: QuerySet[Team], playing: Mapping[int, Version]
) -> Iterable[AgentInTurn]:
    """What might be expected to play instead: the newest version of each team, the one it chose,
    and all without a verdict.

    Mostly the newest plays: hundreds of rows are read whole only where they say something new.
    """
    same_team = Agent.objects.filter(team=OuterRef("team")).order_by("-version")
    newest = Q(version=Subquery(same_team.values("version")[:1])) & ~Q(state=AgentState.CHECKING)
    agents = Agent.objects.filter(team__in=teams.order_by().values("pk"))
    agents = active_version.by_turn(agents, cutoff(tournament))
    known = agents.filter(newest | _UNDECIDED | Q(pk=F("chosen")))
    telling = [
        key
        for key, team, version, turn in known.values_list("pk", "team", "version", "turn")
        if team not in playing or version > playing[team].version or turn > playing[team].turn
    ]
    if not telling:
        return ()
    found = agents.filter(pk__in=telling).order_by("-version")
    return found.select_related("team", "check_row").defer("check_row__report")
