"""Display data for the forms with which an instructor corrects a pairing's result."""

from __future__ import annotations

from copy import copy
from dataclasses import dataclass
from functools import cached_property

from tournament.domain.tournaments.models import Job, Match
from tournament.domain.tournaments.states import JobState
from tournament.results.standings.knockout import Knockout
from tournament.web.disputes.forms import RulingForm


@dataclass(frozen=True)
class MatchRuling:
    match: Match
    form: RulingForm
    is_open: bool


@dataclass(frozen=True)
class Corrections:
    """A pairing's correction forms. `opened` is the number of the match to show expanded."""

    job: Job
    opened: str = ""

    @property
    def rulings(self) -> list[MatchRuling]:
        return [
            MatchRuling(match, RulingForm(match=match), str(match.number) == self.opened)
            for match in self.job.matches.all()
        ]

    @property
    def needs_decision(self) -> bool:
        return self.job.state == JobState.UNDECIDED

    @property
    def has_result(self) -> bool:
        return self.job.state == JobState.DONE

    @property
    def can_restore(self) -> bool:
        return self.has_result and bool(self.job.annulled)

    @property
    def can_annul(self) -> bool:
        return not self.can_restore and self.job.state != JobState.CANCELLED

    @property
    def undo_note(self) -> str:
        """A sentence on how an annulment can be undone."""
        if not self.has_result:
            return "You can still re-run the pairing later."
        if self.job.pruned_after_days:
            return "You can restore the pairing later."
        return "Its replays will remain available, and you can restore the pairing later."

    @cached_property
    def bracket_effects(self) -> list[str]:
        """How the bracket would change if this pairing were annulled, or its annulment undone."""
        changed = copy(self.job)
        changed.annulled = "" if self.job.annulled else "preview"
        return Knockout.of(self.job.tournament.in_full()).effects_of(changed)
