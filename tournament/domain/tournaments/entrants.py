"""A tournament's entrants: which teams take part, with which submission, and why.

An upload, or a team's choice of its active submission, counts only if it was made before the
deadline and before the tournament's start was requested. A team with an extension has its own
deadline.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from copy import copy
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from django.db.models import Case, F, OuterRef, Q, QuerySet, Subquery, When
from django.db.models.functions import Coalesce
from django.utils import timezone

from tournament.core.background.work import WorkState
from tournament.core.database.folding import fold
from tournament.domain.agents import active_version
from tournament.domain.agents.models import COMPETES, PLAYS, Agent, Team
from tournament.domain.agents.ranking import ranked
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.conditions import is_barred
from tournament.domain.tournaments.deadlines import cutoff
from tournament.domain.tournaments.extra_time import is_in_force
from tournament.domain.tournaments.models import Backend, Entry, Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

if TYPE_CHECKING:
    from tournament.domain.agents.active_version import AgentWithPriority


class NotPlayingReason(StrEnum):
    """The reason why a submission does not play in a tournament.

    The values are phrases for status messages, such as "is being checked" in "v4 is being checked".
    """

    CHECKING = "is being checked"
    BROKEN = "could not be checked because of a server error"
    REJECTED = "did not pass its check"
    NATIVE = "can play only in native tournaments"
    FAILS_HERE = "fails its check with this tournament's settings"
    LATE = "was submitted after the deadline"
    NOT_CHOSEN = "is not the team's active submission"
    PUBLIC_BRACKET = "needs an instructor's approval, because the bracket's results are public"
    NOTHING = "no code has been submitted"
    NOT_QUALIFIED = "not among the highest seeds"
    UNRANKED = "has no rank, so it cannot qualify"
    NOT_RANKED = "the course staff have not ranked this team"
    REMOVED = "was removed from a tournament that gives the seeds"


PENDING_REASONS = (NotPlayingReason.CHECKING, NotPlayingReason.BROKEN)


class AgentVersion(NamedTuple):
    """The few columns of an `Agent` that planning needs, cheap to load for hundreds of teams.

    Use `agents_of` to load the full rows.
    """

    pk: int
    team: int
    version: int
    turn: int
    native_only: bool

    @classmethod
    def of(cls, agent: Agent) -> AgentVersion:
        return cls(agent.pk, agent.team_id, agent.version, agent.version, agent.native_only)


@dataclass(frozen=True)
class Entrant:
    """A team that may enter a tournament, with the submission that will play (`agent`), if any.

    `other` is a submission that does not play although the team may expect it to, and `reason` says
    why. `has_entered` is set if `agent` is the team's entry in a started tournament. `must_qualify`
    is set until a knockout that takes only the best teams has started. `takes_uploads` is set while
    a new upload would replace the entry automatically. `unranked` is the submission that would play
    if the team were ranked.
    """

    team: Team
    agent: AgentVersion | None
    other: Agent | None = None
    reason: NotPlayingReason | None = None
    has_entered: bool = False
    must_qualify: bool = False
    takes_uploads: bool = False
    unranked: AgentVersion | None = None

    @property
    def expected(self) -> Agent | AgentVersion | None:
        """The submission that plays if every pending check passes."""
        return self.other if self.is_awaited else self.agent

    @property
    def version(self) -> int:
        return self.expected.version if self.expected else 0

    @property
    def is_awaited(self) -> bool:
        """True while a submission that was made on time is waiting for its check's result."""
        return self.reason in PENDING_REASONS

    @property
    def explanation(self) -> str:
        """The reason why `other` does not play, such as "v4 did not pass its check", or ""."""
        if self.other is None:
            return str(self.reason or "")
        return f"v{self.other.version} {self.reason}"

    @property
    def status_text(self) -> str:
        """A text such as "v3 will play (v4 was submitted after the deadline)"."""
        plays = f"v{self.agent.version} will play" if self.agent else "your team will not take part"
        if self.agent and self.has_entered and self.takes_uploads:
            plays = f"v{self.agent.version} plays unless you submit new code"
        elif self.agent and self.has_entered:
            plays = f"your team keeps its entry, v{self.agent.version}"
        elif self.agent and self.must_qualify:
            plays = f"v{self.agent.version} plays if your team qualifies"
        if self.other and self.is_awaited:
            condition = "if it passes its check"
            if self.must_qualify:
                return f"v{self.other.version} plays {condition} and your team qualifies"
            return f"v{self.other.version} will play {condition} (otherwise {plays})"
        own_choice = self.reason == NotPlayingReason.NOT_CHOSEN
        return f"{plays} ({self.explanation})" if self.explanation and not own_choice else plays


