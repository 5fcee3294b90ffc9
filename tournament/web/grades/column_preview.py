"""The texts of the preview of an import into a manual grading."""

from __future__ import annotations

from typing import NamedTuple

from tournament.classroom.grades.manual.import_plan import Award, Plan
from tournament.core.plurals import counted

_MAX_PROBLEMS = 20


class Row(NamedTuple):
    line: str
    student: str
    origin: str  # the cell, and the team if the row is a team's
    grade: str
    comment: str


class Preview(NamedTuple):
    problems: list[str]
    is_outdated: bool  # the instructor confirmed another plan
    summary: str
    button: str
    headings: str  # for components/table.html
    has_comments: bool
    rows: list[Row]


def preview_of(plan: Plan, confirmed: str) -> Preview:
    problems = plan.problems[:_MAX_PROBLEMS]
    if more := len(plan.problems) - len(problems):
        problems.append(f"{counted(more, 'more problem')}.")
    # Replacements come first, because they are the rows that lose something.
    awards = sorted(plan.awards.values(), key=lambda one: (not one.replaces, not one.is_change))
    replaced = sum(one.replaces for one in awards)
    counts = {
        "new": len(plan.changes) - replaced,
        "replaced": replaced,
        "unchanged": len(awards) - len(plan.changes),
    }
    summary = ", ".join(f"{count} {kind}" for kind, count in counts.items() if count)
    has_comments = any(one.comment or one.old_comment for one in awards)
    headings = "Student|Grade:num|In the table|Line:num"
    return Preview(
        problems,
        is_outdated=bool(confirmed) and plan.is_complete,
        summary=f"Grades: {summary}",
        button=f"Import {counted(len(plan.changes), 'grade')}",
        headings=f"{headings}|Comment" if has_comments else headings,
        has_comments=has_comments,
        rows=[*map(_row, awards)] if plan.is_complete else [],
    )


def _row(award: Award) -> Row:
    team, grade, comment = award.recipient.team, str(award.new), award.comment
    if award.old is not None:
        grade = f"{grade} (unchanged)" if award.old == award.new else f"{award.old} → {grade}"
    if award.old_comment not in ("", comment):
        comment = f"{comment or 'None'} (was: “{award.old_comment}”)"
    origin = f"{award.text} for {team}" if team else award.text
    return Row(str(award.line), str(award.recipient.person), origin, grade, comment)
