"""The people of a table, line by line: whom to take, what to skip, what to ask. No database."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from django.core.exceptions import ValidationError
from django.core.validators import validate_email

from tournament.accounts.names import clean_email, same_name_key

from .columns import GROUPING
from .headings import GONE, STAFF, TOTALS, Meaning, key
from .table import Table

IDENTIFIERS = {"email": "address", "login": "login", "number": "number"}
"""What tells who somebody is, the surest first; never the name."""
LONGEST = 150
_ROUNDED = re.compile(r"\d([.,]\d+)?E\+?\d{1,2}", re.IGNORECASE)
_DATE = re.compile(r"\d\d?[.-] ?[^\W\d]{3,4}\.?|\d{4}-\d\d-\d\d.*|\d\d?[./]\d\d?[./]\d{2,4}")
_EMPTY = {"-", "\N{EN DASH}", "n/a", "#n/a", "#nv", "\\n"}
_WHOLE = "the name is kept whole, since nothing says where the given name ends"
_SUFFIX = re.compile(r"([JS]r\.?|II|III|IV)")


class Do(StrEnum):
    TAKE = "take"
    SKIP = "skip"
    ASK = "ask"


@dataclass
class Line:
    """`why` it is skipped or asked about; `choices` are the answers that a question has."""

    line: int
    text: str = ""
    first_name: str = ""
    last_name: str = ""
    email: str = ""
    login: str = ""
    number: str = ""
    group: str = ""
    is_staff: bool = False
    do: Do = Do.TAKE
    why: str = ""
    notes: list[str] = field(default_factory=list)
    choices: dict[str, str] = field(default_factory=dict)
    answer: str = ""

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
    answers: Mapping[int, str] | None = None,
) -> list[Line]:
    """`rule` makes missing addresses of LOGIN or NUMBER; `answers` are by the line's number."""
    lines: list[Line] = []
    seen: dict[tuple[str, str], Line] = {}
    for number, row in table.rows:
        cells = dict.fromkeys(Meaning, "")
        cells |= {m: c for m, c in zip(meanings, row, strict=True) if m and c.lower() not in _EMPTY}
        line = _line(number, cells, rule)
        line.why = "the header again" if row == table.header else _why_not(line, cells, row)
        if line.why:
            line.do = Do.SKIP
        else:
            line.answer = (answers or {}).get(number, "")
            _compare(line, seen, has_teams=Meaning.SECTION not in meanings)
        lines.append(line)
    return lines


def address_in(text: str) -> str:
    """The first valid e-mail address of a cell; "" if it has none."""
    found = re.search(r"(?:^|[<:,;]) ?([^\s<>:,;]+@[^\s<>,;]+)", clean_email(text))
    address = found[1].strip("'\".") if found else ""
    try:
        validate_email(address)
    except ValidationError:
        return ""
    return address if len(address) <= 254 else ""


def _line(number: int, cells: dict[Meaning, str], rule: str) -> Line:
    line = Line(number, text=" · ".join(filter(None, cells.values())))
    if given := cells[Meaning.IDENTIFIER]:
        kind = (
            Meaning.EMAIL if "@" in given else Meaning.NUMBER if given.isdigit() else Meaning.LOGIN
        )
        cells[kind] = cells[kind] or given
    line.first_name, line.last_name = (part[:LONGEST] for part in _names(line, cells))
    login, digits = (
        unicodedata.normalize("NFKC", cells[one]).lstrip("#'")
        for one in (Meaning.LOGIN, Meaning.NUMBER)
    )
    line.login = _fitting(line, "login", r"\w[\w.@+'\\-]{0,149}", login.lower())
    line.number = _number(line, digits)
    line.email = address_in(cells[Meaning.EMAIL])
    if cells[Meaning.EMAIL] and not line.email:
        line.notes.append(f"“{cells[Meaning.EMAIL]}” is no e-mail address")
    parts = {"LOGIN": line.login, "NUMBER": line.number}
    if rule and not line.email and all(value for word, value in parts.items() if word in rule):
        line.email = address_in(re.sub("LOGIN|NUMBER", lambda word: parts[word[0]], rule))
    line.group = next(filter(None, (cells[meaning] for meaning in GROUPING)), "")
    if _DATE.fullmatch(line.group):
        line.notes.append("a spreadsheet seems to have made a date of the team")
    # Stud.IP has roles under "Status", where others have whole sentences.
    status = cells[Meaning.STATUS]
    line.is_staff = bool(
        STAFF.search(key(cells[Meaning.ROLE] or ("" if " " in status else status)))
    )
    return line


