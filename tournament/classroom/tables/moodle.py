"""Column layouts of Moodle's gradebook export and grading worksheet.

Moodle translates every heading, so known words are only a first hint. The order of the columns
and their contents are the same in every language.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import Enum, auto

from tournament.core.number_parsing import parse_number

from .cells import (
    column_of,
    is_number,
    is_text_column,
    is_timestamp_column,
    raw_cell,
    values_in,
)
from .headings import normalise
from .table_reader import Rows, cell_text

ALLOW_UPDATING = "Allow updating records that have been modified more recently"
"""The start of an option's label on the page that uploads a worksheet."""
PARTICIPANT = re.compile(r"([^\d@]{2,40})(\d+)")
FEEDBACK = re.compile(
    "(?i)feedback|commentaire|comentario|comentário|retroalimentaci|komentarz|rückmeldung|отзыв"
    "|フィードバック|反馈"
)
TOTAL = re.compile(
    r"(?i)^[^:\uff1a]*(\b(total|totale|summe|suma|razem|итого\w*)|gesamt|totaal|合計|总分)\b"
)
"""Matches a heading that may belong to a category total."""

_KNOWN_PARTICIPANT = re.compile(r"(Participant|Teilnehmer)\D{0,5}\d+")
_SUFFIX = re.compile(r"(.*?) ?[(\uff08]([^()\uff08\uff09]+)[)\uff09]")
_DOWNLOADED = re.compile("(?i)downloaded|geladen|téléchargement|descarga")


def _keys(words: str) -> frozenset[str]:
    return frozenset(map(normalise, words.split("|")))


_POINTS = _keys("Real|Punkte|Brut|Valeur|Reale|Cijfer|Echt|Reëel|Значение|実データ|分数")
_NOT_POINTS = _keys(
    "Percentage|Prozent|Prozentwert|Pourcentage|Porcentaje|Percentuale"
    "|Letter|Note|Notenstufe|Lettre|Letra|Lettera"
)
_TOTALS = _keys(
    "Course total|Category total|Kurs gesamt|Kategorie gesamt|Summe für den Kurs|Total du cours"
    "|Total de la catégorie|Total del curso|Total de categoría|Totale corso|Cursustotaal"
    "|Итоговая оценка за курс|コース合計|课程总分"
)
_IDENTIFIER = _keys("ID|Identifier|Identifiant|Identificador")
_GRADE = _keys("Grade|Bewertung|Note|Calificación")
_SCALE = _keys("Scale|Skala|Barème|Échelle|Escala|Schaal|Scala|Шкала")
_NO = _keys(
    "no|nein|non|nee|nie|ne|não|nej|nei|ei|nem|nu|hay\u0131r|нет|ні|όχι|否|いいえ|아니오|لا"
)


def split_heading(heading: str) -> tuple[str, str]:
    """Split a heading such as "Quiz (Real)" into "Quiz" and "Real". The suffix may be empty."""
    found = _SUFFIX.fullmatch(heading)
    return (found[1], found[2]) if found else (heading, "")


class _Display(Enum):
    POINTS = auto()
    FEEDBACK = auto()
    OTHER = auto()


@dataclass(frozen=True)
class Gradebook:
    person: list[int]
    items: list[int]
    feedback: dict[int, int]  # feedback column by grade column


def has_known_items(header: Sequence[str]) -> bool:
    return any(normalise(split_heading(heading)[1]) in _POINTS for heading in header)