def entrants_of(tournament: Tournament, team: Team | None = None) -> list[Entrant]:
    """Return the eligible teams, sorted by name, each with the submission that will play."""
    teams, extensions = _invited(tournament), tournament.extensions.all()
    if team is not None:
        teams, extensions = teams.filter(pk=team.pk), extensions.filter(team=team)
    parts = _by_deadline(tournament, teams, extensions)
    entrants = {one.team.pk: one for part in parts for one in _entrants(*part)}
    own = {one.team_id: one for one in extensions if one.team_id in entrants}
    chosen = tournament.late_choices.filter(is_for_extra_time=True, team__in=own) if own else ()
    for choice in chosen:
        active = entrants[choice.team_id]
        if choice.agent and is_in_force(choice, own[choice.team_id], active.version):
            punctual = punctual_entrant(tournament, choice.team_id)
            entrants[choice.team_id] = entrant_with(tournament, choice.agent, punctual)
    found = map(_without_unranked, entrants.values())
    return sorted(found, key=lambda one: (fold(one.team.name), one.team.pk))


def _without_unranked(entrant: Entrant) -> Entrant:
    """Keep a team that is not ranked from playing. `entrant` must come from `_entrants`."""
    if vars(entrant.team)["is_ranked"]:
        return entrant
    return Entrant(entrant.team, None, reason=NotPlayingReason.NOT_RANKED, unranked=entrant.agent)


def punctual_entrant(tournament: Tournament, team: int) -> Entrant:
    """Return the team and the submission that plays for it without any extra time."""
    return _entrants(tournament, Team.objects.filter(pk=team))[0]


def entrant_after_extension(tournament: Tournament, team: int, until: datetime) -> Entrant:
    """Return the team and the submission that plays for it as of its extended deadline.

    This works even if the tournament has already started.
    """
    extended = copy(tournament)
    extended.submissions_close_at = until
    extended.start_asked_at = extended.started_at = None
    return replace(punctual_entrant(extended, team), must_qualify=must_qualify(tournament))


def entrant_before_deadline(team: int, like: Tournament) -> Entrant:
    """Return the team and the submission that would play for it as of now.

    The result applies to every tournament that has the backend, rules and time limits of `like`,
    and whose deadline the team can still meet.
    """
    fields = {name: getattr(like, name) for name in ("course_id", "backend", "rules", "limits")}
    return _without_unranked(punctual_entrant(Tournament(**fields), team))


def must_qualify(tournament: Tournament) -> bool:
    """Return True for a knockout that takes only the top teams and has not started yet.

    The answer is the same for every team, so it reveals no result.
    """
    return tournament.has_qualification and not tournament.started_at


def entrant_with(tournament: Tournament, chosen: Agent, otherwise: Entrant) -> Entrant:
    """Return an `Entrant` that plays with the submission `chosen`, if that is eligible.

    Otherwise return the fallback `otherwise`, with the reason why `chosen` does not play.
    """
    if _playable(tournament).filter(pk=chosen.pk).exists():
        return Entrant(otherwise.team, AgentVersion.of(chosen), must_qualify=otherwise.must_qualify)
    return replace(otherwise, other=chosen, reason=_reason_of_state(tournament, chosen))


def may_take_part(tournament: Tournament, team: Team) -> bool:
    return candidates(tournament).filter(pk=team.pk).exists()


