"""Detection of what each column of a roster contains, from its heading or else from its cells."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from itertools import groupby

from tournament.domain.courses.models import TEAM_SIZE

from .heading_phrases import parse_heading
from .headings import IDENTIFYING, NAMES, PERSONAL, Meaning, heading_priority, meaning_of, normalise
from .moodle import is_worksheet
from .multi_person_rows import member_columns
from .platform_files import export_advice, is_participants_table
from .roles import MAX_VALUES, meaning_of_values
from .table_reader import Table
from .team_cells import has_team_word, is_numbered, team_key

_TEAMS = (Meaning.TEAM, Meaning.GROUPS)
_SAMPLE_ROWS = 200
_CELL_PATTERNS = {
    Meaning.EMAIL: r"(?s).*@.*",
    Meaning.NUMBER: r"\d{5,}|(?!19|20)\d{4}",
    Meaning.TEAM: r"(?i)(team|group|gruppe|équipe|groupe|equipo)[ \d_-].*",
    Meaning.LOGIN: r"[a-z]+\d+[a-z]*",
}
_NO_NAME = re.compile("^(course|section|account).*|^(major|program|programme|notes?|comments?)$")


def guess_meanings(table: Table) -> list[Meaning]:
    """Return the most likely meaning of each column of a roster.

    A meaning such as EMAIL occurs more than once if each row lists several people.
    """
    sample = [cells for _, cells in table.rows[:_SAMPLE_ROWS]]
    columns = [[row[at] for row in sample if row[at]] for at in range(len(table.header))]
    if len(columns) > 1 and all(map(_lists_a_team, table.header, columns)):
        return [Meaning.EMAIL] * len(columns)
    if table.header == [""] and any("@" in cell for cell in columns[0]):
        return [Meaning.EMAIL]  # regardless of how many rows are subheadings
    if is_worksheet(table.header, table.rows):
        return _worksheet_meanings(table, columns)
    found = guess_from_headings(table.header, columns)
    if is_participants_table(table):
        found[-1] = Meaning.GROUPS
    _guess_from_cells(table, columns, found)
    if Meaning.TEAM in found and Meaning.SECTION not in found:
        teams = [row[found.index(Meaning.TEAM)] for _, row in table.rows]
        for at in (at for at, meaning in enumerate(found) if not meaning):
            if _restarts_numbering([row[at] for _, row in table.rows], teams):
                found[at] = Meaning.SECTION
                break
    for number, person in enumerate(member_columns(table.header, found)):
        is_labelled = any(
            parse_heading(table.header[at]).member.strip("123456789") for at in person.values()
        )
        is_complete = NAMES.intersection(person) and person.keys() & IDENTIFYING
        for meaning, at in person.items():
            # "Email 2" without its own name column may be a second address. The instructor is asked
            # about it later.
            is_person = not number or is_labelled or is_complete
            found[at] = (
                _resolve_name_column(meaning, list(person)) if is_person else Meaning.NOTHING
            )
    return found


def duplicate_meaning(header: Sequence[str], meanings: Sequence[Meaning]) -> Meaning | None:
    """Return a kind of data that is in several columns but allowed in only one, if any."""
    chosen = Counter(Meaning.TEAM if one in _TEAMS else one for one in meanings)
    for meaning in (Meaning.TEAM, Meaning.SECTION):
        if chosen[meaning] > 1:
            return meaning
    for person in member_columns(header, meanings):
        for meaning, at in person.items() if person.keys().isdisjoint(IDENTIFYING) else ():
            if chosen[meaning] > 1 and not parse_heading(header[at]).member:
                return meaning
    return None


def column_warnings(
    table: Table, meanings: Sequence[Meaning], max_team_size: int = TEAM_SIZE
) -> list[str]:
    """Return warnings about the column meanings, for the instructor to check before importing."""
    found = []
    if (
        Meaning.LAST in meanings
        and not parse_heading(table.header[meanings.index(Meaning.LAST)]).meaning
    ):
        found.append("The family name column was guessed. Check that it is correct.")
    is_described = NAMES.intersection(meanings) or Meaning.EMAIL in meanings
    if not is_described and not any("@" in "".join(row) for _, row in table.rows):
        found.append(
            "This list has no names or email addresses, so the people on it will be shown by"
            " ID only and cannot be invited. If you can, export a list that includes both."
        )
    found += export_advice(table)
    for at, (heading, meaning) in enumerate(zip(table.header, meanings, strict=True)):
        is_named_team = parse_heading(heading).meaning in _TEAMS and not normalise(
            heading
        ).endswith("id")
        has_teams = set(_TEAMS).intersection(meanings)
        if not meaning and (
            is_named_team or (not has_teams and _may_be_teams(table, at, max_team_size))
        ):
            label = f"“{heading}”" if heading else at + 1
            found.append(
                f"Column {label} is ignored. If it contains team names, choose Team for it under"
                " Columns."
            )
        is_group = normalise(heading).endswith(("group", "gruppe"))
        if meaning == Meaning.SECTION and is_group and not has_teams:
            found.append(
                f"Column “{heading}” is read as class sections. If it contains team names, choose"
                " Team for it under Columns."
            )
        is_choice = meaning in (Meaning.ROLE, Meaning.STATUS)
        if is_choice and len({row[at] for _, row in table.rows}) > MAX_VALUES:
            found.append(
                f"Column “{heading}” has more than {MAX_VALUES} different values, so this page"
                " does not list them all. Anyone with an unlisted value is imported as a student."
            )
    return found


def _lists_a_team(heading: str, cells: list[str]) -> bool:
    """Return True for a column of email addresses under a heading such as "Team Owls"."""
    is_team = has_team_word(heading) and parse_heading(heading).meaning not in PERSONAL
    return is_team and _mostly_match(_CELL_PATTERNS[Meaning.EMAIL], cells)


def _restarts_numbering(values: list[str], teams: list[str]) -> bool:
    """Return True if a column divides the roster into groups that each have their own "Team 1"."""
    rows = [
        (v, team_key(t)) for v, t in zip(values, teams, strict=True) if v and t and is_numbered(t)
    ]
    blocks = [value for value, _ in groupby(value for value, _ in rows)]
    sizes = Counter(rows)
    uses = Counter(team for _, team in sizes)
    return (
        len(blocks) == len(set(blocks))
        and 5 * sum(size > 1 for size in sizes.values()) >= 4 * len(sizes)
        and 2 * sum(count > 1 for count in uses.values()) > len(uses)
    )


def _may_be_teams(table: Table, at: int, max_size: int) -> bool:
    """Return True if the values in column `at` divide the people into several team-sized groups."""
    sizes = Counter(row[at] for _, row in table.rows if row[at])
    fitting = sum(1 < size <= max_size for size in sizes.values())
    return fitting > 2 and 5 * fitting >= 4 * len(sizes)


def _worksheet_meanings(table: Table, columns: list[list[str]]) -> list[Meaning]:
    """Return the meanings for Moodle's grading worksheet.

    Its identifier and status describe a submission, and its last columns may contain any text.
    """
    found = [Meaning.NOTHING, *guess_from_headings(table.header[1:], columns[1:])]
    found = [one if one in PERSONAL or one in _TEAMS else Meaning.NOTHING for one in found]
    if Meaning.EMAIL not in found:
        emails = (_mostly_match(_CELL_PATTERNS[Meaning.EMAIL], cells) for cells in columns)
        if at := next((at for at, is_email in enumerate(emails) if is_email and not found[at]), 0):
            found[at] = Meaning.EMAIL
    if len(found) > 1 and not found[1] and not NAMES.intersection(found):
        found[1] = Meaning.NAME
    return found


def guess_from_headings(header: list[str], columns: list[list[str]]) -> list[Meaning]:
    """Guess each column's meaning from its heading. `columns` has samples of non-empty cells."""
    found = [Meaning.NOTHING] * len(columns)
    owners: dict[tuple[str, Meaning], str] = {}

    def priority(at: int) -> tuple[bool, bool, int]:
        is_group = (
            "team" not in normalise(header[at]) and parse_heading(header[at]).meaning in _TEAMS
        )
        return parse_heading(header[at]).is_secondary, is_group, heading_priority(header[at])

    for at in sorted(range(len(columns)), key=priority):
        meaning = _guess_column(header[at], columns[at], header)
        if meaning in _TEAMS and set(_TEAMS).intersection(found):
            # If there is also a "Team" column, "Group" means the class section.
            is_class = meaning_of(header[at]) == Meaning.TEAM and "team" not in normalise(
                header[at]
            )
            has_sections = any(parse_heading(other).meaning == Meaning.SECTION for other in header)
            meaning = Meaning.SECTION if is_class and not has_sections else Meaning.NOTHING
        owner = owners.setdefault(
            (parse_heading(header[at]).member, meaning), normalise(header[at])
        )
        is_repeated = meaning in PERSONAL and owner == normalise(header[at])
        if is_repeated or meaning not in found or meaning in (Meaning.ROLE, Meaning.STATUS):
            found[at] = meaning
    return found


