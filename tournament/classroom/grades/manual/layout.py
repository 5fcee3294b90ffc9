"""Finding a sheet's header, and the columns that name its students or teams.

Headings, email addresses and names are trusted first. A small number that matches a student number
is weak evidence, because it may be a mark or a row number.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property

from tournament.classroom.grades.gradebook.cell_values import is_cell_value
from tournament.classroom.grades.platform_export.platforms import sheet_of
from tournament.classroom.grades.platform_export.platforms.moodle_gradebook import MoodleGradebook
from tournament.classroom.grades.platform_export.sheet import Sheet
from tournament.classroom.tables import moodle
from tournament.classroom.tables.column_detection import guess_from_headings
from tournament.classroom.tables.heading_phrases import parse_heading
from tournament.classroom.tables.headings import (
    IDENTIFYING,
    NAMES,
    PERSONAL,
    Meaning,
    meaning_of,
    normalise,
)
from tournament.classroom.tables.multi_person_rows import names_in, values_in
from tournament.classroom.tables.table_reader import Rows, Unreadable, cell_text
from tournament.core.number_parsing import parse_score

from . import headings
from .sheet import SAMPLE_LINES, MarksFile
from .students import StudentFinder

TEAMS = (Meaning.TEAM, Meaning.GROUPS)
_SMALL_NUMBERS = 1000


@dataclass
class MarksTable:
    """A table of marks whose header and columns are identified. Rows have one cell per column."""

    name: str  # of the gradebook's column
    header: list[str]  # empty strings if the sheet has none
    above: Rows
    body: Rows
    maxima: Rows  # such as Canvas's "Points Possible"
    overlong: list[int]  # the lines with more cells than the header
    meanings: list[Meaning]
    doubt: str = ""  # a guess about the people that the instructor must see

    def title(self, column: int) -> str:
        return f"“{self.header[column]}”" if self.header[column] else f"column {column + 1}"

    def cells(self, column: int) -> list[str]:
        return [text for _, row in self.body if (text := row[column])]

    def columns(self, *meanings: Meaning) -> list[int]:
        return [at for at, one in enumerate(self.meanings) if one in meanings]

    def titles(self, column: int) -> set[str]:
        """Return the column's normalised heading, with and without notes like "(out of 20)"."""
        platform = self.platform_of(column)
        others = platform.titles(column) if platform else []
        return headings.titles(self.header[column]).union(map(normalise, others)) - {""}

    def is_titled(self, column: int) -> bool:
        return normalise(self.name) in self.titles(column)

    def platform_of(self, column: int) -> Sheet | None:
        """Return this table as a platform's export, if it is one and has grades in `column`."""
        return self._platform if self._platform and column in self._platform.items else None

    @cached_property
    def _platform(self) -> Sheet | None:
        with suppress(Unreadable):
            rows = sorted([*self.maxima, *self.body])
            sheet = sheet_of(self.header, rows, has_semicolons=False, width=len(self.header))
            sheet.validate()
            # Any table with email addresses passes for Moodle's gradebook.
            if not isinstance(sheet, MoodleGradebook) or moodle.has_known_items(self.header):
                return sheet
        return None


def layout_of(sheet: MarksFile, finder: StudentFinder, name: str) -> MarksTable:
    width = max(len(cells) for _, cells in sheet.rows)
    padded = [(line, cells + [""] * (width - len(cells))) for line, cells in sheet.rows]
    maxima = {line: cells for line, cells in padded if _is_maximum_row(cells, finder)}
    rows = [row for row in padded if row[0] not in maxima]
    start, has_header = _body_start(rows[:SAMPLE_LINES], finder, name)
    header = dict(sheet.rows)[rows[start - 1][0]] if has_header else []
    layout = MarksTable(
        name,
        header=[cell_text(header, at) for at in range(width)],
        above=rows[: start - has_header],
        body=rows[start:],
        maxima=list(maxima.items()),
        overlong=[line for line, cells in rows[start:] if header[1:] and any(cells[len(header) :])],
        meanings=[],
    )
    samples = [layout.cells(column)[:SAMPLE_LINES] for column in range(width)]
    layout.meanings = _meanings_of_headings(layout, samples)
    if not layout.columns(*IDENTIFYING):
        for at, meaning in _meanings_of_cells(layout, samples, finder).items():
            layout.meanings[at] = meaning
    if not layout.columns(*PERSONAL, *TEAMS):
        _use_small_numbers(layout, samples, finder)
    return layout


def _body_start(rows: Rows, finder: StudentFinder, name: str) -> tuple[int, bool]:
    """Return the index of the first data row, and whether the row before it is a header.

    A row with a student's or team's marks always counts as data.
    """
    headers, starts = [], []
    for at, (_, cells) in enumerate(rows):
        texts = [text for text in cells if text]
        has_marks = any(map(is_cell_value, texts))
        is_listed = any(
            test(one, finder) for one in texts for test in (_is_identifier, _is_name, _is_team)
        )
        known = sum(meaning_of(one) in PERSONAL for one in texts)
        if len(texts) > 1 and not has_marks:
            known += sum(meaning_of(one) in TEAMS for one in texts)
            known += 0 if is_listed else sum(_is_heading(one, name) for one in texts)
        if known and not (is_listed and has_marks):
            headers.append((known, at))
        elif is_listed or has_marks:
            starts.append(at)
            if is_listed or headers:
                break
    if headers:  # A title such as "Name: Report" has fewer headings than the header.
        return max(headers)[1] + 1, True
    start = min(starts, default=0)
    return start, start > 0 and any(rows[start - 1][1][1:])


