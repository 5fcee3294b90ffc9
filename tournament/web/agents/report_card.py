"""Display data for the report of a submission's check in `agents/report.html`."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.results.agent_status import display_status
from tournament.web.common.failure_card import fault_title
from tournament.web.common.output_streams import OutputStream, output_streams
from tournament.web.common.templatetags.components import state_word

from .failures import Failure
from .trial_progress import TrialProgress, TrialRow


@dataclass(frozen=True)
class ReportCard:
    """The report of `agent`.

    `active` is the team's active submission. `failing` has the primary keys of submissions that
    are forfeiting matches.
    """

    agent: Agent
    active: Agent | None = None
    trial: TrialProgress | None = None
    failures: Sequence[Failure] = ()
    failing: Collection[int] = ()

    @property
    def headline(self) -> str:
        return f"v{self.agent.version} {self.agent.level or self._outcome}"

    @property
    def announcement(self) -> str:
        """The text that a screen reader says when the report changes."""
        status, level = state_word(display_status(self.agent, self.failing)), self.agent.level
        if self.failures:
            return f"{status}: {fault_title(self.failures[0].error.fault['kind'])}"
        return f"{status}: {level}" if level and level.is_final else status

    @property
    def is_live(self) -> bool:
        return not self.agent.check_row.is_over or (self.trial is not None and self.trial.live)

    @property
    def is_active(self) -> bool:
        return self.agent == self.active

    @property
    def replaced_by(self) -> Agent | None:
        return self.active if self.active and self.active.version > self.agent.version else None

    @property
    def shows_replacement(self) -> bool:
        """True if the report needs a "Replaced by" tag. A report with failures already says so."""
        return self.replaced_by is not None and not self.failures

    @property
    def shows_older_active(self) -> bool:
        is_newer = self.active is not None and self.active.version < self.agent.version
        return is_newer and self.agent.state != AgentState.CHECKING

    @property
    def trial_matches(self) -> list[TrialRow]:
        """The played matches of a trial in the old format, which has no `ladder`. Otherwise []."""
        return self.trial.played if self.trial and not self.trial.ladder else []

    @property
    def warnings(self) -> list[str]:
        return self._stored.get("warnings") or []

    @property
    def main_file(self) -> str:
        return self._stored.get("main") or ""

    @property
    def layout_name(self) -> str:
        return self._stored.get("board") or ""

    @property
    def uses_reference_seconds(self) -> bool:
        return self._stored.get("backend") == "wasm"

    @property
    def streams(self) -> list[OutputStream]:
        return output_streams(
            self._stored,
            stdout=("stdout", "Printed output (stdout)"),
            stderr=("stderr", "Error output (stderr)"),
        )

    @property
    def _stored(self) -> Mapping[str, Any]:
        report: Mapping[str, Any] = self.agent.check_row.report
        return report

    @property
    def _outcome(self) -> str:
        if self.agent.state == AgentState.READY:
            return "passed its check"
        if self.agent.state == AgentState.REJECTED:
            return "cannot play"
        has_failed = self.agent.check_row.state == WorkState.FAILED
        return "has not been checked" if has_failed else "is being checked"