def _guess_column(heading: str, cells: list[str], header: list[str]) -> Meaning:
    parsed, word = parse_heading(heading), normalise(heading)
    meaning, is_exact = parsed.meaning, bool(meaning_of(heading))
    if meaning == Meaning.NAME and (parsed.member or word == "student"):
        candidates = (Meaning.EMAIL, Meaning.NUMBER, Meaning.LOGIN)
        return next(
            (one for one in candidates if _mostly_match(_CELL_PATTERNS[one], cells)), meaning
        )
    if not is_exact and meaning == Meaning.EMAIL and not any("@" in cell for cell in cells):
        return Meaning.NOTHING
    if not is_exact and meaning in _TEAMS and _mostly_match("(?i)yes|no|ja|nein|true|false", cells):
        return Meaning.NOTHING
    if meaning == Meaning.SECTION and _mostly_match(
        "(?i)freshman|sophomore|junior|senior|grad.*", cells
    ):
        return Meaning.NOTHING
    if word in ("id", "number") and _is_row_number(cells, header):
        return Meaning.NOTHING
    has_logins = Meaning.LOGIN in map(meaning_of, header)
    is_id = word in ("studentid", "userid", "id", "uid", "sid")
    if is_id and not has_logins and _mostly_match("[a-z].*", cells):
        return Meaning.LOGIN  # Sakai puts logins under these headings
    return meaning


