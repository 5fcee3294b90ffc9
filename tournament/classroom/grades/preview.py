"""Comparison of published grades with current ones, so that no grade is lowered by accident.

A recalculation never lowers or removes a published final grade by default. A provisional grade has
no such protection, or the first release of a series would be a minimum for all later ones.

The rule applies to the grade before overrides, so adding, changing or removing an override always
takes effect. So does a new disqualification or late penalty, because staff decided it. An excuse is
an override, so the result beneath it stays protected for the day when the excuse is removed.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from tournament.classroom.marks.text import format_score, rounded
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import EntryState

from .calculation import graded_tournaments
from .explanations import Explanation, Kind
from .grade_record import AnyGrade, GradeRecord
from .models import Grade, Grading
from .overrides import Mark, SchemeOverrides, apply, apply_to_student
from .stored_grades import Result
from .team_marks import DISQUALIFIED, LATE, Sanctions

KEPT = "Your earlier result was kept, because a recalculation would have lowered or removed it."
NO_TEAM = "none"


@dataclass(frozen=True)
class Change:
    """One student's published grade, and the grade that publishing would give the student.

    `recalculated` is the grade according to the current results. It is the same object as `new`,
    unless the published result is kept. `team` is the team that the grade is published with.
    `has_own_override` is True if the student, rather than the team, has an override.
    """

    person: Enrolment
    team: Team | None
    old: AnyGrade | None
    new: GradeRecord | None
    recalculated: GradeRecord | None
    has_own_override: bool = False

    @property
    def group(self) -> str:
        """The key under which the publishing form offers this grade."""
        return f"team-{self.team.pk}" if self.team else NO_TEAM

    @property
    def key(self) -> str:
        return f"student-{self.person.pk}"

    @property
    def keys(self) -> set[str]:
        return {self.group, self.key}

    @cached_property
    def changes_value(self) -> bool:
        return str(self.old) != str(self.new)

    @property
    def differs(self) -> bool:
        """True even if only the explanation changes, or the grade becomes final."""
        old, new = self.old, self.new
        if not (old and new):
            return old is not new
        is_same = (old.reason, old.is_provisional) == (new.reason, new.is_provisional)
        return self.changes_value or not is_same

    @cached_property
    def is_kept(self) -> bool:
        return self.new is not self.recalculated and str(self.new) != str(self.recalculated)

    @cached_property
    def is_lowered(self) -> bool:
        """True if publishing `new` lowers or removes the published grade. An excuse does not."""
        old, new = self.old, self.new
        if new and new.is_excused:
            return False
        return bool(old and (not new or new.value < rescaled(old.value, old.most, new.most)))

    @property
    def has_moved(self) -> bool:
        """True if the student is now graded with another team than in the published grade."""
        old, new = self.old, self.recalculated
        return bool(old and new and _team_of(old) and _team_of(old) != _team_of(new))

    @property
    def cause(self) -> str:
        return self.cause_given()

    def cause_given(self, correction: str = "", other_event: str = "") -> str:
        """Return a label that says why the recalculated grade differs from the published one.

        `correction` names a change to the team's own results since then, and `other_event` any
        other change to the graded tournaments. They are used only where the result has changed.
        """
        old, new = self.old, self.recalculated
        if not old:
            return ""
        if added := new and _new_sanctions(old, new.sanctions):
            is_late = all(key.startswith(LATE) for key in added)
            return "Late penalty" if is_late else "Team disqualified"
        if old.grading.is_manual:
            return _cause_in_manual_column(old, new, is_kept=self.is_kept)
        if not self.is_kept and (override := _override_change(old, self.new)):
            return override
        if old.entry and old.entry.state == EntryState.WITHDRAWN:
            return "Team withdrawn"
        if new and (runs := _new_runs(old)):
            if self.is_kept:
                return "Released before the last run"
            label = f"{len(runs)} new runs" if runs[1:] else f"New run ({runs[0].night:%-d %b})"
            return f"{label} and {correction.lower()}" if correction else label
        return _other_cause(old, new) or correction or other_event or "Results or marks changed"


@dataclass(frozen=True)
class Preview:
    """The grades that publishing would store now, compared with the published grades.

    `rows` has every student who has or would have a grade. If `is_pending`, the rows are based on
    outdated grades, which are being recalculated.
    """

    rows: list[Change]
    is_pending: bool = False

    @cached_property
    def grades(self) -> list[GradeRecord]:
        return [row.new for row in self.rows if row.new]

    @cached_property
    def changes(self) -> list[Change]:
        return [row for row in self.rows if row.changes_value]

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
        lower = _comparable(row.recalculated for row in self.kept)
        digest = hashlib.sha256()
        for person, value, reason in _comparable(self.grades) + lower:
            digest.update(f"{person} {value} {len(reason)} {reason}".encode())
        return digest.hexdigest()


class ReleasedResult(NamedTuple):
    """A student's released grade before overrides, scaled to the column's current maximum."""

    person: int
    team: int | None
    base: Mark | None


def compare(
    grading: Grading,
    published: Sequence[AnyGrade],
    calculated: Sequence[Grade | Result],
    overrides: SchemeOverrides,
    people: Mapping[int, Enrolment],
    teams: Mapping[int, Team],
    current_teams: Mapping[int, int],
) -> list[Change]:
    """Return a row for each student who has or would have a grade.

    `people` and `teams` are the course's, by primary key. `current_teams` maps each user's primary
    key to that of the user's team.
    """
    maximum = rounded(grading.most)
    before = {one.person_id: one for one in published}
    results = {one.person_id: one for one in calculated}
    bases = {
        one.person_id: Mark(one.value, _team_of(one), Explanation(one.reason, one.outline))
        for one in calculated
    }
    marks = apply(overrides, bases, maximum)

    def build(
        person: int, result: AnyGrade | Result | None, base: Mark | None, mark: Mark
    ) -> GradeRecord:
        grade = GradeRecord(
            grading,
            people[person],
            result.entry if result else None,
            teams.get(mark.team or 0),
            value=mark.value,
            most=maximum,
            reason=mark.explanation.text,
            outline=mark.explanation.outline,
            is_provisional=bool(result and result.is_provisional),
            is_excused=mark.is_excused,
            sanctions=result.sanctions if result else {},
        )
        if not base or base.explanation != mark.explanation:
            grade.base_value = base.value if base else None
            grade.base_reason, grade.base_outline = base.explanation if base else Explanation()
        return grade

    rows = []
    for pk in dict.fromkeys([*marks, *before]):
        old, mark, base = before.get(pk), marks.get(pk), bases.get(pk)
        new = recalculated = build(pk, results.get(pk), base, mark) if mark else None
        if old and is_protected(old, new.sanctions if new else None):
            released = ReleasedResult(pk, _team_of(old), _base_of(old, maximum))
            if kept := kept_mark(released, base, mark, overrides, maximum):
                new = build(pk, old, released.base, kept)
        graded_with = (_team_of(new) if new else None) or (_team_of(old) if old else None)
        team = teams.get(graded_with or current_teams.get(people[pk].user_id, 0))
        rows.append(Change(people[pk], team, old, new, recalculated, pk in overrides.people))
    return rows


def is_protected(old: AnyGrade, sanctions: Sanctions | None) -> bool:
    """Return True if the grade is final, and the recalculated grade's `sanctions` are not new."""
    return not (old.is_provisional or _new_sanctions(old, sanctions))


