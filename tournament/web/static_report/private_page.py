"""The check reports and notes on a team's private page."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any

from tournament.core.background.work import WorkState
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent, Check
from tournament.domain.agents.states import AgentState
from tournament.results.standings.selectors import StandingsLine
from tournament.web.agents.check_progress import fault_of, steps_of

_EMPTY_REPORT = {"main": "", "warnings": (), "stdout": "", "stderr": "", "truncated": False}


@dataclass(frozen=True)
class CheckedSubmission:
    """A submission and its check. `source` is its archive's path, or "" if that is missing."""

    agent: Agent
    check: Check | None
    source: str

    @cached_property
    def report(self) -> dict[str, Any]:
        """The check's sanitised report, with every key that the page reads."""
        return {**_EMPTY_REPORT, **(plain_document(self.check.report) if self.check else {})}

    @cached_property
    def fault(self) -> Any:
        return plain_document(fault_of(self.check)) if self.check else None

    @cached_property
    def steps(self) -> list[dict[str, Any]]:
        return steps_of(self.check) if self.check and self.report.get("steps") else []

    @property
    def note(self) -> str:
        if self.check and self.check.state == WorkState.FAILED:
            return (
                "The check could not be completed. This does not mean that anything is wrong with"
                " your code."
            )
        if self.agent.native_only:
            return "This submission needs a module that is not available in the sandbox."
        return ""


@dataclass(frozen=True)
class PrivatePage:
    """A team's private page. `line` is None if the team is not in the standings."""

    submissions: list[CheckedSubmission]
    line: StandingsLine | None

    @property
    def has_several_submissions(self) -> bool:
        return len(self.submissions) > 1

    @property
    def removal_reason(self) -> str:
        return self.line.entry.reason if self.line and not self.line.entry.is_active else ""

    @property
    def absence_note(self) -> str:
        """A warning for a team that did not play because its submission was not accepted."""
        first = self.submissions[0]
        if self.line or first.agent.state == AgentState.READY:
            return ""
        note = "This team did not play in the tournament."
        return note if first.fault else f"{note} The check report explains why."
