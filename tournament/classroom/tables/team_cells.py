"""Interpretation of a roster's team cells."""

from __future__ import annotations

import re
import zlib
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from django.core.exceptions import ValidationError

from tournament.core.plurals import counted
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.agents.models import MAX_TEAM_NAME

from .heading_phrases import SECTION_WORDS, TEAM_WORDS
from .headings import IDENTIFYING, Meaning, is_total, normalise, normalised_words
from .import_questions import Questions, examples, field_name
from .lost_letters import LOST_LETTERS, has_lost_letters
from .roles import is_exclusion
from .table_reader import Table

_NO_TEAM = re.compile(
    r"(no|notina?|without|keine?|keiner|ohne|aucune?|sans|pasde|sin|geen|needs?a?|lookingfora?)"
    r"(teams?|groups?|gruppen?|groupes?|equipe|equipo|grupos?|groep|partner)(yet|assigned)?"
    r"|tb[acd]|tobe(assigned|determined|decided|confirmed)|un(assigned|grouped|allocated|decided)"
    r"|not(yet)?(assigned|set|allocated|applicable)(yet)?|none(yet)?|notyet|na|nv|nan|(noch)?keine?s?"
    r"|nichtzugeordnet|nichtzugewiesen|nochoffen|aucune?|ninguno|ningun[oa]?(grupo|equipo)|sinasignar"
    r"|pordefinir|adefinir|non(affecte|attribue|assigne|assegnato)e?|nessun[oa]?(gruppo)?|nenhum"
    r"|sem(grupo|equipe)|senzagruppo|nietingedeeld|未分组|未分配|未定|无|なし|нет|безгруппы"
    r"|dropped|withdrawn|waitlist(ed)?"
    # Moodle's grading worksheet has these for people who are in no group or in several.
    r"|defaultgroup|standardgrupp?e?|standaardgroep|groupepardefaut|grupo(pordefecto|predefinido)"
    r"|группапоумолчанию|テフォルトクルーフ|默认小?组|預設群組"
    r"|(notamemberofany|memberofmorethanone)group.*"
)
_PERHAPS_NO_TEAM = re.compile(
    r"0+|x+|no|nein|nil|null|false|(working)?(solo|alone)|individual(ly)?|single|self|allein|einzeln"
    r"|seule?|pending|open|offen|unknown|random|any|later|missing|default"
)
_DITTO = {'"', "''", "\N{DITTO MARK}", "\N{RIGHT DOUBLE QUOTATION MARK}", "ditto", "dito"}
_DITTO |= {
    "same as above",
    "as above",
    "see above",
    "idem",
    "s.o.",
    "s. o.",
    "^",
    "↑",
    "同上",
}
_SECTION_LABEL = re.compile(r"[a-z]|\d+|mon|tues?|wed|thu|fri|\w+(day|tag)|mittwoch")
DATE = re.compile(
    r"\d\d?[.-] ?[^\W\d]{3,4}\.?|\d{4}-\d\d-\d\d.*|\d\d?[./]\d\d?[./]\d{2,4}"
    r"|(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)-\d\d"
)
"""Matches a team name such as 1-2 after a spreadsheet has converted it to a date."""


@dataclass
class TeamCell:
    line: int
    team: str
    section: str
    is_person: bool
    is_heading: bool = False  # the row only names the team of the rows below
    note: str = ""


def team_key(name: str) -> str:
    """Normalise a team name for comparison, so that "01", "1.0" and "Team 1" are the same team."""
    name = same_name_key(name)
    if found := re.fullmatch(r"([^()]+) \(0*([^()]+)\)", name):  # with a section
        return f"{team_key(found[1])} ({found[2]})"
    found = re.fullmatch(r"([^\W\d_]*)[ #_]*0*(\d+)([.,]0)?", name)
    if found and (not found[1] or normalise(found[1]) in TEAM_WORDS):
        return f"{found[1] or 'team'} {found[2]}"
    return name


def with_suffix(name: str, suffix: str) -> str:
    """Return "name (suffix)" as a team name.

    If that name is invalid or too long, the name is shortened and a checksum replaces the suffix,
    so that different inputs still give different names.
    """
    whole = f"{name} ({suffix})"
    try:
        return clean_title(whole, max_length=MAX_TEAM_NAME)
    except ValidationError:
        return f"{name[: MAX_TEAM_NAME - 9].strip()} ({zlib.crc32(whole.encode()) % 16**6:06x})"