def kept_mark(
    old: ReleasedResult,
    base: Mark | None,
    mark: Mark | None,
    overrides: SchemeOverrides,
    maximum: Decimal,
) -> Mark | None:
    """Return a protected result with the current overrides, or None if it is not the higher one.

    `base` and `mark` are the recalculated grade before and after overrides. Releases and the
    gradebook both decide with this function, so they cannot disagree.
    """
    old_base = old.base
    if base and mark and old_base and old_base.value <= base.value and old_base.team == mark.team:
        return None  # the usual case: no lower result, to which the same overrides apply
    note = Explanation.detail(KEPT)
    noted = old_base and old_base._replace(explanation=old_base.explanation.followed_by(note))
    kept = apply_to_student(overrides, old.person, old.team, noted, maximum)
    return kept if _order(kept, old_base) > _order(mark, base) else None


def _new_sanctions(old: AnyGrade, sanctions: Sanctions | None) -> list[str]:
    """Return the keys of the sanctions that the published grade lacks, or has only in part."""
    if not sanctions:
        return []
    if old.sanctions is None:  # releases up to 0.2.0 recorded them only in the explanation
        wording = {LATE: "Late penalty: ", DISQUALIFIED: "The team was disqualified."}
        known = tuple(prefix for prefix, text in wording.items() if text in old.reason)
        return [key for key in sanctions if not key.startswith(known)]
    return [key for key, size in sanctions.items() if size > old.sanctions.get(key, 0)]


