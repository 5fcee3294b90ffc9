"""Parsing the rows of a roster into people, each to be imported, skipped or asked about.

This module does not use the database.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum

from tournament.classroom.tables.headings import IDENTIFYING, Meaning, is_total
from tournament.classroom.tables.identifiers import (
    IDENTIFIERS,
    extract_email,
    without_leading_zeros,
)
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.lost_letters import LOST_LETTERS, has_lost_letters
from tournament.classroom.tables.multi_person_rows import (
    Person,
    members_by_line,
    names_in,
    resolve_address_columns,
    values_in,
)
from tournament.classroom.tables.roles import (
    Treatment,
    excluded_blocks,
    excluded_by_remark,
    treatments,
    value_of,
)
from tournament.classroom.tables.table_reader import EMPTY_MARKS, SPREADSHEET_ERROR, Table
from tournament.classroom.tables.team_cells import DATE, TeamCell, team_cells, team_key
from tournament.domain.accounts.name_search import Likeness, likeness
from tournament.domain.courses.models import MAX_TEXT

from .workbook_sheets import chosen_sheets

_ROUNDED = re.compile(r"\d([.,]\d+)?E\+?\d{1,2}", re.IGNORECASE)
_FORMULA = re.compile(r"[=+@].+|-.*[(!|].*")
_UNSPLIT_NAME_NOTE = (
    "the name could not be split into given name and family name, so it is stored as written"
)
_NO_ID = "no email address, login or student number"
_SUFFIX = re.compile(r"([JS]r\.?|II|III|IV)")


class LineAction(StrEnum):
    IMPORT = "take"
    SKIP = "skip"
    ASK = "ask"


@dataclass(eq=False)
class Line:
    """One person listed in a roster row.

    `reason` explains why the person is skipped or needs a decision from the instructor.
    """

    line: int
    position: int = 0  # index among the people in the row
    text: str = ""
    first_name: str = ""
    last_name: str = ""
    email: str = ""
    login: str = ""
    number: str = ""
    lti_id: str = ""  # the user ID, if the roster comes from a connected learning platform
    team: str = ""
    section: str = ""
    shared_rows: list[int] = field(default_factory=list)  # rows that also list teammates
    staff_role: str = ""  # as written in the roster
    action: LineAction = LineAction.IMPORT
    reason: str = ""
    notes: list[str] = field(default_factory=list)
    was_asked: bool = False
    has_login_as_email: bool = False  # the roster gives no other address
    has_several_names: bool = False  # although the identifiers belong to one person
    lacks_identifier: bool = False  # a named person who cannot be imported

    @property
    def id(self) -> str:
        """The string that identifies this person in the names of form fields."""
        return f"{self.line}-{self.position + 1}" if self.position else str(self.line)

    @property
    def is_staff(self) -> bool:
        return bool(self.staff_role)

    @property
    def group(self) -> str:
        return self.team or self.section

    @property
    def name(self) -> str:
        return f"{self.first_name} {self.last_name}".strip()

    @property
    def keys(self) -> list[tuple[str, str]]:
        return [(name, value) for name in IDENTIFIERS if (value := getattr(self, name))]


def read_lines(
    table: Table,
    meanings: Sequence[Meaning],
    rule: str = "",
    questions: Questions | None = None,
    lti_ids: Sequence[str] = (),
) -> list[Line]:
    """Return a `Line` for each person in the roster.

    `rule` is a template for missing email addresses, in which LOGIN and NUMBER are replaced by the
    person's login and student number. `lti_ids` has a learning platform's user ID for each row.
    """
    questions = questions or Questions()
    table = _without_empty_marks(chosen_sheets(table, questions), meanings)
    meanings = resolve_address_columns(table, meanings, questions)
    members = members_by_line(table, meanings, questions)
    teams = team_cells(table, meanings, questions)
    excluded = excluded_blocks(table, questions)
    remarks = excluded_by_remark(table, meanings, questions)
    rows: dict[Line, list[str]] = {}
    ids = {number: one for (number, _), one in zip(table.rows, lti_ids, strict=False)}
    for number, row in table.rows:
        if teams[number].is_heading:
            continue
        for position, person in enumerate(members[number].people):
            team = teams[number]
            if members[number].teams:
                team = replace(team, team=members[number].teams[position])
            line = _fill_line(Line(number, position), person, team, rule)
            line.lti_id = "" if position else ids.get(number, "")
            line.shared_rows = [number] if members[number].form_team else []
            line.reason = (
                "repeated header row" if row == table.header else _skip_reason(line, person, row)
            )
            if number in excluded and not line.reason:
                line.reason = f"listed under “{excluded[number]}”"
            remark = remarks.get(number)
            marked = [one for one in members[number].people if remark in one.values()]
            if remark and not line.reason and (not marked or person in marked):
                line.reason = f"marked “{remark}”"
            # A row with one cell is more likely a subheading than a person, unless it is a full
            # name.
            is_person = sum(map(bool, row)) > 1 or (" " in line.name and not is_total(line.name))
            line.lacks_identifier = is_person and bool(line.name) and line.reason.startswith(_NO_ID)
            rows[line] = row
    _apply_roles(
        {n: row for n, row in rows.items() if not n.reason}, table.header, meanings, questions
    )
    lines: list[Line] = []
    seen: dict[tuple[str, str], Line] = {}
    for line in rows:
        if line.reason:
            line.action = LineAction.SKIP
        # A sign-up form often has the sender's email address twice in one row.
        elif (first := _deduplicate(line, seen, questions)) is not line and first.line == line.line:
            continue
        lines.append(line)
    return lines


def _without_empty_marks(table: Table, meanings: Sequence[Meaning]) -> Table:
    """Return the table with placeholder cells such as "n/a" cleared, except in the team column.

    A blank team cell can mean "same team as the row above", whereas "n/a" means "no team".
    """

    def clean(meaning: Meaning, cell: str) -> str:
        return "" if meaning != Meaning.TEAM and cell.lower() in EMPTY_MARKS else cell

    rows = [(number, [*map(clean, meanings, row)]) for number, row in table.rows]
    return replace(table, rows=rows)


def _apply_roles(
    rows: dict[Line, list[str]],
    header: Sequence[str],
    meanings: Sequence[Meaning],
    questions: Questions,
) -> None:
    for at, meaning in enumerate(meanings):
        if meaning not in (Meaning.ROLE, Meaning.STATUS):
            continue
        values = {line: value_of(header[at], row[at]) for line, row in rows.items()}
        cells = [(value, bool(line.team)) for line, value in values.items()]
        chosen = treatments(at, header[at], meaning, cells, questions)
        for line, value in values.items():
            if chosen.get(value) == Treatment.EXCLUDE:
                line.reason = f"marked “{value}”" if value else f"“{header[at]}” is empty"
            elif chosen.get(value) == Treatment.STAFF:
                line.staff_role = value or "staff"


def _fill_line(line: Line, person: Person, team: TeamCell, rule: str) -> Line:
    cells = dict.fromkeys(Meaning, "")
    for meaning, text in person.items():
        if SPREADSHEET_ERROR.fullmatch(text):
            line.notes.append(f"“{text}” is a spreadsheet error and is ignored")
        else:
            first = values_in(meaning, text)[0] if meaning in IDENTIFYING else text
            cells[meaning] = " ".join(first.split())
    line.text = " · ".join(
        filter(None, [*(" ".join(c.split()) for c in person.values()), team.team])
    )
    if given := cells[Meaning.IDENTIFIER]:
        kind = (
            Meaning.EMAIL if "@" in given else Meaning.NUMBER if given.isdigit() else Meaning.LOGIN
        )
        cells[kind] = cells[kind] or given
    line.first_name, line.last_name = (part[:MAX_TEXT] for part in _names(line, cells))
    login, digits = (
        unicodedata.normalize("NFKC", cells[one]).lstrip("#'")
        for one in (Meaning.LOGIN, Meaning.NUMBER)
    )
    line.login = _validated(line, "login", r"\w[\w.@+'\\-]{0,149}", login.lower())
    line.number = _number(line, digits)
    line.email = extract_email(cells[Meaning.EMAIL])
    if cells[Meaning.EMAIL] and not line.email:
        line.notes.append(f"“{cells[Meaning.EMAIL]}” is not a valid email address")
    parts = {"LOGIN": line.login, "NUMBER": line.number}
    if rule and not line.email and all(value for word, value in parts.items() if word in rule):
        line.email = extract_email(re.sub("LOGIN|NUMBER", lambda word: parts[word[0]], rule))
    if not line.email and (address := extract_email(line.login)):
        line.email, line.has_login_as_email = address, True
    line.team, line.section = team.team, team.section
    if SPREADSHEET_ERROR.fullmatch(line.team):
        line.notes.append(f"“{line.team}” is a spreadsheet error and is ignored")
        line.team = ""
    line.has_several_names = not line.first_name and len(names_in(person.get(Meaning.NAME, ""))) > 1
    line.notes += _warnings(line, team)
    return line


def _warnings(line: Line, team: TeamCell) -> list[str]:
    found = [team.note] if team.note else []
    if "?" in line.name or has_lost_letters(f"{line.team} {line.section}"):
        found.append(LOST_LETTERS)
    if DATE.fullmatch(line.team):
        found.append("a spreadsheet program seems to have turned the team name into a date")
    for text in dict.fromkeys([line.first_name, line.last_name, line.team]):
        if _FORMULA.fullmatch(text):
            found.append(f"“{text}” looks like a formula, not a name; it is imported as text")
        elif text != line.team and "?" not in text and re.fullmatch(r"[\d\W]+|\S+@\S+", text):
            found.append("the name looks like a number or an email address; check the columns")
    return list(dict.fromkeys(found))


def _names(line: Line, cells: dict[Meaning, str]) -> tuple[str, str]:
    whole = cells[Meaning.NAME]
    if cells[Meaning.FIRST] or cells[Meaning.LAST] or not whole:
        return cells[Meaning.FIRST], cells[Meaning.LAST]
    last, comma, first = (part.strip() for part in whole.rpartition(","))
    is_several = len(names_in(whole)) > 1 and re.search(r"[;&]|,.*,| and ", whole)
    if comma and first and not (_SUFFIX.fullmatch(first) or is_several or _FORMULA.match(whole)):
        return first, last
    line.notes.append(_UNSPLIT_NAME_NOTE)
    return "", whole


def _number(line: Line, text: str) -> str:
    if _ROUNDED.fullmatch(text):
        line.notes.append(
            "the student number is ignored, because a spreadsheet program has rounded it (as in"
            " 2.6E+06)"
        )
        return ""
    text = re.sub(r"^(\d{4,})[.,]00?$", r"\1", text)
    if re.fullmatch(r"\d{1,3}([ ,.'\u2019]\d{3})+", text):
        return re.sub(r"\D", "", text)[:MAX_TEXT]
    return _validated(line, "student number", r"(?=.*\d)\w[\w./-]{0,149}", text)


def _validated(line: Line, label: str, pattern: str, text: str) -> str:
    if text and not re.fullmatch(pattern, text):
        line.notes.append(f"“{text}” is not a valid {label}")
        return ""
    return text


def _skip_reason(line: Line, person: Person, row: list[str]) -> str:
    is_named = all(re.match(r"\D", name) for name in (line.first_name, line.last_name))
    has_address = extract_email(person.get(Meaning.EMAIL, ""))
    if is_total(next(filter(None, row), "")) and not (is_named or has_address):
        return "summary row, not a person"
    if not (line.keys or (line.lti_id and line.name)):
        return "; ".join([_NO_ID, *(n for n in line.notes if n != _UNSPLIT_NAME_NOTE)])
    is_made_up = re.fullmatch(r"[0-9a-f]{40}|.*_previewuser", line.login)
    return "the learning platform's test student" if is_made_up and not line.number else ""


def _comparable(line: Line) -> list[tuple[str, str]]:
    return [(name, without_leading_zeros(value)) for name, value in line.keys]


def _deduplicate(line: Line, seen: dict[tuple[str, str], Line], questions: Questions) -> Line:
    """Merge or flag a line that shares an identifier with an earlier line.

    Returns the earlier line if both describe the same person, and otherwise `line` itself.
    """
    shared = [one for one in _comparable(line) if one in seen]
    person = line
    if shared and all(_is_same(line, seen[one]) for one in shared):
        person = seen[shared[0]]
        _merge_lines(line, person, questions)
    elif shared:
        word = " and ".join(IDENTIFIERS[name] for name, _ in shared)
        other = seen[shared[0]].line
        line.reason = f"has the same {word} as line {other}, but seems to be a different person"
        choices = {"skip": "Leave this line out"}
        if len(shared) < len(line.keys):
            choices["take"] = f"Import this person without this {word}"
        line.action = LineAction(_ask(line, choices, questions) or LineAction.ASK)
        for name, _ in shared if line.action == LineAction.IMPORT else ():
            setattr(line, name, "")
    if person.action == LineAction.IMPORT:
        seen.update(dict.fromkeys(_comparable(person), person))
    return person


def _ask(line: Line, choices: dict[str, str], questions: Questions) -> str:
    line.was_asked = True
    text = f"Line {line.line}: {line.name or line.text} {line.reason}."
    return questions.ask(f"line-{line.id}", f"line {line.line}", text, choices)


def _is_same(line: Line, other: Line) -> bool:
    mine, theirs = dict(_comparable(line)), dict(_comparable(other))
    both = mine.keys() & theirs.keys()
    is_named = line.name and other.name
    named_alike = not is_named or likeness(line.name, other.name) == Likeness.SAME
    return all(mine[name] == theirs[name] for name in both) and (named_alike or len(both) > 1)


def _merge_lines(line: Line, first: Line, questions: Questions) -> None:
    line.action, line.reason = LineAction.SKIP, f"the same person as line {first.line}"
    if not first.name:
        first.first_name, first.last_name = line.first_name, line.last_name
    for name in ("team", "section", *IDENTIFIERS):
        setattr(first, name, getattr(first, name) or getattr(line, name))
    first.shared_rows += line.shared_rows
    if line.team and team_key(line.team) != team_key(first.team):
        line.reason = f"is listed with a different team on line {first.line}"
        answer = _ask(line, {"first": first.team, "this": line.team}, questions)
        if answer == "this":
            first.team, first.section = line.team, line.section
        line.action = LineAction.SKIP if answer else LineAction.ASK
