"""Splitting roster rows that list several people, in separate columns or within one cell."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from tournament.core.plurals import counted

from .heading_phrases import parse_heading
from .headings import IDENTIFYING, NAMES, PERSONAL, Meaning
from .import_questions import Questions, examples
from .recipient_lists import EMAIL_ADDRESS, parse_recipients
from .table_reader import MAX_LINES, Table
from .team_cells import has_team_word

Columns = dict[Meaning, int]
"""The column indexes, by meaning, that describe one of the people in a row."""
Person = dict[Meaning, str]

_MAX_SEPARATE_QUESTIONS = 8
_SEPARATORS = r"\n|;| [&/+|] | (?:and|und|et) "
_NAMED_ADDRESS = re.compile(
    rf"[(\[]({EMAIL_ADDRESS.pattern})[)\]]|(?<= )[-\u2013] ({EMAIL_ADDRESS.pattern})"
)


@dataclass(frozen=True)
class Members:
    people: list[Person]
    form_team: bool = False  # the people form a team if the row names none
    teams: Sequence[str] = ()  # each person's team, if every team has its own columns


def member_columns(header: Sequence[str], meanings: Sequence[Meaning]) -> list[Columns]:
    """Group the columns with personal data by the person in the row that they describe.

    Columns are grouped by the label in their headings, such as "Member 2", or else by their order.
    """
    used = [(at, one, parse_heading(header[at]).member) for at, one in enumerate(meanings)]
    used = [column for column in used if column[1] in PERSONAL]
    repeats = Counter(meaning for _, meaning, label in used if not label)
    groups: list[tuple[str, Columns]] = []
    for at, meaning, label in used:
        is_repeated = not label and repeats[meaning] > 1
        free = [
            columns
            for other, columns in groups
            if meaning not in columns and (is_repeated or _is_same_member(label, other))
        ]
        if free:
            free[0][meaning] = at
        else:
            groups.append((label, {meaning: at}))
    return [columns for _, columns in groups]


def _is_same_member(label: str, other: str) -> bool:
    return label == other or {label, other} <= {"", "1", "member"}


def resolve_address_columns(
    table: Table, meanings: Sequence[Meaning], questions: Questions
) -> list[Meaning]:
    """Ask about each unused column with email addresses, and return the updated meanings."""
    found = list(meanings)
    for at, heading in enumerate(table.header):
        extra = [] if meanings[at] else _extra_addresses(table, meanings, at)
        if not extra:
            continue
        label = f"“{heading}”" if heading else str(at + 1)
        answer = questions.ask(
            f"addresses-{at}",
            f"column {label}",
            f"Column {label} has additional email addresses ({examples(extra)}). Whose are they?",
            {
                "ignore": "Ignore this column",
                "teammate": "They belong to teammates: import those people too",
                "own": "They belong to the students: use this column for their email addresses",
            },
            _address_default(table, meanings, at),
        )
        if answer == "own" and Meaning.EMAIL in found:
            found[found.index(Meaning.EMAIL)] = Meaning.NOTHING
        if answer in ("own", "teammate"):
            found[at] = Meaning.EMAIL
    return found


def _extra_addresses(table: Table, meanings: Sequence[Meaning], at: int) -> list[str]:
    used = [column for column, meaning in enumerate(meanings) if meaning in IDENTIFYING]
    return [
        address
        for _, row in table.rows
        for address in _addresses(row[at])
        if not any(address in _addresses(row[column]) for column in used)
    ]


def _address_default(table: Table, meanings: Sequence[Meaning], at: int) -> str:
    heading = parse_heading(table.header[at])
    cells = [row[at] for _, row in table.rows if row[at]]
    is_prose = 2 * sum(bool(parse_recipients(cell, MAX_LINES)) for cell in cells) < len(cells)
    if heading.is_third_party or heading.is_secondary or is_prose:
        return "ignore"
    return "teammate" if Meaning.TEAM in meanings and not NAMES.intersection(meanings) else ""


def members_by_line(
    table: Table, meanings: Sequence[Meaning], questions: Questions
) -> dict[int, Members]:
    """Return the people listed in each row, by line number.

    A row without any personal data still yields one person, who has no cells.
    """
    groups = member_columns(table.header, meanings)
    rows: dict[int, list[Person]] = {}
    doubtful: dict[int, list[Person]] = {}
    for line, row in table.rows:
        people = _cells_by_person(table.header, row, groups) or [{}]
        rows[line] = [part for person in people for part in _split(person)]
        if any(_has_one_name(person) and len(_split(person)) > 1 for person in people):
            doubtful[line] = people
    for line in _with_alternative_addresses(doubtful, questions):
        rows[line] = doubtful[line]
    several = [line for line, people in rows.items() if sum(map(_is_identified, people)) > 1]
    titles = _column_titles(table, groups) if Meaning.TEAM not in meanings else []
    answer = _ask_about_members(several, rows, meanings, titles, questions) if several else ""
    if answer == "columns":
        return {line: _by_columns(table, row, groups, titles) for line, row in table.rows}
    return {line: Members(people) for line, people in rows.items()} | {
        line: Members(rows[line][:1] if answer == "first" else rows[line], answer == "teams")
        for line in several
    }


def people_in(header: Sequence[str], row: Sequence[str], groups: Sequence[Columns]) -> list[Person]:
    """Return everyone whom a row lists. `groups` are the table's `member_columns`."""
    return [part for person in _cells_by_person(header, row, groups) for part in _split(person)]


