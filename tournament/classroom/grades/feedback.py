"""Combining the explanation of a grade with the comments that a teacher has already written."""

from __future__ import annotations

import re

from django.db import models

from tournament.classroom.rosters.xlsx_reader import MAX_CELL_LENGTH
from tournament.results.exports.tables import FORMULA_STARTS

from .calculation import ABSENT, ABSENT_FROM_SERIES
from .gradebook import totals
from .platform_export.cells import raw_cell
from .platform_export.sheet import Sheet
from .preview import KEPT


class Feedback(models.TextChoices):
    ADD = "add", "Add the explanation of the grade and keep existing comments"
    REPLACE = "replace", "Replace existing comments with the explanation"
    NONE = "none", "Export grades only"


_SCORE = r"[\d.]{1,12} of [\d.]{1,12}"
_RANK = r"\d{1,4}(st|nd|rd|th) of \d+"
_STAGE = "( in the group stage(, counting removed opponents as wins)?)?"
_NUMBER = r"[\d.]{1,12}"
_DAY = r"\d\d? \w{3} \d{4}"
_OTHER_RUN = rf"{_DAY} \(({_NUMBER}|missed)\)"
_CONFIDENCE = r"with at least \d+% confidence on the layouts played( \(.{0,2000}?%\))?"
_CURRENT_WORDING = (
    rf"(Participation|Baselines beaten|Rank|Tournament points): {_SCORE} marks?\. The team"
    rf" (played with submission v\d+|ranked {_RANK}|won {_SCORE} possible points{_STAGE}"
    rf"|beat {_SCORE} baselines? {_CONFIDENCE})\. ?"
    rf"|Threshold reached: {_SCORE} marks?\. The team beat (no baseline|“.{{1,100}}?”)"
    rf" {_CONFIDENCE}\. ?"
    rf"|Late penalty: {_NUMBER} marks? deducted\. The submission was \d+ days? late, at {_NUMBER}%"
    r" of the maximum per day\.( A grade cannot go below 0\.)? ?"
    rf"|Best runs: {_SCORE} marks?\. The grade is the average of the best {_SCORE} runs?\. ?"
    rf"|Run of {_DAY} \(counts\): {_SCORE} marks?\. (Missed|Played for “.{{1,100}}?”)\. ?"
    rf"|Runs that do not count: {_OTHER_RUN}(, {_OTHER_RUN})*\. ?"
    rf"|{re.escape(ABSENT_FROM_SERIES)}"
    rf"|Total: {_SCORE}, scaled to {_SCORE}\."
    rf"|The team was (withdrawn|disqualified)\.|{re.escape(ABSENT)}"
)
# Gradebooks and published grades still contain the wording of earlier releases.
_EARLIER_WORDING = (
    rf"(Played with v\d+|\b{_RANK}|\b{_SCORE} points{_STAGE}"
    rf"|\b{_SCORE} baselines beaten with \d+ % confidence( on the layouts played)?"
    rf" \(.{{0,2000}}?%\)): {_SCORE}\. ?"
    rf"|Together {_SCORE}, which is {_SCORE}\."
    r"|Was in no team that played\."
)
_OVERRIDES = (
    rf"(Team|Individual) override: (set to {_SCORE}|[\d.]{{1,12}} marks? (added|deducted),"
    rf" (giving|limited to) {_SCORE})\. Comment: “[^”]{{1,2000}}”|{re.escape(KEPT)}"
)
_EXPLANATION = re.compile(
    f"{_OVERRIDES}|{_CURRENT_WORDING}|{_EARLIER_WORDING}|{totals.EXPLANATION_PATTERN}"
)
"""Matches grade explanations from earlier exports, so that they are not kept as comments."""


def teachers_comment(cell: str, explanation: str) -> str:
    """Return the text that a teacher wrote in a gradebook's feedback cell.

    When this site exports a grade, it adds an explanation of the grade to that cell. Both the
    current `explanation` and those from earlier exports are removed from the returned text.
    """
    if cell.startswith("'") and cell[1:].startswith(FORMULA_STARTS):
        cell = cell[1:]
    comment = _EXPLANATION.sub("", cell.replace(explanation, "")).strip()
    return "" if comment == "-" else comment


def combine(comment: str, explanation: str) -> str:
    # A comment such as "+1 for style" goes last, because at the start of a cell it would be escaped
    # as a formula.
    parts = (explanation, comment) if comment.startswith(FORMULA_STARTS) else (comment, explanation)
    return "\n".join(filter(None, parts))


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