def _is_heading(text: str, name: str) -> bool:
    return bool(parse_heading(text).meaning) or normalise(name) in headings.titles(text)


def _is_maximum_row(cells: list[str], finder: StudentFinder) -> bool:
    label, *rest = [text for text in cells if text]
    if "@" in label or headings.maximum_subject(label) != "" or not any(map(is_cell_value, rest)):
        return False
    # "Max" is also a given name.
    texts = [label, *rest, *(f"{label} {text}" for text in rest)]
    return not any(
        test(one, finder) for one in texts for test in (_is_identifier, _is_name, _is_team)
    )


def _meanings_of_headings(layout: MarksTable, samples: list[list[str]]) -> list[Meaning]:
    def is_misleading(at: int, heading: str) -> bool:
        if normalise(heading) in ("id", "number"):
            return any(map(_is_small_number, samples[at]))
        if meaning_of(heading) in PERSONAL:
            return False
        # Marks may stand under a phrase such as "Team" or "Partner 1".
        is_member = bool(parse_heading(heading).member) and any(map(_is_small_number, samples[at]))
        return is_member or layout.is_titled(at) or layout.platform_of(at) is not None

    header = ["" if is_misleading(at, one) else one for at, one in enumerate(layout.header)]
    found = guess_from_headings(header, samples)
    return [Meaning.NOTHING if one in (Meaning.ROLE, Meaning.STATUS) else one for one in found]


def _meanings_of_cells(
    layout: MarksTable, samples: list[list[str]], finder: StudentFinder
) -> dict[int, Meaning]:
    """Find the columns of identifiers, names and teams by matching cells against the course.

    A first name can also be someone's username, so the reading that matches the most cells wins.
    """
    rows, names = layout.body[:SAMPLE_LINES], layout.columns(*NAMES)
    free = _unexplained_columns(layout)
    # A heading such as "Student" or "Name" may stand above names, logins, addresses or teams.
    unclear = free + [at for at in names if layout.meanings[at] == Meaning.NAME]

    def matches(is_match: Callable[[str, StudentFinder], bool], columns: list[int]) -> int:
        texts = (" ".join(cells[at] for at in columns).strip() for _, cells in rows)
        return sum(is_match(text, finder) for text in texts if text)

    def best(is_match: Callable[[str, StudentFinder], bool]) -> tuple[int, list[int]]:
        scores = {at: matches(is_match, [at]) for at in sorted(unclear)}
        top = max(scores.values(), default=0)
        found = [at for at, one in scores.items() if one == top or 2 * one > len(samples[at])]
        return top, found if top else []

    identified, identifiers = best(_is_identifier)
    named, whole_names = best(_is_name)
    parts = layout.columns(Meaning.FIRST, Meaning.LAST)
    pairs = [names] if parts else [[at, at + 1] for at in free if at + 1 in free]
    pair = max(pairs, key=lambda columns: matches(_is_name, columns), default=[])
    in_teams, teams = best(_is_team)
    found: dict[int, Meaning] = {}
    if (paired := matches(_is_name, pair)) > named:
        found = {} if parts else dict(zip(pair, [Meaning.FIRST, Meaning.LAST], strict=True))
    elif not names:
        found = dict.fromkeys(whole_names, Meaning.NAME)
    if identified and identified >= max(named, paired, in_teams):
        for at in identifiers:
            found[at] = Meaning.EMAIL if "@" in samples[at][0] else Meaning.IDENTIFIER
    if teams and not layout.columns(*TEAMS):
        is_taken = teams[0] in found or (teams[0] in names and named >= in_teams)
        found |= {} if is_taken else {teams[0]: Meaning.TEAM}
    return found


def _use_small_numbers(layout: MarksTable, samples: list[list[str]], finder: StudentFinder) -> None:
    """Read the first column as student numbers if any cell is one. Later columns may be marks."""
    at = next((at for at, cells in enumerate(samples) if cells), -1)
    if at in _unexplained_columns(layout) and any(map(finder.is_identifier, samples[at])):
        layout.meanings[at] = Meaning.NUMBER
        layout.doubt = f"The numbers in {layout.title(at)} are read as student numbers."


def _unexplained_columns(layout: MarksTable) -> list[int]:
    return [
        at
        for at in layout.columns(Meaning.NOTHING)
        if not (
            layout.is_titled(at)
            or headings.names_marks(layout.header[at], layout.name)
            or parse_heading(layout.header[at]).is_third_party
        )
    ]


def _is_small_number(text: str) -> bool:
    score = parse_score(text)
    return score is not None and score.number < _SMALL_NUMBERS


def _is_identifier(text: str, finder: StudentFinder) -> bool:
    if not text or _is_small_number(text):
        return False
    return "@" in text or finder.is_identifier(values_in(Meaning.IDENTIFIER, text)[0])


def _is_name(text: str, finder: StudentFinder) -> bool:
    return not _is_small_number(text) and any(map(finder.is_name, [text, *names_in(text)]))


def _is_team(text: str, finder: StudentFinder) -> bool:
    return bool(text) and not _is_small_number(text) and finder.is_team(text)