def _names(line: Line, cells: dict[Meaning, str]) -> tuple[str, str]:
    whole = cells[Meaning.NAME]
    if cells[Meaning.FIRST] or cells[Meaning.LAST] or not whole:
        return cells[Meaning.FIRST], cells[Meaning.LAST]
    last, comma, first = whole.rpartition(", ")
    if comma and not _SUFFIX.fullmatch(first):
        return first, last
    line.notes.append(_WHOLE)
    return "", whole


def _number(line: Line, text: str) -> str:
    if _ROUNDED.fullmatch(text):
        line.notes.append("a spreadsheet has damaged the number (such as 2,6E+06): it is left out")
        return ""
    text = re.sub(r"^(\d{4,})[.,]00?$", r"\1", text)
    if re.fullmatch(r"\d{1,3}([ ,.'\u2019]\d{3})+", text):
        return re.sub(r"\D", "", text)[:LONGEST]
    return _fitting(line, "student number", r"(?=.*\d)\w[\w./-]{0,149}", text)


def _fitting(line: Line, what: str, pattern: str, text: str) -> str:
    if text and not re.fullmatch(pattern, text):
        line.notes.append(f"“{text}” is no {what}")
        return ""
    return text


def _why_not(line: Line, cells: dict[Meaning, str], row: list[str]) -> str:
    label = re.split(r"[:(\d]", next(filter(None, row), ""))[0]
    is_total = key(label) in TOTALS or label.lower().startswith("total ")
    is_named = all(re.match(r"\D", name) for name in (line.first_name, line.last_name))
    if is_total and not (is_named or address_in(cells[Meaning.EMAIL])):
        return "no person"
    if not line.keys:
        return "; ".join(["no address, login or number", *(n for n in line.notes if n != _WHOLE)])
    for said in (cells[Meaning.STATUS], cells[Meaning.ROLE]):
        if key(said) in GONE:
            return f"marked “{said}”"
    is_made_up = re.fullmatch(r"[0-9a-f]{40}|.*_previewuser", line.login)
    return "the platform's test student" if is_made_up and not line.number else ""


def _compare(line: Line, seen: dict[tuple[str, str], Line], *, has_teams: bool) -> None:
    """Holds a line against those before it, and notes whom it names."""
    shared = [one for one in line.keys if one in seen]
    person = line
    if shared and all(_is_same(line, seen[one]) for one in shared):
        person = seen[shared[0]]
        _join(line, person, has_teams=has_teams)
    elif shared:
        word = " and ".join(IDENTIFIERS[name] for name, _ in shared)
        line.why = f"has the {word} of line {seen[shared[0]].line}, but seems to be somebody else"
        line.choices = {"skip": "Leave this line out"}
        if len(shared) < len(line.keys):
            line.choices["take"] = f"Take the person without this {word}"
        line.do = Do(line.answer) if line.answer in line.choices else Do.ASK
        for name, _ in shared if line.do == Do.TAKE else ():
            setattr(line, name, "")
    if person.do == Do.TAKE:
        seen.update(dict.fromkeys(person.keys, person))


def _is_same(line: Line, other: Line) -> bool:
    mine, theirs = dict(line.keys), dict(other.keys)
    both = mine.keys() & theirs.keys()
    named_alike = not (line.name and other.name) or key(line.name) == key(other.name)
    return all(mine[name] == theirs[name] for name in both) and (named_alike or len(both) > 1)


def _join(line: Line, first: Line, *, has_teams: bool) -> None:
    line.do, line.why = Do.SKIP, f"the same person as line {first.line}"
    for name in ("first_name", "last_name", "group", *IDENTIFIERS):
        setattr(first, name, getattr(first, name) or getattr(line, name))
    if has_teams and line.group and same_name_key(line.group) != same_name_key(first.group):
        line.why = f"is in two teams: line {first.line} has another one"
        line.choices = {"first": first.group, "this": line.group}
        first.group = line.choices.get(line.answer, first.group)
        line.do = Do.SKIP if line.answer in line.choices else Do.ASK
