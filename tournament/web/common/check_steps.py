"""Display data for the steps of a submission's check in `components/report_steps.html`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from tournament.web.common.seconds import format_seconds

_ICONS = {"passed": "check", "failed": "cross", "skipped": "dash"}
_SUMMARY_VERBS = {"failed": "failed at", "running": "is at"}


@dataclass(frozen=True)
class StepRow:
    title: str
    state: str
    seconds: float | None
    detail: str

    @property
    def is_running(self) -> bool:
        return self.state == "running"

    @property
    def icon(self) -> str:
        return _ICONS.get(self.state, "")

    @property
    def duration(self) -> str:
        if self.seconds is None or self.state not in ("passed", "failed"):
            return ""
        return format_seconds(self.seconds)


@dataclass(frozen=True)
class CheckSteps:
    """The steps of a submission's automatic check, as returned by `steps_of()`."""

    steps: Sequence[Mapping[str, Any]]

    @property
    def rows(self) -> list[StepRow]:
        return [
            StepRow(step["title"], step["state"], step.get("seconds"), step.get("detail", ""))
            for step in self.steps
        ]

    @property
    def summary(self) -> str:
        """A line that names any step that is running or has failed."""
        rows, total = self.rows, len(self.steps)
        parts = [
            f"{_SUMMARY_VERBS[row.state]} step {number} of {total}: {row.title}"
            for number, row in enumerate(rows, 1)
            if row.state in _SUMMARY_VERBS
        ]
        if rows and rows[-1].state == "passed":
            parts.append(f"passed all {total} steps")
        return " ".join(["Check", *parts])