def _cells_by_person(
    header: Sequence[str], row: Sequence[str], groups: Sequence[Columns]
) -> list[Person]:
    return [person for columns in groups if (person := _person(header, row, columns))]


def _column_titles(table: Table, groups: Sequence[Columns]) -> list[str]:
    """Return the titles above each person's columns if they could be team names, or else [].

    `groups` has the columns of each person in a row. At least two titles are needed, all different.
    """
    titles = []
    for columns in groups:
        above = [table.titles[at] for at in sorted(columns.values()) if table.titles]
        heading = table.header[min(columns.values())]
        is_title = len(columns) == 1 and parse_heading(heading).meaning not in PERSONAL
        title = heading if is_title else next(filter(None, above), "")
        if not title or parse_heading(title).meaning in PERSONAL:
            return []
        titles.append(title)
    return titles if len(set(titles)) == len(titles) > 1 else []


def _by_columns(
    table: Table, row: Sequence[str], groups: Sequence[Columns], titles: Sequence[str]
) -> Members:
    found = [
        (person, title)
        for columns, title in zip(groups, titles, strict=True)
        for person in _split(_person(table.header, row, columns))
        if person
    ]
    return Members([person for person, _ in found], teams=[title for _, title in found])


def _with_angle_brackets(text: str) -> str:
    """Rewrite "Al King (a@x.edu)" and similar forms as "Al King <a@x.edu>"."""
    name, _, last = text.rpartition(" ")
    # After a single word, the space may be a typing error within the address.
    if (
        " " in name
        and name.istitle()
        and not re.search("[@,;:]| -$", name)
        and EMAIL_ADDRESS.fullmatch(last)
    ):
        return f"{name} <{last}>"
    return _NAMED_ADDRESS.sub(lambda found: f"<{found[1] or found[2]}>", text)


def _person(header: Sequence[str], row: Sequence[str], columns: Columns) -> Person:
    person = {meaning: row[at] for meaning, at in columns.items() if row[at]}
    if Meaning.EMAIL in person:
        person[Meaning.EMAIL] = _with_angle_brackets(person[Meaning.EMAIL])
    # Under "Members", a comma between two full names does not mean "Last, First".
    if Meaning.NAME in person and re.search(
        r"(?i)(s|mitglieder)\W*$", header[columns[Meaning.NAME]]
    ):
        person[Meaning.NAME] = "; ".join(names_in(person[Meaning.NAME]))
    return person


def _ask_about_members(
    lines: list[int],
    rows: dict[int, list[Person]],
    meanings: Sequence[Meaning],
    titles: Sequence[str],
    questions: Questions,
) -> str:
    choices = {"teams": "Import everyone; people in the same row form a team"}
    if titles:
        choices["columns"] = (
            f"Import everyone; use the column headings as team names: {examples(titles)}"
        )
    if Meaning.TEAM not in meanings:
        choices["everyone"] = "Import everyone, without teams"
    choices["first"] = "Import only the first person in each row"
    people = filter(_is_identified, rows[lines[0]])
    named = examples(next(one[kind] for kind in IDENTIFYING if kind in one) for one in people)
    text = (
        f"Line {lines[0]} lists several people: {named}."
        if len(lines) == 1
        else f"{len(lines)} lines list several people. For example, line {lines[0]} has {named}."
    )
    # A plain block of email addresses does not imply any teams.
    is_block = [one for one in meanings if one] == [Meaning.EMAIL]
    default = "everyone" if is_block else "teams"
    if titles:
        default = "columns" if all(map(has_team_word, titles)) else ""
    return questions.ask("members", f"line {lines[0]}", text, choices, default)


