"""The cards on the page of one student's or one team's grade."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal

from tournament.classroom.grades.comparison.causes import cause_of
from tournament.classroom.grades.comparison.decision_text import describe
from tournament.classroom.grades.comparison.preview import Change
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.override_services import Target
from tournament.classroom.grades.selectors import TeamIssue
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import CourseRole


@dataclass(frozen=True)
class ChangeCard:
    """One student's grade. `is_team` is true on a team's page, which has a card for each member."""

    change: Change
    is_team: bool

    @property
    def status(self) -> str:
        if not self.change.old:
            return "not released"
        return "change not released" if self.change.differs else "released"

    @property
    def shows_released_grade(self) -> bool:
        return bool(self.change.old) and self.change.changes_value

    @property
    def cause(self) -> str:
        return cause_of(self.change)

    @property
    def links_to_matches(self) -> bool:
        return not self.is_team and bool(self.change.new and self.change.new.entry)


@dataclass(frozen=True)
class ReleaseOffer:
    """The button that releases the grades on this page.

    `blocker` is the reason why none of the grading's grades can be released, or "".
    """

    changes: Sequence[Change]
    blocker: str
    issues: Sequence[TeamIssue]
    may_manage: bool

    @property
    def warning(self) -> str:
        if self.blocker and self._is_due:
            return f"This grade cannot be released yet. {self.blocker}"
        return ""

    @property
    def is_available(self) -> bool:
        is_blocked = self.blocker or any(issue.blocks for issue in self.issues)
        return self.may_manage and self._is_due and not is_blocked

    @property
    def _is_due(self) -> bool:
        return any(change.differs for change in self.changes)


@dataclass(frozen=True)
class OverrideCard:
    """The card with the override form. `override` is the existing one, which the form replaces."""

    grading: Grading
    target: Target
    override: Override | None

    @property
    def summary(self) -> str:
        """The current override as text. Empty for a manual grading, whose grade is the override."""
        if self.override is None or self.grading.is_manual:
            return ""
        return describe(self.override, self.grading.most)

    @property
    def earlier_maximum(self) -> Decimal | None:
        """The grading's maximum when the override was set, if that maximum has changed since.

        None for an override that excuses the student.
        """
        override = self.override
        if override is None or override.kind == Override.Kind.EXCUSE:
            return None
        return override.maximum if override.maximum != self.grading.most else None

    @property
    def has_form(self) -> bool:
        return can_have_override(self.target)

    @property
    def removal_label(self) -> str:
        if self.override and self.override.kind == Override.Kind.EXCUSE:
            return "Remove excuse"
        return "Remove grade" if self.grading.is_manual else "Remove override"


def can_have_override(target: Target) -> bool:
    return isinstance(target, Team) or target.role == CourseRole.STUDENT