def _by_deadline(
    tournament: Tournament, teams: QuerySet[Team], extensions: QuerySet[Extension]
) -> Iterator[tuple[Tournament, QuerySet[Team]]]:
    """Group the teams by deadline, and yield (a tournament copy with that deadline, teams).

    If a team has chosen a submission for the late window, that window does not extend its deadline,
    because the choice takes effect only when the window ends.
    """
    closes = tournament.submissions_close_at
    ends: dict[int, datetime | None] = {one.team_id: one.until for one in extensions}
    if in_window := {one.team_id: one.own_until for one in extensions if one.window_until}:
        choices = tournament.late_choices.filter(team__in=in_window, is_for_extra_time=False)
        chosen = choices.exclude(agent=None)
        ends |= {team: in_window[team] for team in chosen.values_list("team", flat=True)}
    later = {team: end for team, end in ends.items() if closes and end and end > closes}
    if tournament.state == TournamentState.STARTING and (closed := cutoff(tournament)):
        # Staff may add a baseline while the start waits, for example for the one that it replaces.
        added = teams.filter(is_baseline=True).exclude(agents__uploaded_at__lte=closed)
        later = dict.fromkeys(added.values_list("pk", flat=True), timezone.now()) | later
    yield tournament, teams.exclude(pk__in=later) if later else teams
    for until in set(later.values()):
        extended = copy(tournament)
        extended.submissions_close_at = until
        extended.start_asked_at = None  # The start may be waiting for this very code.
        yield extended, teams.filter(pk__in=[key for key in later if later[key] == until])


def _entrants(tournament: Tournament, teams: QuerySet[Team]) -> list[Entrant]:
    found = active_version.active_versions(teams, _eligible(tournament), cutoff(tournament))
    playing = {
        one.team: one for one in map(AgentVersion._make, found.values_list(*AgentVersion._fields))
    }
    others: dict[int, list[AgentWithPriority]] = {}
    for agent in _other_versions(tournament, teams, playing):
        others.setdefault(agent.team_id, []).append(agent)
    return [
        _entrant(tournament, team, playing.get(team.pk), others.get(team.pk, []))
        for team in teams.annotate(is_ranked=Case(When(ranked(), then=1), default=0))
    ]


def agents_of(entrants: Iterable[Entrant]) -> list[Agent]:
    """Return the `Agent` that plays for each entrant, in order and with its team loaded."""
    keys = [entrant.agent.pk for entrant in entrants if entrant.agent]
    rows = Agent.objects.select_related("team").in_bulk(keys)
    return [rows[key] for key in keys]


def awaited_agents(tournament: Tournament) -> list[Agent]:
    """Return the unchecked submissions that the tournament's start must wait for, one per team."""
    parts = _by_deadline(tournament, candidates(tournament), tournament.extensions.all())
    agents = [agent for part in parts for agent in _awaited(*part)]
    return sorted(agents, key=lambda agent: (fold(agent.team.name), agent.team_id))


def _awaited(tournament: Tournament, teams: QuerySet[Team]) -> Iterable[Agent]:
    closed = cutoff(tournament)
    eligible = active_version.by_priority(
        _eligible(tournament).filter(team=OuterRef("team")), closed
    )
    playing = Coalesce(Subquery(eligible.values("turn")[:1]), 0)
    undecided = Agent.objects.filter(_UNDECIDED, _in_time(tournament))
    undecided = undecided.filter(team__in=teams.order_by().values("pk"))
    sooner = (
        active_version.by_priority(undecided, closed)
        .annotate(playing=playing)
        .filter(turn__gt=F("playing"))
    )
    found = sooner.select_related("team", "check_row").defer("check_row__report")
    return {agent.team_id: agent for agent in found.order_by("version")}.values()


def _entrant(
    tournament: Tournament,
    team: Team,
    agent: AgentVersion | None,
    others: Iterable[AgentWithPriority],
) -> Entrant:
    """Build the `Entrant` for a team that plays with `agent`, which may be None.

    `others` are the candidates for `Entrant.other`, newest first.
    """
    reasons = [(other, _reason(tournament, other, agent)) for other in others]
    # A submission with a pending check can still change who plays, so it is reported first.
    reasons.sort(key=lambda pair: pair[1] not in PENDING_REASONS)
    other, reason = reasons[0] if reasons else (None, None if agent else NotPlayingReason.NOTHING)
    return Entrant(team, agent, other, reason, must_qualify=must_qualify(tournament))


