"""The rows of the list of baselines on the *Settings* page."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.selectors import TeamRow


@dataclass(frozen=True)
class BaselineRow:
    team: Team
    latest: Agent | None
    can_move: bool

    @property
    def notes(self) -> str:
        is_published = self.latest and self.latest.published
        source = "source code published" if is_published else "source code private"
        return f"{source}, retired" if self.team.retired else source


def baseline_rows(baselines: Sequence[TeamRow]) -> list[BaselineRow]:
    return [
        BaselineRow(one.team, one.latest, can_move=len(baselines) > 1 and not one.team.retired)
        for one in baselines
    ]
