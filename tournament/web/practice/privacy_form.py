"""Display data for the form with which a team makes its practice matches public."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.practice.models import Practice


@dataclass(frozen=True)
class Privacy:
    """The privacy of a practice run, as the team that requested it or its partner sees it."""

    practice: Practice
    is_requester: bool

    @property
    def has_agreed(self) -> bool:
        practice = self.practice
        return practice.team_publishes if self.is_requester else practice.partner_publishes

    @property
    def text(self) -> str:
        if self.practice.is_public:
            return "These matches are public."
        if self.has_agreed:
            return "These matches stay private until the other team agrees to make them public."
        if self.practice.team_publishes or self.practice.partner_publishes:
            return "The other team has agreed to make these matches public."
        return "These matches are private."
