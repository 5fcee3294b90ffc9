"""The preview of a release: each student's released and new grade in one grading."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import cast

from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.rules import Decision, Mark
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry

NO_TEAM = "none"
_COMMENT = re.compile("Comment: “([^”]*)”")  # as `decision_text` writes it


@dataclass(frozen=True)
class Column:
    """A grading, with the teams and entries that its students' grades refer to, by ID."""

    grading: Grading
    teams: Mapping[int | None, Team]
    marks: list[Mark]

    @cached_property
    def entries(self) -> Mapping[int | None, Entry]:
        found = Entry.objects.in_bulk({mark.entry for mark in self.marks} - {None})
        for entry in found.values():
            if team := self.teams.get(entry.team_id):
                entry.team = team
        return found


class Change:
    """One student's released and new grade. The preview lists the student under `team`.

    `has_own_override` is True if the student, rather than the team, has an override.
    """

    def __init__(
        self,
        column: Column,
        person: Enrolment,
        team: Team | None,
        decision: Decision,
        has_own_override: bool = False,
    ) -> None:
        self.column, self.person, self.team = column, person, team
        self.old, self.new, self.recalculated = decision
        self.changes_value, self.is_kept = decision.changes_value, decision.is_kept
        self.is_lowered = self.changes_value and decision.is_lowered
        self.has_own_override = has_own_override

    @property
    def group(self) -> str:
        """The key of this grade's group in the release form, such as "team-7"."""
        return f"team-{self.team.pk}" if self.team else NO_TEAM

    @property
    def key(self) -> str:
        return f"student-{self.person.pk}"

    @property
    def keys(self) -> set[str]:
        return {self.group, self.key}

    @cached_property
    def comments(self) -> tuple[list[str], list[str]]:
        """The comments in the released and in the new grade, if the student has both."""
        old, new = self.old, self.new
        if not (old and new):
            return [], []
        return _COMMENT.findall(old.explanation.text), _COMMENT.findall(new.explanation.text)

    @property
    def is_changed(self) -> bool:
        """True if the student would get a new value or another comment."""
        return self.changes_value or self.comments[0] != self.comments[1]

    @property
    def differs(self) -> bool:
        """True if a release would change the value, the explanation or the provisional status."""
        old, new = self.old, self.new
        if not (old and new):
            return old is not new
        is_reworded = old.explanation.text != new.explanation.text
        return self.changes_value or is_reworded or old.is_provisional != new.is_provisional

    @property
    def has_moved(self) -> bool:
        """True if the student is now graded with another team than in the released grade."""
        old, new = self.old, self.recalculated
        return bool(old and new and old.team and old.team != new.team)

    def without_keeping(self) -> Change:
        decision = Decision(self.old, self.recalculated, self.recalculated)
        return Change(self.column, self.person, self.team, decision)

    def to_model(self, at: datetime | None = None, runs: list[int] | None = None) -> Grade:
        """Return the `new` grade, which must exist, as an unsaved `Grade` released at `at`."""
        mark = cast(Mark, self.new)
        grade = Grade(
            grading=self.column.grading,
            person=self.person,
            entry=self.column.entries.get(mark.entry),
            team=self.column.teams.get(mark.team),
            value=mark.value,
            most=mark.most,
            is_provisional=mark.is_provisional,
            is_excused=mark.is_excused,
            sanctions=mark.sanctions,
            published_at=at,
            runs=runs,
            basis=mark.basis,
        )
        grade.reason, grade.outline = mark.explanation
        if mark.result_explanation is not None:
            grade.base_value = mark.result
            grade.base_reason, grade.base_outline = mark.result_explanation
        return grade


@dataclass(frozen=True)
class Preview:
    """The grades that a release would store now, compared with the released grades.

    `rows` has every student who has or would have a grade. If `is_pending`, the rows are based on
    outdated grades, which are being recalculated.
    """

    rows: list[Change]
    is_pending: bool = False

    @cached_property
    def grades(self) -> list[Grade]:
        return [row.to_model() for row in self.rows if row.new]

    @cached_property
    def marks(self) -> dict[int, Mark]:
        """The new grades by enrolment ID, as `Mark` tuples, which are cheaper than models."""
        return {row.person.pk: row.new for row in self.rows if row.new}

    @cached_property
    def changes(self) -> list[Change]:
        return [row for row in self.rows if row.is_changed]

    @cached_property
    def kept(self) -> list[Change]:
        return [row for row in self.rows if row.is_kept]

    @cached_property
    def lowered(self) -> list[Change]:
        return [row for row in self.changes if row.is_lowered]

    @cached_property
    def unpublished(self) -> list[Change]:
        return [row for row in self.rows if not row.old]

    @cached_property
    def differs(self) -> bool:
        return any(row.differs for row in self.rows)

    @cached_property
    def digest(self) -> str:
        """The SHA-256 hex digest of the grades, used to check that they still match the preview."""
        lower = {row.person.pk: row.recalculated for row in self.kept if row.recalculated}
        digest = hashlib.sha256()
        for person, mark in sorted(self.marks.items()) + sorted(lower.items()):
            reason = mark.explanation.text
            digest.update(f"{person} {mark} {len(reason)} {reason}".encode())
        return digest.hexdigest()
