"""The dashboard's card with the steps that set up a course."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.courses.checklist import Checklist

_STEPS_WITH_BUTTON = ("students", "baselines", "tournament")


@dataclass(frozen=True)
class ChecklistCard:
    steps: Checklist

    @property
    def button_classes(self) -> dict[str, str]:
        """The CSS classes of each step's button. Only the next step's button is highlighted."""
        return {
            step: "button button-main" if step == self.steps.next_step else "button"
            for step in _STEPS_WITH_BUTTON
        }
