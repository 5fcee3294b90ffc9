"""Choosing the columns of a sheet that have the marks, their maximum and the comments."""

from __future__ import annotations

from typing import NamedTuple

from django.utils.text import Truncator, capfirst

from tournament.classroom.grades.gradebook.cell_values import is_cell_value
from tournament.classroom.tables.headings import PERSONAL, Meaning
from tournament.classroom.tables.import_questions import Questions, examples

from . import headings
from .layout import TEAMS, MarksTable

MARKS_QUESTION = "marks_column"
_NONE = "none"
_EXAMPLES = 3


class Columns(NamedTuple):
    marks: int
    maximum: int | None
    comments: int | None
    unused: list[int]


def marks_candidates(layout: MarksTable) -> list[int]:
    free = layout.columns(Meaning.NOTHING)
    titled = [at for at in free if layout.is_titled(at)]
    with_marks = [at for at in free if any(map(is_cell_value, layout.cells(at)))]
    # Sakai puts the comments on "Report" under "* Report".
    return [at for at in titled if at in with_marks] or titled[:1] or with_marks


def choose_columns(
    layout: MarksTable, candidates: list[int], questions: Questions
) -> Columns | None:
    """Choose the marks, maximum and comment columns, or return None if the instructor must pick."""
    others = [at for at in layout.columns(Meaning.NOTHING) if layout.cells(at)]
    marks: int | None = candidates[0]
    if len(candidates) > 1 or not (
        layout.is_titled(candidates[0]) or _is_plain_list(layout, others)
    ):
        marks = _ask_for_marks(layout, candidates, questions)
    if marks is None:
        return None
    others = [at for at in others if at != marks]
    maximum = _maximum_column(layout, marks, others)
    comments = _comment_column(layout, marks, [at for at in others if at != maximum], questions)
    return Columns(marks, maximum, comments, [at for at in others if at not in (maximum, comments)])


def _is_plain_list(layout: MarksTable, others: list[int]) -> bool:
    """Return True for lines that have nothing but a student or team and then a mark."""
    if any(layout.header) or len(others) != 1 or others[0] < layout.columns(*PERSONAL, *TEAMS)[0]:
        return False
    cells = layout.cells(others[0])
    return len(cells) < 3 or cells != [str(number + 1) for number in range(len(cells))]


def _ask_for_marks(layout: MarksTable, candidates: list[int], questions: Questions) -> int | None:
    likely = [at for at in candidates if headings.names_marks(layout.header[at], layout.name)]
    text = "Which column has the marks?"
    if len(candidates) > 1 and not any(layout.header):
        text += " If a comma separates the cells, write 12.5 instead of 12,5."
    default = str(likely[0]) if len(likely) == 1 else ""
    answer = questions.ask(MARKS_QUESTION, "the marks", text, _choices(layout, candidates), default)
    return int(answer) if answer else None


def _maximum_column(layout: MarksTable, marks: int, others: list[int]) -> int | None:
    """Find the column that says what `marks` is out of.

    A plain "Max" heading describes the nearest column of numbers on its left.
    """
    subjects = {at: headings.maximum_subject(layout.header[at]) for at in others}
    rivals = [
        at for at in others if subjects[at] is None and any(map(is_cell_value, layout.cells(at)))
    ]
    for at in others:
        owner = max((one for one in [marks, *rivals] if one < at), default=marks)
        if subjects[at] == "" and owner != marks:
            subjects[at] = None
    return _about(layout, marks, subjects)


def _comment_column(
    layout: MarksTable, marks: int, others: list[int], questions: Questions
) -> int | None:
    """Ask which column has comments, and return it or None.

    Students read comments, so a column such as "Notes" or "Remarks" is never the default.
    """
    subjects = {at: headings.comment_subject(layout.header[at]) for at in others}
    platform = layout.platform_of(marks)
    default = platform.feedback(marks) if platform else None
    if default not in others:
        default = _about(layout, marks, subjects)
    texts = [at for at in others if at == default or not all(map(is_cell_value, layout.cells(at)))]
    if not texts:
        return None
    answer = questions.ask(
        f"comments-{marks}",
        "the comments",
        "Which column has comments for the students? They see them with their grade.",
        _choices(layout, texts) | {_NONE: "Import no comments"},
        _NONE if default is None else str(default),
        is_doubtful=default is None,
    )
    return None if answer == _NONE else int(answer)


def _about(layout: MarksTable, marks: int, subjects: dict[int, str | None]) -> int | None:
    """Return the column whose heading refers to the `marks` column, preferably on its right.

    `subjects` maps each candidate column to the title in its heading, such as "report" for "Report
    feedback". A heading without a title ("") is the second choice.
    """
    for wanted in (layout.titles(marks), {""}):
        if found := [at for at, subject in subjects.items() if subject in wanted]:
            return next((at for at in found if at > marks), found[0])
    return None


def _choices(layout: MarksTable, columns: list[int]) -> dict[str, str]:
    def sample(at: int) -> str:
        return examples(Truncator(text).chars(30) for text in layout.cells(at)[:_EXAMPLES])

    return {str(at): f"{capfirst(layout.title(at))} ({sample(at) or 'empty'})" for at in columns}
