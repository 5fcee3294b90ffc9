"""Finding the maximum that a sheet's plain numbers are out of."""

from __future__ import annotations

from decimal import Decimal

from tournament.classroom.tables.headings import is_total
from tournament.classroom.tables.import_questions import Questions
from tournament.core.number_parsing import format_number, parse_number, parse_score

from . import headings
from .columns import Columns
from .layout import MarksTable

_MAX_FRACTION = Decimal("1.5")  # 150%, as a spreadsheet stores it
_MAX_HINT = 1000  # A larger number in a heading is a year or an ID.


def out_of(
    layout: MarksTable, columns: Columns, maximum: Decimal, questions: Questions
) -> Decimal | None:
    """Return the maximum that plain marks such as "17" are out of, or None if it must be asked.

    `maximum` is the grading's maximum. It applies if nothing suggests another scale.
    """
    rows = [cells for _, cells in layout.body if not is_total(next(filter(None, cells)))]
    scores = [one for cells in rows if (one := parse_score(cells[columns.marks]))]
    if not (plain := [one.number for one in scores if one.out_of is None]):
        return maximum
    stated, top = _stated(layout, columns), max(plain)
    hints = {one.out_of for one in scores if one.out_of} | _hints(layout, columns.marks, top)
    if 0 < top <= min(_MAX_FRACTION, maximum / 2) and stated <= {100}:
        stated, hints = set(), {*stated, *hints, Decimal(1)}
    possible = sorted((stated or hints) | {maximum})
    if len(possible) == 1:
        return maximum
    answer = questions.ask(
        f"out_of-{columns.marks}",
        "the scale",
        f"What are the numbers in {layout.title(columns.marks)} out of?",
        {format_number(one): _choice(one, top, maximum, one in stated) for one in possible},
        format_number(*stated) if len(stated) == 1 else "",
    )
    return Decimal(answer) if answer else None


def _stated(layout: MarksTable, columns: Columns) -> set[Decimal]:
    at = columns.marks
    found = headings.stated_maxima(layout.header[at])
    texts = [] if columns.maximum is None else layout.cells(columns.maximum)[:1]
    for _, cells in layout.maxima:
        filled = [text for text in cells if text]
        # In "Maximum, 20", the number need not be above the marks.
        is_general = len(filled) == 2 and layout.meanings[cells.index(filled[1])]
        texts.append(filled[1] if is_general else cells[at])
    found |= {score.number for text in texts if (score := parse_score(text)) and score.number}
    if (platform := layout.platform_of(at)) and (most := platform.most(at)):
        found.add(most)
    return found


def _hints(layout: MarksTable, column: int, top: Decimal) -> set[Decimal]:
    """Return possible maxima from the heading, as in "Report (20)", and from the rows above it."""
    found = {
        one for _, cells in layout.above for text in cells for one in headings.stated_maxima(text)
    }
    if not layout.platform_of(column):
        found |= headings.numbers_in(layout.header[column]) - headings.numbers_in(layout.name)
    return {one for one in found if top <= one <= _MAX_HINT}


def _choice(scale: Decimal, example: Decimal, maximum: Decimal, is_stated: bool) -> str:
    label = f"Out of {format_number(scale)}{', as the table states' if is_stated else ''}"
    if scale == maximum:
        return f"{label}: keep the numbers as they are"
    before, after = (f"{float(one):g}" for one in (example, example * maximum / scale))
    return f"{label}: {before} becomes {after} of {format_number(maximum)}"


def apply_row_maxima(layout: MarksTable, columns: Columns) -> None:
    """Rewrite marks as fractions if the rows state different maxima."""
    if columns.maximum is None or len({*map(parse_number, layout.cells(columns.maximum))}) < 2:
        return
    for _, cells in layout.body:
        if parse_number(cells[columns.marks]) is not None:
            cells[columns.marks] += f"/{cells[columns.maximum]}"
