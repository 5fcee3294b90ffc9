"""Display data for the cards of a team's newest and active submissions on *My team*."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING

from pacman_engine.trials.plan import Level
from tournament.classroom.grades.results.late_penalties import UploadOffer
from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.pipeline.submissions.trial_ladder import changes_since

from .trial_progress import TrialProgress, describe_changes

if TYPE_CHECKING:
    from tournament.domain.agents.active_version import AgentWithPriority


@dataclass(frozen=True)
class NewestCard:
    """The card for a team's newest submission, shown while another submission is `active`.

    If the team chose `active` itself, `passed_over` is its newest accepted submission.
    `late_offers` says, for each tournament, whether activating `passed_over` would enter it late.
    """

    agent: AgentWithPriority
    active: AgentWithPriority | None
    passed_over: Agent | None = None
    late_offers: Sequence[UploadOffer] = ()

    @property
    def headline(self) -> str:
        version, level = self.agent.version, self.agent.level
        return f"v{version} {level}" if level else f"Submission v{version}"

    @property
    def is_being_checked(self) -> bool:
        return self.agent.check_row.state == WorkState.RUNNING

    @property
    def active_note(self) -> str:
        """A sentence about the submission that plays instead of this one, or ""."""
        agent, active = self.agent, self.active
        if agent.state == AgentState.REJECTED and not self.passed_over:
            if active is None:
                return "None of your submissions has passed its check yet."
            return f"v{active.version} is still your active submission."
        if agent.state == AgentState.CHECKING and active and agent.turn > active.turn:
            return f"v{active.version} stays active until the new submission passes its check."
        return ""


@dataclass(frozen=True)
class ActiveCard:
    agent: Agent
    trial: TrialProgress | None

    @property
    def next_to_beat(self) -> str:
        """The weakest opponent that the submission does not beat, once that is certain."""
        level = self._exact_level
        return (level.next_opponent or "") if level else ""

    @property
    def headline(self) -> str:
        """The card's headline when there is no next opponent to beat, such as "Submission v3"."""
        if self._exact_level:
            return "You beat every opponent"
        if self.trial and self.trial.live:
            return f"Measuring the level of v{self.agent.version}"
        return f"Submission v{self.agent.version}"

    @cached_property
    def changes(self) -> str:
        """The reason why the submission's level is outdated, such as "the game changed", or ""."""
        return describe_changes(changes_since(self.trial.trial)) if self.trial else ""

    @property
    def _exact_level(self) -> Level | None:
        level = self.trial.level if self.trial else None
        return level if level and level.is_final and not level.is_minimum else None
