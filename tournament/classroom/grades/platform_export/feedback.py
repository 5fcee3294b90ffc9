"""Combining the explanation of a grade with the comments that a teacher has already written.

An exported explanation stands between two fixed lines, and the next export replaces whatever is
between them. Gradebooks store these lines, so they must never change. They have no character that
HTML escapes or that starts a formula.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from django.db import models

from tournament.classroom.tables.cells import raw_cell
from tournament.classroom.tables.xlsx_reader import MAX_CELL_LENGTH
from tournament.results.exports.tables import FORMULA_STARTS

from .earlier_feedback import EarlierExplanations
from .sheet import Sheet

FIRST_LINE = "[Pacman grade explanation]"
LAST_LINE = "[End of Pacman grade explanation]"
# A platform may wrap these lines or change their spaces.
_FIRST, _LAST = (r"\s*".join(map(re.escape, line.split())) for line in (FIRST_LINE, LAST_LINE))
_EITHER = re.compile(f"{_FIRST}|{_LAST}", re.IGNORECASE)
_MARKED = re.compile(f"{_FIRST}(?:(?!{_FIRST}).)*?{_LAST}", re.IGNORECASE | re.DOTALL)


class Feedback(models.TextChoices):
    AUTO = "auto", "Add the explanation of the grade, unless teachers have written comments"
    ADD = "add", "Add the explanation of the grade and keep existing comments"
    REPLACE = "replace", "Replace existing comments with the explanation"
    NONE = "none", "Export grades only"


@dataclass(frozen=True)
class ExistingFeedback:
    """The contents of a gradebook's feedback cell."""

    comment: str = ""  # the text that a teacher wrote
    is_outdated: bool = False  # has an explanation other than the current one
    is_unclear: bool = False  # `comment` may include part of an exported explanation


def read_feedback(cell: str, explanation: str, earlier: EarlierExplanations) -> ExistingFeedback:
    """Separate a teacher's text from exported explanations. `explanation` is the current one.

    Text that may be a teacher's is always kept, even if `FIRST_LINE` or `LAST_LINE` is missing.
    """
    if cell.startswith("'") and cell[1:].startswith(FORMULA_STARTS):
        cell = cell[1:]
    if _EITHER.search(cell):
        outside = _MARKED.split(cell)
        parts = [part.strip() for text in outside for part in _EITHER.split(text)]
        comment, is_unclear = "\n".join(filter(None, parts)), len(parts) > len(outside)
    else:
        rest = cell.replace(explanation, "")
        comment, is_unclear = earlier.remove(rest).strip(), earlier.leaves_reason(rest)
    is_current = "".join(_inert(explanation).split()) in "".join(cell.split())
    return ExistingFeedback(
        comment="" if comment == "-" else comment,
        is_outdated=comment != cell.strip() and not is_current,
        is_unclear=is_unclear,
    )


def combine(comment: str, explanation: str) -> str:
    marked = f"{FIRST_LINE}\n{_inert(explanation)}\n{LAST_LINE}"
    # A comment such as "+1 for style" goes last, because at the start of a cell it would be escaped
    # as a formula.
    parts = (marked, comment) if comment.startswith(FORMULA_STARTS) else (comment, marked)
    return "\n".join(filter(None, parts))


def _inert(explanation: str) -> str:
    """Replace the brackets of any `FIRST_LINE` or `LAST_LINE` in the text with parentheses.

    A team's name or a staff comment could contain these lines, which delimit the explanation.
    """
    return _EITHER.sub(lambda found: f"({found[0][1:-1]})", explanation)


def cannot_keep_comments(sheet: Sheet, column: int) -> str:
    """Return the reason why exporting feedback could destroy existing comments, or "" if safe."""
    at = sheet.feedback(column)
    if at is None and sheet.existing(column):
        return (
            "This column already has grades, but your file does not include their comments. To add"
            " the grade explanations, export the gradebook again with feedback included."
        )
    comments = [] if at is None else [cells[at] for _, cells in sheet.people if raw_cell(cells, at)]
    if sheet.is_workbook and any(len(comment) >= MAX_CELL_LENGTH for comment in comments):
        return (
            f"The site cannot read comments longer than {MAX_CELL_LENGTH} characters from a "
            "workbook. To add the grade explanations, upload the export as a CSV file."
        )
    return ""
