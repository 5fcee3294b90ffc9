"""The rows of the table of submissions in an import's preview."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

from tournament.classroom.submission_import.import_plan import Outcome, Step
from tournament.classroom.submission_import.people_matching import PersonMatch
from tournament.web.common.excerpt import Excerpt

MAX_FILES = 3


class RosterMatch(NamedTuple):
    """A submitter's match on the roster. `is_one_of_several` means there are other submitters."""

    match: PersonMatch
    is_one_of_several: bool

    @property
    def note(self) -> str:
        person = self.match.person
        if person is None:
            return "uncertain" if self.match.doubt else "nobody"
        evidence = f"by {self.match.evidence}"
        if person.user.is_placeholder:
            return f"{evidence}, not registered"
        return evidence if person.on_roster else f"{evidence}, account {person.user.username}"


@dataclass(frozen=True)
class SubmissionRow:
    step: Step

    @property
    def tags(self) -> list[str]:
        tags = {"Late": self.step.found.late, "Baseline": self.step.found.baseline}
        return [tag for tag, applies in tags.items() if applies]

    @property
    def files(self) -> Excerpt[str]:
        return Excerpt(list(self.step.found.files), MAX_FILES)

    @property
    def matches(self) -> list[RosterMatch]:
        return [RosterMatch(one, len(self.step.matches) > 1) for one in self.step.matches]

    @property
    def has_team(self) -> bool:
        return self.step.outcome not in (Outcome.UNDECIDED, Outcome.SKIPPED)

    @property
    def team_note(self) -> str:
        to = self.step.destination
        if to.joining:
            return f"{', '.join(map(str, to.joining))} will join"
        if to.is_new_baseline or (to.team and to.team.is_baseline):
            return "baseline"
        return "" if to.team else "no members"

    @property
    def tone(self) -> str:
        if self.step.adds_submission:
            return "good"
        return "warn" if self.step.outcome == Outcome.UNDECIDED else "soft"