def _with_alternative_addresses(rows: dict[int, list[Person]], questions: Questions) -> list[int]:
    """Ask whether rows with one name but several email addresses or IDs describe one person.

    Returns the line numbers of those that do.
    """
    batches = [[line] for line in rows] if len(rows) <= _MAX_SEPARATE_QUESTIONS else [list(rows)]
    found = []
    for lines in batches:
        cells = examples(" ".join(c.split()) for one in rows[lines[0]] for c in one.values())
        others = (
            f" The same applies to {counted(len(lines) - 1, 'other line')}."
            if len(lines) > 1
            else ""
        )
        answer = questions.ask(
            f"several-{lines[0]}",
            f"line {lines[0]}",
            f"Line {lines[0]} has one name but several email addresses or IDs: {cells}.{others}",
            {
                "one": "They belong to one person: use the first email address or ID",
                "several": "They belong to several people: import everyone",
            },
        )
        found += lines if answer != "several" else []
    return found


def _addresses(text: str) -> list[str]:
    return [*dict.fromkeys(address.lower().strip("'.") for address in EMAIL_ADDRESS.findall(text))]


def _is_identified(person: Person) -> bool:
    return any(kind in person for kind in IDENTIFYING)


def values_in(meaning: Meaning, text: str) -> list[str]:
    """Split a cell that lists several email addresses, logins or student numbers."""
    if meaning == Meaning.EMAIL:
        parts = _addresses(text)
        return parts if len(parts) > 1 else [text]
    spaces = "| " if meaning == Meaning.NUMBER else ""
    parts = [part.strip() for part in re.split(f"{_SEPARATORS}|,{spaces}", text) if part.strip()]
    pattern = r"\w*\d{4}\w*" if meaning == Meaning.NUMBER else r"[\w.@+-]{2,}"
    is_list = len(parts) > 1 and all(re.fullmatch(pattern, part) for part in parts)
    return parts if is_list else [text]


def names_in(text: str, meaning: Meaning = Meaning.NAME) -> list[str]:
    """Split a cell that lists several names. "Last, First" counts as one name."""
    parts = [part.strip(" ,") for part in re.split(_SEPARATORS, text) if part.strip(" ,")]
    by_commas = [piece.strip() for part in parts for piece in part.split(",")]
    is_list = meaning != Meaning.NAME or all(" " in piece for piece in by_commas)
    return by_commas if is_list else parts


def _count_people(person: Person) -> int:
    return max(len(values_in(kind, person.get(kind, ""))) for kind in IDENTIFYING)


def _has_one_name(person: Person) -> bool:
    counts = [len(names_in(person[kind], kind)) for kind in NAMES if kind in person]
    counts = counts or [1 for kind in IDENTIFYING if _is_single(kind, person.get(kind, ""))]
    return bool(counts) and max(counts) == 1


def _is_single(meaning: Meaning, text: str) -> bool:
    return bool(text) and len(values_in(meaning, text)) == 1


def _split(person: Person) -> list[Person]:
    """Return a `Person` for each one that the cells list. A single value goes to the first."""
    count = _count_people(person)
    people: list[Person] = [{} for _ in range(count)]
    for meaning, text in person.items():
        if count == 1:
            parts = [text]
        else:
            parts = names_in(text, meaning) if meaning in NAMES else values_in(meaning, text)
        if meaning != Meaning.EMAIL and len(parts) not in (1, count):
            continue  # the values cannot be matched to the people
        for one, part in zip(people, parts, strict=False):
            one[meaning] = part
    listed = parse_recipients(person.get(Meaning.EMAIL, ""), MAX_LINES)
    if len(listed) == count:
        for one, (_, (name, _address)) in zip(people, listed, strict=True):
            if name and not NAMES.intersection(one):
                one[Meaning.NAME] = name
    return people
