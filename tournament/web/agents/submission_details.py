"""Display data for a submission's details, on its own page and in a table of submissions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from django.http import HttpRequest

from tournament.classroom.grades.results.late_penalties import Statements, UploadOffer
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.domain.permissions import Resource
from tournament.pipeline.submissions.trial_ladder import level_changes
from tournament.web.agents.trial_progress import describe_changes
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of


@dataclass(frozen=True)
class SubmissionDetails:
    """The details shown for a submission. Only staff see the uploader's full name."""

    agent: Agent
    is_for_staff: bool

    publication_warning = (
        "Anyone will be able to download the code and play against it, even without an account."
        " You cannot take back downloaded copies, so ask the authors first."
    )

    @property
    def origin(self) -> str:
        """Text to follow the time of submission: who submitted it, or why it is backdated."""
        agent = self.agent
        if agent.uploaded_by:
            return f"by {_uploader_name(agent, self.is_for_staff)}"
        if not (agent.added_by and agent.uploaded_at < agent.consent_at):
            return ""
        return (
            "(dated by the import)" if agent.is_imported else "(dated at a deadline by the staff)"
        )

    @property
    def added_label(self) -> str:
        return "Imported" if self.agent.is_imported else "Uploaded"

    @property
    def can_be_published(self) -> bool:
        return self.agent.state == AgentState.READY


@dataclass(frozen=True)
class SubmissionRow:
    """A submission's table row. `may_choose` is true if the visitor may activate submissions.

    `changes` says why its level cannot be compared with the previous submission's, or is "".
    `late_offers` lists the tournament entries that activating this submission could replace.
    """

    agent: Agent
    is_active: bool
    is_for_staff: bool
    may_choose: bool
    changes: str = ""
    late_offers: Sequence[UploadOffer] = ()

    @property
    def opponents_beaten(self) -> int:
        level = self.agent.level
        return level.beats if level else 0

    @property
    def submitter(self) -> str:
        if self.agent.uploaded_by:
            return _uploader_name(self.agent, self.is_for_staff)
        return f"{self.agent.added_by} (staff)" if self.agent.added_by else ""

    @property
    def may_activate(self) -> bool:
        return self.may_choose and not self.is_active and self.agent.state == AgentState.READY


def submission_rows(
    request: HttpRequest,
    agents: Iterable[Agent],
    active: Agent | None,
    *,
    may_choose: bool,
    may_be_late: bool = True,
) -> list[SubmissionRow]:
    """Return a row per submission. `may_be_late=False` skips the queries for `late_offers`."""
    is_staff = may(request, Resource.STAFF)
    may_choose = may_choose and not course_of(request).archived_at
    agents = list(agents)
    changed = level_changes(agents[0].team) if agents else {}
    rows = [
        SubmissionRow(
            agent,
            agent == active,
            is_staff,
            may_choose,
            describe_changes(changed.get(agent.pk, [])),
        )
        for agent in agents
    ]
    if not (may_be_late and may_choose and agents):
        return rows
    statements = Statements.of(agents[0].team)
    return [replace(row, late_offers=statements.for_activation(row.agent)) for row in rows]


def _uploader_name(agent: Agent, is_for_staff: bool) -> str:
    user = agent.uploaded_by
    full_name = user.get_full_name() if user and is_for_staff else ""
    return full_name or str(user)
