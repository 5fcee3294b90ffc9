"""Working out who gets which mark from a sheet, and what is left out, without saving anything."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from django.utils.text import Truncator, capfirst

from tournament.classroom.grades import overrides
from tournament.classroom.grades.gradebook.cell_values import (
    EXCUSE,
    CellValue,
    is_cell_value,
    parse_cell,
)
from tournament.classroom.grades.models import MAX_COMMENT, Grading, Override
from tournament.classroom.grades.rules import decide
from tournament.classroom.tables.headings import PERSONAL
from tournament.classroom.tables.import_questions import Question, Questions
from tournament.classroom.tables.lost_letters import LOST_LETTERS, has_lost_letters
from tournament.classroom.tables.table_reader import EMPTY_MARKS, SPREADSHEET_ERROR
from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal
from tournament.core.number_parsing import format_number, parse_score
from tournament.core.plurals import counted, listed
from tournament.domain.courses.models import Enrolment

from . import scale
from .columns import MARKS_QUESTION, Columns, choose_columns, marks_candidates
from .layout import TEAMS, MarksTable, layout_of
from .recipients import Recipient, RowReader
from .sheet import MarksFile
from .students import StudentFinder

_BLANKS = ("", "-", "\N{EN DASH}")


class Award(NamedTuple):
    """The grade that one student has after the import."""

    line: int
    recipient: Recipient
    text: str  # as in the table
    new: CellValue
    comment: str
    old: CellValue | None = None
    old_comment: str = ""

    @property
    def is_change(self) -> bool:
        return (self.new, self.comment) != (self.old, self.old_comment)

    @property
    def replaces(self) -> bool:
        return self.old is not None and self.is_change


@dataclass
class Plan:
    """The changes that an import would make. An empty cell leaves a student's grade alone."""

    grading: Grading
    questions: list[Question] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    source: str = ""  # names the column with the marks and their scale
    awards: dict[Enrolment, Award] = field(default_factory=dict)
    unknown: list[str] = field(default_factory=list)  # people and teams that are not in the course
    unused_columns: list[str] = field(default_factory=list)
    other_omissions: list[str] = field(default_factory=list)
    doubts: list[str] = field(default_factory=list)  # guesses that the instructor must see
    notes: list[str] = field(default_factory=list)

    @property
    def is_complete(self) -> bool:
        return not self.problems and all(one.answer for one in self.questions)

    @cached_property
    def changes(self) -> dict[Enrolment, Award]:
        return {person: one for person, one in self.awards.items() if one.is_change}

    @property
    def left_out(self) -> list[str]:
        return [*self.other_omissions, *self.unused_columns, *self.unknown]

    @cached_property
    def digest(self) -> str:
        """A hash of the planned changes, used to check that they still match the preview."""
        awards = [
            (person.pk, str(one.new), one.comment, str(one.old), one.old_comment)
            for person, one in self.awards.items()
        ]
        column = self.grading.name, format_number(self.grading.most)
        return repr_digest((column, awards, self.unknown))

    def needs_review(self, answers: Mapping[str, object]) -> bool:
        """Return True if the instructor must review the import before it is saved.

        That is so if it would replace a grade, or guess or skip something without confirmation.
        """
        is_answered = {one.name: one.answer == answers.get(one.name) for one in self.questions}
        return bool(
            self.doubts
            or self.other_omissions
            or (self.unknown and not answers.get("skips_unknown"))
            or (self.unused_columns and not is_answered.get(MARKS_QUESTION))
            or any(one.is_doubtful and not is_answered[one.name] for one in self.questions)
            or any(one.replaces for one in self.awards.values())
        )


def plan_import(
    grading: Grading, sheet: MarksFile, answers: Mapping[str, object] | None = None
) -> Plan:
    """Check every row. `answers` has the instructor's answers, by the name of the question."""
    questions = Questions(answers)
    finder = StudentFinder(grading.course_id, questions)
    layout = layout_of(sheet, finder, grading.name)
    plan = Plan(grading, questions.asked, other_omissions=list(sheet.unread))
    candidates = marks_candidates(layout)
    plan.doubts += _lost_letters(sheet)
    plan.problems = _layout_problems(layout, candidates)
    if plan.problems or not (columns := choose_columns(layout, candidates, questions)):
        return plan
    scale.apply_row_maxima(layout, columns)
    if not (out_of := scale.out_of(layout, columns, grading.most, questions)):
        return plan
    _describe_columns(plan, layout, columns, out_of)
    _read_rows(plan, layout, columns, finder, out_of)
    finder.ask_about_typed_details()
    if plan.is_complete and not plan.awards:
        plan.problems.append(
            f"No student of this course has marks in {layout.title(columns.marks)}."
        )
    _note_empty_cells(plan, layout, columns.marks)
    _compare_with_stored(plan, finder)
    _note_matches_and_rounding(plan, out_of)
    return plan


def _lost_letters(sheet: MarksFile) -> list[str]:
    lines = [str(line) for line, cells in sheet.rows if has_lost_letters(" ".join(cells))]
    where = f"{'line' if len(lines) == 1 else 'lines'} {listed(lines, 5)}"
    return [f"In {where}, {LOST_LETTERS}."] if lines else []


def _layout_problems(layout: MarksTable, candidates: list[int]) -> list[str]:
    if not layout.columns(*PERSONAL, *TEAMS):
        return [
            "No column names the students or teams of this course. Add one with email addresses,"
            " logins, student numbers or team names."
        ]
    if not (candidates or layout.overlong):
        return ["No column has marks. Put each student's marks in a cell of their own."]
    return [
        f"Line {line} has more cells than the header. If a comma separates the cells, write 12.5"
        " instead of 12,5."
        for line in layout.overlong
    ]