def is_numbered(name: str) -> bool:
    """Return True for generic team names that any class section might use, such as "Team 1"."""
    label = re.sub(f"^({'|'.join(sorted(TEAM_WORDS))})", "", normalise(name))
    return bool(re.fullmatch(r"[a-z]?\d*|\d+[a-z]", label))


def team_cells(
    table: Table, meanings: Sequence[Meaning], questions: Questions
) -> dict[int, TeamCell]:
    """Return the team and class section of each row, by line number."""
    cells = []
    for line, row in table.rows:
        by_meaning = {one: text for one, text in zip(meanings, row, strict=True) if text}
        team = by_meaning.get(Meaning.TEAM) or by_meaning.get(Meaning.GROUPS, "")
        section = by_meaning.get(Meaning.SECTION, "")
        identifiers = [by_meaning[kind] for kind in IDENTIFYING if kind in by_meaning]
        # A single word in the column of email addresses or student numbers may be a team name.
        is_person = bool(identifiers) and (
            len(by_meaning) > 1
            or Meaning.LOGIN in by_meaning
            or bool(re.search(r"[@\d]", identifiers[0]))
        )
        if row == table.header:
            team, is_person = "", False
        cells.append(TeamCell(line, " ".join(team.split()), " ".join(section.split()), is_person))
    if Meaning.SECTION not in meanings:
        _use_subheadings_as_sections(cells, table)
    if Meaning.TEAM in meanings:
        _fill_down(cells, meanings, questions)
    elif Meaning.GROUPS not in meanings:
        _use_heading_rows(cells, table, questions)
    _clear_placeholders(cells, questions)
    return {cell.line: cell for cell in cells}


def _use_subheadings_as_sections(cells: list[TeamCell], table: Table) -> None:
    """Set each row's class section from the sheet name or from a subheading such as "Section A"."""
    sheets = dict(table.sheets)
    sheet = section = ""
    has_teams = any(cell.team and cell.is_person for cell in cells)
    for cell, (line, row) in zip(cells, table.rows, strict=True):
        if line in sheets:
            sheet, section = sheets[line], ""
        texts = [" ".join(text.split()).rstrip(":") for text in row if text]
        is_team = (cell.team and not has_teams) or (texts and has_team_word(texts[0]))
        if len(texts) == 1 and "@" not in texts[0] and not is_team:
            # "Lab A" and "Monday lab" are sections, but "Lab Rats" is a team.
            parts = normalised_words(texts[0])
            rest = [word for word in parts if word not in SECTION_WORDS]
            if len(rest) < len(parts) and rest and any(map(_SECTION_LABEL.fullmatch, rest)):
                section, cell.team, cell.is_person, cell.is_heading = texts[0], "", False, True
        cell.section = " ".join(filter(None, [sheet, section]))


def _blocks(cells: Sequence[TeamCell]) -> list[list[TeamCell]]:
    """Group each row that names a team with the following people whose team is blank or "ditto"."""
    blocks: list[list[TeamCell]] = []
    for cell in cells:
        if cell.team and cell.team.lower() not in _DITTO:
            blocks.append([cell])
        elif blocks and cell.is_person:
            blocks[-1].append(cell)
    return blocks


def _fill_down(cells: list[TeamCell], meanings: Sequence[Meaning], questions: Questions) -> None:
    blocks = _blocks(cells)
    for block in blocks:
        for above, cell in pairwise(block):
            cell.team = above.team if cell.team else ""  # a ditto mark
    blocks = [block for block in _blocks(cells) if not is_placeholder(block[0].team)]
    rows = Counter((block[0].section, team_key(block[0].team)) for block in blocks)
    named_once = [
        block
        for block in blocks
        if len(block) > 1 and rows[block[0].section, team_key(block[0].team)] == 1
    ]
    # In an ordinary roster most team names are repeated, and an empty cell means no team.
    if not named_once or sum(count > 1 for count in rows.values()) >= len(named_once):
        return
    identifying = [at for at, meaning in enumerate(meanings) if meaning in IDENTIFYING]
    is_first_column = meanings.index(Meaning.TEAM) < min(identifying)
    starts_list = not any(cell.is_person for cell in cells if cell.line < blocks[0][0].line)
    if not any(block[0].is_person for block in named_once):
        default = "fill"
    elif not starts_list or (len(named_once) == 1 and not is_first_column):
        default = "no"
    else:
        default = "fill" if len(named_once) > 1 and 2 * len(named_once) > len(blocks) else ""
    first = named_once[0]
    answer = questions.ask(
        "fill-down",
        f"line {first[1].line}",
        f"Some teams are named only once, with empty team cells below. For example, line"
        f" {first[0].line} has “{first[0].team}” and line {first[1].line} has no team.",
        {
            "fill": "If a team cell is empty, use the team from the previous row",
            "no": "If a team cell is empty, import the person without a team",
        },
        default,
    )
    if answer == "fill":
        _fill(blocks)


