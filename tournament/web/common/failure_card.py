"""Display data for an agent error in `components/failure.html`."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from django.utils.text import Truncator

from pacman_engine.match.fault_text import variable_lines
from tournament.results.fault_groups import LoggedFault

MAX_HEADLINE = 200
MAX_CODE = 160
FAULT_TITLES = {
    "load": "Your files could not be loaded",
    "create_team": "createTeam failed",
    "start": "An agent failed in registerInitialState",
    "crash": "An agent crashed",
    "illegal": "An agent chose an illegal action",
    "move_time": "A move took too long",
    "warnings": "Too many slow moves",
    "total_time": "An agent used up its total time for the match",
    "memory": "Your agents used too much memory",
    "exit": "An agent's process exited unexpectedly",
    "reply": "An agent sent an invalid reply",
    "final": "An agent failed in its final() method",
}


def fault_title(kind: str, agent: int | None = None) -> str:
    if kind == "illegal" and agent is not None:  # its line may be shared by both agents
        return f"Agent {agent} chose an illegal action"
    return FAULT_TITLES.get(str(kind), "Your agent failed")


def last_own(frames: Iterable[dict[str, Any]] | None) -> dict[str, Any] | None:
    return next((frame for frame in reversed([*(frames or [])]) if frame.get("own")), None)


@dataclass(frozen=True)
class FailureCard:
    """An agent error. `place` is its source location, for use if the traceback has none."""

    fault: LoggedFault
    cost: str = ""
    place: str = ""
    is_minor: bool = False
    needs_fix: bool = True

    @property
    def headline(self) -> str:
        return Truncator(self._message).chars(MAX_HEADLINE) or self._title

    @property
    def location(self) -> str:
        frame = last_own(self.frames)
        return f"{frame['file']}, line {frame['line']}" if frame else self.place

    @property
    def code(self) -> str:
        """The last line of the team's own code in the traceback."""
        frame = last_own(self.frames) or {}
        return Truncator((frame.get("code") or "").strip()).chars(MAX_CODE)

    @property
    def variables(self) -> list[str]:
        return variable_lines(self.frames)

    @property
    def summary(self) -> str:
        move = self.fault.get("move")
        title = fault_title(self.fault.get("kind", ""), self.fault.get("agent"))
        event = f"{title} at move {move}." if move else f"{title}."
        return f"{event} {self.cost}." if self.cost else event

    @property
    def button_class(self) -> str:
        """The debug button's CSS classes. Only the error to fix first is highlighted."""
        return "button button-main" if self.needs_fix and not self.is_minor else "button"

    @property
    def hint(self) -> str:
        return self.fault.get("hint") or ""

    @property
    def frames(self) -> list[dict[str, Any]]:
        return self.fault.get("traceback") or []

    @property
    def long_message(self) -> str:
        """The whole message if the headline has shortened it, or else ""."""
        return self._message if len(self._message) > MAX_HEADLINE else ""

    @property
    def has_details(self) -> bool:
        """True if the traceback or the message says more than the top of the card."""
        frames_shown = 1 if last_own(self.frames) else 0
        return len(self.frames) > frames_shown or bool(self.long_message)

    @property
    def _message(self) -> str:
        return self.fault.get("message") or ""

    @property
    def _title(self) -> str:
        return fault_title(self.fault.get("kind", ""))


def failure_card(
    fault: LoggedFault, cost: str, place: str, minor: object, replaced_by: object
) -> FailureCard:
    """Build the card from the template component's parameters, which are "" if omitted."""
    return FailureCard(fault, cost, place, is_minor=bool(minor), needs_fix=not replaced_by)