def read_gradebook(header: Sequence[str], rows: Rows, known: Sequence[int]) -> Gradebook:
    """Classify the columns of a Moodle gradebook export as personal data, grades or feedback.

    `known` has the indexes of the columns that are already known to describe a person.
    """
    parts = [split_heading(heading) for heading in header]
    columns = [column_of(rows, at) for at in range(len(header))]
    # An item may be called "Team" or "Name". It then has a display type, like the other items.
    types = {
        normalise(suffix) for at, (_, suffix) in enumerate(parts) if suffix and at not in known
    }
    known = [at for at in known if normalise(parts[at][1]) not in types | _POINTS | _NOT_POINTS]
    rest = [at for at in range(len(header)) if at not in known]
    displays = _displays({at: parts[at] for at in rest if parts[at][1]}, columns)
    comments = [
        at
        for at in rest
        if displays.get(at) is _Display.FEEDBACK
        or (at not in displays and FEEDBACK.search(header[at]))
    ]
    items = [at for at, display in displays.items() if display is _Display.POINTS]
    plain = [at for at in rest if at not in displays and at not in comments]
    # Moodle puts the columns that describe a person first.
    end = min([*displays, max(known, default=0)])
    person = sorted([*known, *(at for at in plain if at < end and is_text_column(columns[at]))])
    if not has_known_items(header):  # a handmade file may have no display types
        items += [
            at
            for at in plain
            if at not in person and (at >= end or not displays)
            if not (is_timestamp_column(columns[at]) or _DOWNLOADED.search(header[at]))
        ]
    items = [at for at in sorted(items) if normalise(parts[at][0]) not in _TOTALS]
    subjects = {
        at: normalise(parts[at][0] if at in displays else FEEDBACK.sub("", header[at]))
        for at in comments
    }
    titles = {
        at: {*map(normalise, (parts[at][0].partition(":")[2], header[at], parts[at][0]))} - {""}
        for at in items
    }
    return Gradebook(person, items, _pair_feedback(titles, subjects))


def _pair_feedback(titles: dict[int, set[str]], subjects: dict[int, str]) -> dict[int, int]:
    """Return the feedback column of each grade column that has one.

    `titles` has the names of each grade column, and `subjects` has the name in each feedback
    column's heading. If grade columns share a name, feedback belongs to the nearest on its left.
    """
    found: dict[int, int] = {}
    for at, subject in subjects.items():
        named = [
            item for item in titles if subject in titles[item] or (not subject and len(titles) == 1)
        ]
        if named:
            found.setdefault(max((item for item in named if item < at), default=named[0]), at)
    return found


def _displays(parts: dict[int, tuple[str, str]], columns: list[list[str]]) -> dict[int, _Display]:
    """Classify columns as points, feedback or something else, and return the types by index.

    `parts` has each heading as (title, suffix). Columns with the same suffix get the same type.
    """
    cells: defaultdict[str, list[str]] = defaultdict(list)
    first_suffix: dict[str, str] = {}
    for at, (title, suffix) in parts.items():
        cells[suffix] += columns[at]
        first_suffix.setdefault(title, suffix)
    leading = set(first_suffix.values())
    found = {suffix: _display(suffix, texts, suffix in leading) for suffix, texts in cells.items()}
    return {at: found[suffix] for at, (_, suffix) in parts.items()}


def _display(suffix: str, texts: list[str], is_first: bool) -> _Display:
    """Classify the columns with this `suffix`, such as "Real", as points, feedback or other.

    `texts` are their cells. Moodle exports an assignment's columns in the order points, percentage,
    letter, feedback. `is_first` is True if some assignment starts with this suffix.
    """
    values = values_in(texts)
    if normalise(suffix) in _POINTS:
        return _Display.POINTS
    if FEEDBACK.search(suffix):
        return _Display.FEEDBACK
    if normalise(suffix) in _NOT_POINTS or (values and all(text.endswith("%") for text in values)):
        return _Display.OTHER
    if is_first:
        return _Display.POINTS if not values or any(map(is_number, values)) else _Display.OTHER
    is_letter = "-" in texts or (all(texts) and all(len(text) <= 2 for text in values))
    return _Display.OTHER if is_letter else _Display.FEEDBACK