def _use_heading_rows(cells: list[TeamCell], table: Table, questions: Questions) -> None:
    """Ask whether rows with only a name give the team of the people listed below them."""
    headings = {}
    rows = [
        (cell, row)
        for cell, (_, row) in zip(cells, table.rows, strict=True)
        if row != table.header and not cell.is_heading
    ]
    for (cell, row), (following, _) in pairwise(rows):
        texts = [" ".join(text.split()).rstrip(":") for text in row if text]
        if len(texts) != 1 or not following.is_person or is_total(texts[0]) or "@" in texts[0]:
            continue
        if (not cell.is_person or has_team_word(texts[0])) and not is_exclusion(texts[0]):
            headings[cell.line] = texts[0]
    are_teams = all(map(has_team_word, headings.values()))
    if not headings or not (are_teams or (len(headings) > 1 and rows[0][0].line in headings)):
        return
    answer = questions.ask(
        "heading-rows",
        f"line {min(headings)}",
        f"Some lines have only a name: {examples(headings.values())}. Are these team names?",
        {
            "fill": "Yes, put the people listed below each name in that team",
            "no": "No, ignore these lines",
        },
        "fill" if are_teams else "",
    )
    if answer == "fill":
        for cell in cells:
            if cell.line in headings:
                cell.team, cell.is_person = headings[cell.line], False
        _fill(_blocks(cells))


def has_team_word(text: str) -> bool:
    return normalise(re.split(r"[\s\d:]", text)[0]) in TEAM_WORDS


def _fill(blocks: Sequence[Sequence[TeamCell]]) -> None:
    section = ""
    pairs = [pair for block in blocks for pair in pairwise(block)]
    spacing = min((below.line - above.line for above, below in pairs), default=1)
    gaps_end_teams = any(b[0].line - a[-1].line > spacing for a, b in pairwise(blocks))
    for block in blocks:
        first, has_ended = block[0], False
        section = first.section = first.section or section
        first.is_heading = not first.is_person and len(block) > 1
        for above, cell in pairwise(block):
            # People without a team are often listed last, after an empty row.
            is_gap = above.is_person and cell.line - above.line > spacing
            has_ended = has_ended or (is_gap and (gaps_end_teams or block is blocks[-1]))
            if has_ended:
                cell.note = f"no team, because an empty row ends “{first.team}”"
            else:
                cell.team, cell.section = first.team, cell.section or section


def is_placeholder(team: str) -> bool:
    is_mark = re.fullmatch(r"[-\u2010-\u2015?./_*() ]+|(?i:\\n)", team)
    return bool(is_mark or _NO_TEAM.fullmatch(normalise(team)))


def _clear_placeholders(cells: list[TeamCell], questions: Questions) -> None:
    sizes = Counter(cell.team.casefold() for cell in cells if cell.team and cell.is_person)
    is_team: dict[str, bool] = {}
    for cell in cells:
        name = cell.team.casefold()
        if name not in sizes:
            continue
        if name not in is_team:
            is_team[name] = not is_placeholder(name) and _confirm_team(cell.team, sizes, questions)
        if not is_team[name]:
            cell.note = f"“{cell.team}” is taken to mean no team" if normalise(name) else ""
            if has_lost_letters(name):
                cell.note = LOST_LETTERS
            cell.team = ""


def _confirm_team(team: str, sizes: Counter[str], questions: Questions) -> bool:
    name = team.casefold()
    if not _PERHAPS_NO_TEAM.fullmatch(normalise(team)):
        return True
    others = [size for other, size in sizes.items() if other != name]
    counts_from_zero = (
        name.isdigit() and name == next(iter(sizes)) and others.count(sizes[name]) > 2
    )
    answer = questions.ask(
        field_name("placeholder", name),
        f"the team “{team}”",
        f"“{team}” is listed as the team of {counted(sizes[name], 'person', 'people')}."
        " Is it a team name?",
        {"no": "No, it means that the person has no team", "team": "Yes, it is a team name"},
        "team" if counts_from_zero else "no",
    )
    return answer == "team"
