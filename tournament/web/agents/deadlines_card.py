"""Display data for a team's deadlines in `agents/deadlines.html`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.classroom.grades.results.late_penalties import LatePenalty
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.entrants import must_qualify
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.team_deadlines import LateSubmission, TeamDeadline


@dataclass(frozen=True)
class ClosedDeadline:
    """A tournament that no longer accepts submissions from the team.

    `is_late` is true if the team's `newest` submission missed a deadline.
    """

    deadline: TeamDeadline
    newest: Agent | None
    is_late: bool

    @property
    def has_started(self) -> bool:
        return self.deadline.entrant is None

    @property
    def participation(self) -> str:
        """Text to follow a started tournament's name, such as "was played with ... v3"."""
        verb = "was played" if self.deadline.tournament.has_ended else "is being played"
        if self.deadline.played:
            return f"{verb} with your submission v{self.deadline.played}."
        if self.deadline.tournament.has_qualification:
            return f"{verb} without your team, which did not qualify."
        needed = "on time" if self.is_late else "ready when the tournament started"
        return f"{verb} without your team, because none of your submissions was {needed}."

    @property
    def imminent_start(self) -> str:
        """Text to follow the tournament's name, such as "is about to start; ...", or ""."""
        entrant = self.deadline.entrant
        if entrant is None or self.deadline.tournament.state != TournamentState.STARTING:
            return ""
        if entrant.is_awaited and entrant.other == self.newest:
            return "will start as soon as this check has finished."
        return f"is about to start; {entrant.status_text}."


@dataclass(frozen=True)
class DeadlinesCard:
    """A team's deadlines. `late` is set if the `newest` submission missed a deadline.

    `penalties` has the late penalties of `newest`, the newest accepted submission, and any other
    that the team chose.
    """

    deadlines: Sequence[TeamDeadline]
    newest: Agent | None
    late: LateSubmission | None = None
    penalties: Sequence[tuple[Agent, list[LatePenalty]]] = ()

    @property
    def closed(self) -> list[ClosedDeadline]:
        is_late = self.late is not None
        return [
            ClosedDeadline(one, self.newest, is_late) for one in self.deadlines if not one.is_open
        ]

    @property
    def upcoming(self) -> list[tuple[TeamDeadline, str, bool]]:
        """A tuple (deadline, note on which submission will play, is_repeat) for each open deadline.

        `is_repeat` is True if the upload form or an earlier row already shows the late penalty.
        Deadlines of the tournaments in `penalties` are left out.
        """
        described = {one.tournament for _, own in self.penalties for one in own}
        rows, prices = [], set()
        for one in self.deadlines:
            if one.is_open and one.tournament not in described:
                note = one.entrant.status_text if self.newest and one.entrant else ""
                is_priced = one.offer is not None and not one.is_penalty_ahead
                rows.append((one, note, is_priced or one.rate_sentence in prices))
                prices |= set() if is_priced else {one.rate_sentence}
        return rows

    @property
    def next_chance(self) -> str:
        """Text such as "It will play in", shown before a late submission's next tournament."""
        return "It plays in" if self._must_qualify else "It will play in"

    @property
    def condition(self) -> str:
        conditions = {"it passes its check": self.awaits_check}
        conditions["your team qualifies"] = self._must_qualify
        open_ones = " and ".join(text for text, applies in conditions.items() if applies)
        return open_ones and f" if {open_ones}"

    @property
    def _must_qualify(self) -> bool:
        return bool(self.late and self.late.plays and must_qualify(self.late.plays))

    @property
    def awaits_check(self) -> bool:
        return self.newest is not None and self.newest.state != AgentState.READY