def _base_of(grade: AnyGrade, maximum: Decimal) -> Mark | None:
    """Return a published grade before overrides, scaled to the scheme's current maximum."""
    if (value := _result_of(grade)) is None:
        return None
    explanation = grade.explanation
    if grade.base_reason is not None:
        explanation = Explanation(grade.base_reason, grade.base_outline)
    scaled = rescaled(value, grade.most, maximum)
    if grade.most != maximum:
        line = (
            f"Total: {format_score(value, grade.most)}, scaled to {format_score(scaled, maximum)}."
        )
        explanation = explanation.followed_by(Explanation.line(line, kind=Kind.WHOLE))
    return Mark(scaled, _team_of(grade), explanation)


def _result_of(grade: AnyGrade | None) -> Decimal | None:
    """Return a grade's value before overrides, or None if it comes from overrides alone."""
    if grade is None:
        return None
    return grade.value if grade.base_reason is None else grade.base_value


def _override_change(old: AnyGrade, new: AnyGrade | None) -> str:
    """Return "" unless an override is certain to have changed the grade."""
    if new is None:
        return "Override removed" if _result_of(old) is None else ""
    before, after = (one.is_excused or one.value != _result_of(one) for one in (old, new))
    if before != after:
        return "Override added" if after else "Override removed"
    if _result_of(old) == _result_of(new):
        return "Override changed" if after else ""
    # An unchanged override adds the same marks, unless it is scaled or reaches a limit.
    is_exact = old.most == new.most and all(0 < one.value < one.most for one in (old, new))
    added = {one.value - (_result_of(one) or 0) for one in (old, new)}
    return "Override changed" if is_exact and len(added) > 1 else ""


def _other_cause(old: AnyGrade, new: AnyGrade | None) -> str:
    if new and _team_of(old) == _team_of(new):
        return "Maximum changed" if old.most != new.most else ""
    if _team_of(old):
        return "No longer graded with the same team"
    return "Now graded with this team" if new else "No result"


def _new_runs(old: AnyGrade) -> list[Tournament]:
    """Return the runs that a series has gained since the results in `old` were released."""
    if not old.grading.series_id or old.runs is None:
        return []
    return [run for run in graded_tournaments(old.grading) if run.pk not in old.runs]


def _cause_in_manual_column(old: AnyGrade, new: AnyGrade | None, *, is_kept: bool) -> str:
    if is_kept or (new and old.team_id and new.team_id and old.team_id != new.team_id):
        return f"Not in {old.team} when that team was marked"
    return "Changed by staff"


def rescaled(value: Decimal, old_maximum: Decimal, maximum: Decimal) -> Decimal:
    return rounded(value * maximum / old_maximum) if old_maximum else value


def _order(*marks: Mark | None) -> list[Decimal]:
    """Return a sort key in which no grade is lower than a grade of 0."""
    return [mark.value if mark else Decimal(-1) for mark in marks]


def _team_of(grade: AnyGrade | Result) -> int | None:
    return grade.team_id or (grade.entry.team_id if grade.entry else None)


def _comparable(grades: Iterable[AnyGrade | None]) -> list[tuple[int, str, str]]:
    return sorted((one.person_id, str(one), one.reason) for one in grades if one)