def _reason(
    tournament: Tournament, agent: AgentWithPriority, playing: AgentVersion | None
) -> NotPlayingReason:
    """Return the reason why `agent` does not play. `playing` is the version that does, if any."""
    closed = cutoff(tournament)
    if closed is not None and agent.uploaded_at > closed:
        return NotPlayingReason.LATE
    if agent.state != AgentState.REJECTED and playing is not None and agent.turn < playing.turn:
        return NotPlayingReason.NOT_CHOSEN
    return _reason_of_state(tournament, agent)


def _reason_of_state(tournament: Tournament, agent: Agent) -> NotPlayingReason:
    if agent.state == AgentState.REJECTED:
        return NotPlayingReason.REJECTED
    if agent.state == AgentState.READY:
        needs_native = agent.native_only and tournament.backend != Backend.NATIVE
        return NotPlayingReason.NATIVE if needs_native else NotPlayingReason.FAILS_HERE
    return NotPlayingReason.BROKEN if has_check_error(agent) else NotPlayingReason.CHECKING


def has_check_error(agent: Agent) -> bool:
    """Return True if the submission's check failed with a server error and needs attention."""
    return bool(agent.check_row.state == WorkState.FAILED)


def _in_time(tournament: Tournament) -> Q:
    closed = cutoff(tournament)
    return Q() if closed is None else Q(uploaded_at__lte=closed)


def candidates(tournament: Tournament, selected: Collection[int] = ()) -> QuerySet[Team]:
    """Return the teams that take part if they have a ready submission.

    `selected` replaces the `teams` of a tournament that has not been saved.
    """
    return _invited(tournament, selected).filter(ranked())


def _invited(tournament: Tournament, selected: Collection[int] = ()) -> QuerySet[Team]:
    """Return the `candidates`, and the teams that would be candidates if they were ranked."""
    if selected:
        teams = Team.objects.filter(pk__in=selected, course=tournament.course_id)
    elif tournament.all_ready:
        chosen = tournament.baselines
        plays = PLAYS if chosen is None else COMPETES | Q(pk__in=chosen)
        teams = Team.objects.filter(plays, course=tournament.course_id).distinct()
    else:
        teams = tournament.teams.all()
    if tournament.is_knockout:
        teams = teams.filter(is_baseline=False)
    if tournament.series_id:
        teams = teams.exclude(pk__in=removals_from_series(tournament).values("team"))
    return teams.only("name", "slug", "is_baseline")


def removals_from_series(run: Tournament) -> QuerySet[Entry]:
    """Return the entries of the teams that staff have removed from all runs of this series."""
    if run.series_id is None:
        return Entry.objects.none()
    return Entry.objects.filter(tournament__series=run.series_id, is_out_of_series=True)


def _eligible(tournament: Tournament) -> QuerySet[Agent]:
    return _playable(tournament).filter(_in_time(tournament))


def _playable(tournament: Tournament) -> QuerySet[Agent]:
    agents = Agent.objects.filter(~is_barred(tournament), state=AgentState.READY)
    return agents if tournament.backend == Backend.NATIVE else agents.filter(native_only=False)


# A submission without a check row would stay undecided permanently, so it is excluded.
_UNDECIDED = Q(state=AgentState.CHECKING, check_row__isnull=False)


def _other_versions(
    tournament: Tournament, teams: QuerySet[Team], playing: Mapping[int, AgentVersion]
) -> Iterable[AgentWithPriority]:
    """Return the submissions that do not play although their teams might expect them to.

    `playing` maps a team ID to the version that plays. A team's newest, chosen and unchecked
    submissions are returned if they are newer than that version or precede it in `by_priority`.
    Usually there are none.
    """
    same_team = Agent.objects.filter(team=OuterRef("team")).order_by("-version")
    newest = Q(version=Subquery(same_team.values("version")[:1])) & ~Q(state=AgentState.CHECKING)
    agents = Agent.objects.filter(team__in=teams.order_by().values("pk"))
    agents = active_version.by_priority(agents, cutoff(tournament))
    known = agents.filter(newest | _UNDECIDED | Q(pk=F("chosen")))
    relevant = [
        key
        for key, team, version, turn in known.values_list("pk", "team", "version", "turn")
        if team not in playing or version > playing[team].version or turn > playing[team].turn
    ]
    if not relevant:
        return ()
    found = agents.filter(pk__in=relevant).order_by("-version")
    return found.select_related("team", "check_row").defer("check_row__report")