def _is_row_number(cells: list[str], header: list[str]) -> bool:
    """Return True if an "ID" column only numbers the rows or holds a platform's internal IDs."""
    if {"Section", "SIS Login ID"} <= set(header) or "SIS User ID" in header:
        return True
    if _mostly_match(r".{5,}", cells):
        return False
    # Microsoft Forms and handmade lists count from 1.
    return not _mostly_match(r".{3,}", cells) or (cells[0].isdecimal() and int(cells[0]) <= 1)


def _guess_from_cells(table: Table, columns: list[list[str]], found: list[Meaning]) -> None:
    """Guess the meanings of unrecognised columns from their cells, updating `found` in place."""
    is_foreign = sum(bool(one) and one != Meaning.SECTION for one in found) < 2

    def free(pattern: str) -> list[int]:
        return [
            at
            for at, cells in enumerate(columns)
            if not found[at] and not parse_heading(table.header[at]).is_third_party
            if _mostly_match(pattern, cells)
        ]

    for at, heading in enumerate(table.header):
        if heading and not found[at]:
            found[at] = meaning_of_values({row[at] for _, row in table.rows})
    for meaning, pattern in _CELL_PATTERNS.items():
        is_taken = set(_TEAMS if meaning == Meaning.TEAM else [meaning]).intersection(found)
        if not is_taken and (is_foreign or meaning in (Meaning.EMAIL, Meaning.TEAM)):
            for at in free(pattern):
                if meaning != Meaning.NUMBER or 2 * len(set(columns[at])) > len(columns[at]):
                    found[at] = meaning
                    break
    if is_foreign and not NAMES.intersection(found):
        words = [at for at in free(r"[^\d@]+") if not _NO_NAME.search(normalise(table.header[at]))]
        names = [Meaning.LAST, Meaning.FIRST] if len(words) > 1 else [Meaning.NAME]
        for at, meaning in zip(words, names, strict=False):
            found[at] = meaning


def _resolve_name_column(meaning: Meaning, others: list[Meaning]) -> Meaning:
    """Reinterpret a "Name" column that appears next to a given name or family name column."""
    lacking = {Meaning.FIRST, Meaning.LAST} - set(others)
    if meaning != Meaning.NAME or len(lacking) == 2:
        return meaning
    return lacking.pop() if lacking else Meaning.NOTHING


def _mostly_match(pattern: str, cells: list[str]) -> bool:
    return 2 * sum(bool(re.fullmatch(pattern, cell)) for cell in cells) > len(cells)
