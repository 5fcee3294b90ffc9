"""The schemas of submissions, which the endpoints for submissions and for teams share."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import asdict
from datetime import datetime
from enum import StrEnum

from ninja import Field, Schema

from pacman_engine.trials.plan import Level
from tournament.classroom.grades.results import late_penalties
from tournament.domain.agents.models import Agent
from tournament.domain.agents.selectors import playing_agents_of
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.team_deadlines import deadlines_for, first_played_by, missed_by
from tournament.results.agent_status import CHECK_FAILED, display_status, failing_ids
from tournament.web.api.schemas import TeamReference, TournamentReference, absolute_url


class SubmissionStatus(StrEnum):
    """The outcome of a submission's check. `check_failed` means that a server error stopped it."""

    CHECKING = "checking"
    ACCEPTED = "accepted"
    REJECTED = "rejected"
    CHECK_FAILED = "check_failed"


_STATUSES: dict[str, SubmissionStatus] = {
    AgentState.CHECKING: SubmissionStatus.CHECKING,
    AgentState.READY: SubmissionStatus.ACCEPTED,
    AgentState.REJECTED: SubmissionStatus.REJECTED,
    CHECK_FAILED: SubmissionStatus.CHECK_FAILED,
}


class SubmissionLevel(Schema):
    """How many opponents a submission beats in its trial matches. It affects no rating or grade."""

    beats: int
    opponents: int
    next_opponent: str | None = Field(description="The next one to beat, once the level is final.")
    is_final: bool
    is_minimum: bool = Field(description="Whether the matches ended before the answer was clear.")
    text: str = Field(description="The level for display, such as `beats 5 of 8`.")


class SubmissionSummary(Schema):
    """One upload of a team's code."""

    id: int
    version: int = Field(description="The number within the team: 1 for v1.")
    team: TeamReference
    status: SubmissionStatus
    is_active: bool = Field(description="Whether this is the team's active submission.")
    is_failing: bool = Field(
        description="Whether it was accepted, but often forfeits or fails under a changed game."
    )
    is_native_only: bool = Field(description="Whether it needs a module that the sandbox lacks.")
    level: SubmissionLevel | None = Field(description="Null until the first trial match has ended.")
    sha256: str = Field(description="The digest of the zip file that the site stores.")
    size: int = Field(description="The size of that zip file, in bytes.")
    filename: str
    note: str
    submitted_at: datetime
    submitted_by: str | None = Field(description="Null if the staff provided the code.")
    url: str


class MissedDeadline(Schema):
    tournament: TournamentReference
    deadline: datetime = Field(description="The team's deadline, including any extension.")


class NextTournament(TournamentReference):
    """A tournament that a submission is going to play in."""

    deadline: datetime | None = Field(description="The team's deadline, including any extension.")
    penalty_after: datetime | None = Field(
        description="The last deadline without a late penalty. Null if there is no penalty."
    )


class LatePenalty(Schema):
    """The entry that the submission replaces after a deadline, and the penalty for that."""

    tournament: TournamentReference
    days: int = Field(description="The started days by which the code was late. It can be 0.")
    message: str
    needs_choice: bool = Field(
        description="True if the submission plays there only if you choose it."
    )
    price: str = Field(description="The `message` without the advice on how to choose.")
    replaces: int | None = Field(description="The version whose place the submission takes there.")
    kept_version: int | None = Field(description="The entry that your team can still keep instead.")


class Submission(SubmissionSummary):
    """One upload of a team's code, with the tournaments that it affects."""

    missed_deadlines: list[MissedDeadline] = Field(
        description="The current tournaments that this submission was too late for."
    )
    next_tournament: NextTournament | None = Field(
        description="The first tournament that this submission will play in, if it is accepted"
        " and, in a final, if your team qualifies."
    )
    late_penalties: list[LatePenalty]


def status_of(agent: Agent) -> SubmissionStatus:
    return _STATUSES[display_status(agent, failing=())]


def describe_level(level: Level | None) -> SubmissionLevel | None:
    return SubmissionLevel(**asdict(level), text=str(level)) if level else None


def summarise(agent: Agent, active: Collection[int], failing: Collection[int]) -> SubmissionSummary:
    """Summarise a submission. `active` and `failing` hold IDs of active and failing ones."""
    return SubmissionSummary(
        id=agent.pk,
        version=agent.version,
        team=TeamReference.from_orm(agent.team),
        status=status_of(agent),
        is_active=agent.pk in active,
        is_failing=agent.pk in failing,
        is_native_only=agent.native_only,
        level=describe_level(agent.level),
        sha256=agent.sha256,
        size=agent.size,
        filename=agent.filename,
        note=agent.note,
        submitted_at=agent.uploaded_at,
        submitted_by=str(agent.uploaded_by) if agent.uploaded_by else None,
        url=absolute_url(agent.get_absolute_url()),
    )


def summarise_all(agents: Sequence[Agent]) -> list[SubmissionSummary]:
    """Describe submissions from `selectors.with_details`, with a fixed number of queries."""
    playing = playing_agents_of({agent.team_id for agent in agents})
    active, failing = set(playing.values_list("pk", flat=True)), failing_ids(agents)
    return [summarise(agent, active, failing) for agent in agents]


def _late_penalty(penalty: late_penalties.LatePenalty, agent: Agent) -> LatePenalty:
    """Convert a penalty to its schema. Advice goes in `message`, which the terminal prints."""
    url, advice = absolute_url(agent.get_absolute_url()), ""
    if penalty.needs_choice:
        advice = f" To choose it, open {url} or run `pacman-engine submit --late`."
    elif penalty.has_choice:
        advice = (
            f" To keep v{penalty.kept_version} instead, open {url} or submit the same code with"
            " `pacman-engine submit --keep`."
        )
    return LatePenalty(
        tournament=TournamentReference.from_orm(penalty.tournament),
        days=penalty.days,
        message=penalty.message + advice,
        needs_choice=penalty.needs_choice,
        price=penalty.message,
        replaces=penalty.replaces,
        kept_version=penalty.kept_version,
    )


def describe(agent: Agent) -> Submission:
    deadlines = deadlines_for(agent.team, agent)
    missed = [
        MissedDeadline(tournament=TournamentReference.from_orm(one.tournament), deadline=one.closes)
        for one in missed_by(deadlines, agent)
        if one.closes
    ]
    upcoming = None
    if first := first_played_by(deadlines, agent):
        tournament = first.tournament
        upcoming = NextTournament(
            slug=tournament.slug,
            name=tournament.name,
            deadline=first.closes,
            penalty_after=first.penalty_after,
        )
    (summary,) = summarise_all([agent])
    penalties = [_late_penalty(one, agent) for one in late_penalties.penalties_of(agent)]
    return Submission(
        **dict(summary), missed_deadlines=missed, next_tournament=upcoming, late_penalties=penalties
    )
