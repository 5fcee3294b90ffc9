"""Rosters that span several sheets of a workbook, such as one sheet for each class section."""

from __future__ import annotations

from dataclasses import replace

from tournament.classroom.tables.heading_phrases import SECTION_WORDS
from tournament.classroom.tables.headings import normalised_words
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.roles import is_exclusion
from tournament.classroom.tables.table_reader import Table


def chosen_sheets(table: Table, questions: Questions) -> Table:
    """Ask the instructor which sheets to import, and return the table with only their rows."""
    if not table.sheets:
        return table
    rows, sheets = [], []
    ends = [*(line for line, _ in table.sheets[1:]), table.rows[-1][0] + 1]
    for index, ((start, name), end) in enumerate(zip(table.sheets, ends, strict=True)):
        own = [row for row in table.rows if start <= row[0] < end]
        is_likely = not index or SECTION_WORDS.intersection(normalised_words(name))
        answer = questions.ask(
            f"sheet-{index}",
            f"the sheet “{name}”",
            f"Should the sheet “{name}” be imported?"
            f" On this page, its lines are numbered {start} to {own[-1][0]}.",
            {"import": "Yes, import it", "exclude": "No, leave it out"},
            "exclude" if is_exclusion(name) else "import" if is_likely else "",
        )
        if answer == "import":
            rows += own
            sheets.append((start, name))
    return replace(table, rows=rows, sheets=sheets)