def _describe_columns(plan: Plan, layout: MarksTable, columns: Columns, out_of: Decimal) -> None:
    most = format_number(plan.grading.most)
    scales = {
        score.out_of or out_of
        for text in layout.cells(columns.marks)
        if (score := parse_score(text))
    }
    unit = f"out of {most}"
    if scales - {plan.grading.most}:
        found = listed([*map(format_number, sorted(scales))], 5)
        unit = f"converted from marks out of {found} to marks {unit}"
    plan.source = f"The marks come from {layout.title(columns.marks)}, and are {unit}."
    plan.unused_columns = [
        f"The column {layout.title(at)}." if layout.header[at] else f"{capfirst(layout.title(at))}."
        for at in columns.unused
    ]
    plan.doubts += filter(None, [layout.doubt])
    for line, cells in layout.above:
        text = f"Line {line} is above the header: {_shorten(', '.join(filter(None, cells)))}"
        (plan.other_omissions if any(map(is_cell_value, cells)) else plan.notes).append(text)


def _read_rows(
    plan: Plan, layout: MarksTable, columns: Columns, finder: StudentFinder, out_of: Decimal
) -> None:
    reader = RowReader(layout, finder)
    for line, cells in layout.body:
        text = cells[columns.marks]
        comment = "" if columns.comments is None else " ".join(cells[columns.comments].split())
        if comment in _BLANKS or SPREADSHEET_ERROR.fullmatch(comment):
            if comment not in _BLANKS:
                plan.other_omissions.append(f"Line {line}: the comment “{comment}”.")
            comment = ""
        if text in _BLANKS and not comment:
            continue
        if text in _BLANKS or text.lower() in EMPTY_MARKS or SPREADSHEET_ERROR.fullmatch(text):
            what = "a comment but no mark" if text in _BLANKS else f"“{text}” instead of a mark"
            plan.other_omissions.append(f"Line {line}: {_shorten(reader.label(cells))} has {what}.")
            continue
        try:
            recipients, unknown = reader.read(cells)
            plan.unknown += [f"Line {line}: {_shorten(who)} {why}." for who, why in unknown]
            if recipients:
                cell = parse_cell(text, plan.grading.most, out_of=out_of, rounds=True)
                _check_comment(plan, line, comment)
                for one in recipients:
                    _add(plan, Award(line, one, text, cell or EXCUSE, comment))
        except Refusal as refusal:
            plan.problems.append(f"Line {line}: {refusal}")
    plan.doubts += sorted(reader.doubts)


def _check_comment(plan: Plan, line: int, comment: str) -> None:
    if len(comment) > MAX_COMMENT:
        raise Refusal(
            f"The comment has more than {MAX_COMMENT} characters. Shorten it, or import none."
        )
    if comment.isdecimal() and not plan.doubts:
        plan.doubts.append(
            f"Line {line} has the comment “{comment}”. If a comma separates the cells, write 12.5"
            " instead of 12,5."
        )


def _add(plan: Plan, award: Award) -> None:
    """Add an award. A student may be on several rows, as partners are, if those rows agree."""
    person = award.recipient.person
    first = plan.awards.setdefault(person, award)
    if first.new != award.new or len({first.comment, award.comment} - {""}) > 1:
        raise Refusal(f"{person} is also on line {first.line}.")
    if award.comment and not first.comment:
        plan.awards[person] = award


def _note_empty_cells(plan: Plan, layout: MarksTable, column: int) -> None:
    if not (lines := [str(line) for line, cells in layout.body if cells[column] in _BLANKS]):
        return
    plan.notes.append(f"Lines without a mark change nothing: {listed(lines)}.")
    for at in layout.columns(*TEAMS) if layout.columns(*PERSONAL) else ():
        teams = [cells[at] for _, cells in layout.body if cells[column] not in _BLANKS]
        others = {cells[at] for _, cells in layout.body if cells[column] in _BLANKS}
        if all(teams) and len(set(teams)) == len(teams) and others & {"", *teams}:
            plan.doubts.append(
                "Each team has a mark on one line only, which counts for that line's student. To"
                " give it to all members, remove the columns that name students."
            )


def _compare_with_stored(plan: Plan, finder: StudentFinder) -> None:
    """Add the current grades to the plan. An old comment is kept only with its value."""
    grading = plan.grading
    decisions = decide({}, {}, overrides.of_grading(grading), grading.most)
    current = {pk: one.new for pk, one in decisions.items()}
    stored = dict(grading.overrides.exclude(person=None).values_list("person", "comment"))
    for person, award in plan.awards.items():
        if mark := current.get(person.pk):
            old_comment = stored.get(person.pk, "")
            old = EXCUSE if mark.is_excused else CellValue(Override.Kind.SET, mark.value)
            comment = award.comment or (old_comment if old == award.new else "")
            plan.awards[person] = award._replace(old=old, old_comment=old_comment, comment=comment)
    students = finder.current_students()
    if missing := [str(one) for one in students if not (one in plan.awards or one.pk in current)]:
        plan.notes.append(f"Still without a grade: {listed(missing)}.")


def _note_matches_and_rounding(plan: Plan, out_of: Decimal) -> None:
    if named := [str(person) for person, one in plan.awards.items() if one.recipient.is_by_name]:
        plan.notes.append(f"Matched by name alone: {listed(named, 5)}.")
    rounded = sum(
        score.number * plan.grading.most != one.new.value * (score.out_of or out_of)
        for one in plan.awards.values()
        if (score := parse_score(one.text))
    )
    if rounded:
        plan.notes.append(f"Rounded {counted(rounded, 'grade')} to two decimal places.")


def _shorten(text: str) -> str:
    text = " ".join(text.split())
    return Truncator(text).chars(80) if len(text) > 80 else text
