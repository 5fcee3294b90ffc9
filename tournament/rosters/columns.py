"""What each column of a table seems to mean: by its heading, else by its cells."""

from __future__ import annotations

import re
from collections.abc import Sequence

from .headings import Meaning, key, meaning_of, rank_of
from .table import Table

GROUPING = (Meaning.TEAM, Meaning.GROUPS, Meaning.SECTION)
_NAMES = {Meaning.FIRST, Meaning.LAST, Meaning.NAME}
_SAMPLE = 200
_LOOKS = {
    Meaning.EMAIL: r".*@.*",
    Meaning.NUMBER: r"\d{5,}",
    Meaning.TEAM: r"(?i)(team|group|gruppe|équipe|groupe|equipo)[ \d_-].*",
    Meaning.LOGIN: r"[a-z]+\d+[a-z]*",
}


def guess(table: Table) -> list[Meaning]:
    """A meaning for each column; none twice."""
    sample = [cells for _, cells in table.rows[:_SAMPLE]]
    columns = [[row[at] for row in sample if row[at]] for at in range(len(table.header))]
    found = [Meaning.NOTHING] * len(columns)
    for at in sorted(range(len(columns)), key=lambda at: rank_of(table.header[at])):
        meaning = _by_heading(table.header[at], columns[at], table.header)
        if meaning not in found and not (meaning in GROUPING and set(GROUPING) & set(found)):
            found[at] = meaning
    is_foreign = sum(map(bool, found)) < 2
    for meaning, looks in _LOOKS.items():
        free = [at for at, cells in enumerate(columns) if not found[at] and _mostly(looks, cells)]
        if free and meaning not in found and (is_foreign or meaning == Meaning.EMAIL):
            found[free[0]] = meaning
    if is_foreign and not _NAMES & set(found):
        words = [
            at for at, cells in enumerate(columns) if not found[at] and _mostly(r"[^\d@]+", cells)
        ]
        names = [Meaning.LAST, Meaning.FIRST] if len(words) > 1 else [Meaning.NAME]
        for at, meaning in zip(words, names, strict=False):
            found[at] = meaning
    return [_beside(meaning, found) for meaning in found]


def doubts(table: Table, meanings: Sequence[Meaning]) -> list[str]:
    """What the instructor should look at."""
    if Meaning.LAST in meanings and not meaning_of(table.header[meanings.index(Meaning.LAST)]):
        return ["No heading says which column is the family name. Check that, please."]
    return []


def _by_heading(heading: str, cells: list[str], header: list[str]) -> Meaning:
    meaning, word = meaning_of(heading), key(heading)
    if word in ("id", "identifier", "identifiant") and _mostly(r"\D+[ /]\D*\d+", cells):
        return Meaning.NOTHING  # Moodle's "Participant 7701"
    is_running = not _mostly(r".{5,}", cells)
    if word in ("id", "number") and (is_running or {"Section", "SIS Login ID"} & set(header)):
        return Meaning.NOTHING  # of the list or of Canvas
    has_logins = Meaning.LOGIN in map(meaning_of, header)
    if word in ("studentid", "userid", "id") and not has_logins and _mostly("[a-z].*", cells):
        return Meaning.LOGIN  # Sakai
    return meaning


def _beside(meaning: Meaning, others: list[Meaning]) -> Meaning:
    """Beside one half of a name, "Name" is the other."""
    lacking = {Meaning.FIRST, Meaning.LAST} - set(others)
    if meaning != Meaning.NAME or len(lacking) == 2:
        return meaning
    return lacking.pop() if lacking else Meaning.NOTHING


def _mostly(pattern: str, cells: list[str]) -> bool:
    return 2 * sum(bool(re.fullmatch(pattern, cell)) for cell in cells) > len(cells)