@dataclass(frozen=True)
class Worksheet:
    """Column indexes of Moodle's grading worksheet. An index is None if the column is missing."""

    grade: int | None
    modified: int | None
    feedback: int | None
    maximum: Decimal | None = None
    has_scale: bool = False
    has_workflow: bool = False  # marking workflow, which holds grades back until their release

    def is_locked(self, cells: list[str]) -> bool:
        """Return True if the row's "Grade can be changed" cell is "No".

        Its position depends on Moodle's settings, so up to three cells after the grade are checked.
        """
        nearby = () if self.grade is None else range(self.grade + 1, self.grade + 4)
        columns = [at for at in nearby if at < (self.modified or 0)]
        return any(normalise(cell_text(cells, at)) in _NO for at in columns)


def is_worksheet(header: Sequence[str], rows: Rows) -> bool:
    """Return True for a grading worksheet in any language, even if columns have been deleted."""
    first = values_in(column_of(rows, 0))
    found = list(filter(None, map(PARTICIPANT.fullmatch, first)))
    if 2 * len(found) < len(first) or len({one[1] for one in found}) != 1:
        return False
    is_labelled = normalise(header[0]) in _IDENTIFIER and re.search(r".{5}[ /]", found[0][1])
    if is_labelled or _KNOWN_PARTICIPANT.fullmatch(found[0][0]):
        return True
    layout, stems = read_worksheet(header, rows), [split_heading(one)[0] for one in header]
    if layout.modified is None or found[0][1].islower() or found[0][1].isupper():  # a login
        return False
    # A roster is read without its empty columns, but has both of the times.
    return layout.grade is not None or stems.count(stems[layout.modified]) > 1


def read_worksheet(header: Sequence[str], rows: Rows) -> Worksheet:
    """Locate the columns of a Moodle grading worksheet.

    Moodle writes them in this order: personal details, grade, maximum grade or grading scale,
    "Grade can be changed", modification times, feedback.
    """
    suffixes = {at: normalise(split_heading(heading)[1]) for at, heading in enumerate(header)}
    times = [at for at, suffix in suffixes.items() if suffix and not FEEDBACK.search(header[at])]
    keys = [*map(normalise, header)]
    # "Last modified (grade)" repeats the heading of the grade column.
    repeated = [(keys.index(suffixes[at]), at) for at in times if suffixes[at] in keys[1:at]]
    grade: int | None
    modified: int | None
    if repeated:
        grade, modified = repeated[-1]
    else:
        grade = next((at for at, word in enumerate(keys) if word in _GRADE), None)
        # If the grade heading is known, a time column that does not repeat it belongs to the
        # submission.
        modified = times[-1] if times and grade is None and not has_known_items(header) else None
        grade = grade or _find_grade_column(rows, modified or 0)
    if grade is None or modified is None:
        return Worksheet(grade, modified, None)
    after = range(modified + 1, len(header))
    feedback = next((at for at in after if FEEDBACK.search(header[at])), min(after, default=None))
    limit = next((text for _, cells in rows if (text := raw_cell(cells, grade + 1))), "")
    has_scale = grade + 1 < modified and (keys[grade + 1] in _SCALE or _is_scale(limit))
    # The workflow's state is an extra column between the maximum and "Grade can be changed".
    has_workflow = min((at for at in times if at > grade), default=0) == grade + 4
    return Worksheet(grade, modified, feedback, parse_number(limit), has_scale, has_workflow)


def _is_scale(text: str) -> bool:
    """Return True if a cell describes a grading scale rather than a maximum number of points.

    Moodle lists the levels of a scale one per line. Old versions write a negative maximum instead.
    """
    return "\n" in text or (text.startswith("-") and is_number(text))


def _find_grade_column(rows: Rows, end: int) -> int | None:
    """Return the index of a worksheet's grade column, or None, without using the headings.

    Grades may be blank, so the search looks for the column just after them. That column has the
    same maximum grade or grading scale in every row, and is followed by a column of text.
    """
    for at in range(2, end - 1):
        text, *others = {raw_cell(cells, at) for _, cells in rows} - {""} or {""}
        is_maximum = is_number(text) and not is_text_column(column_of(rows, at - 1))
        if (
            not others
            and (is_maximum or _is_scale(text))
            and is_text_column(column_of(rows, at + 1))
        ):
            return at - 1
    return None
