"""Deciding who gets the mark of a row: the people whom it lists, or else its team's members."""

from __future__ import annotations

from typing import NamedTuple

from tournament.classroom.tables.heading_phrases import parse_heading
from tournament.classroom.tables.headings import PERSONAL, Meaning
from tournament.classroom.tables.multi_person_rows import member_columns, people_in
from tournament.classroom.tables.table_reader import EMPTY_MARKS
from tournament.domain.courses.models import Enrolment

from .layout import TEAMS, MarksTable
from .students import StudentFinder

_NO_STUDENT = "is not a student of this course"

Unknown = list[tuple[str, str]]
"""Pairs of a text in the table and the reason why nobody gets a mark for it."""


class Recipient(NamedTuple):
    person: Enrolment
    team: str = ""  # set if the row names only the team
    is_by_name: bool = False


class RowReader:
    def __init__(self, layout: MarksTable, finder: StudentFinder) -> None:
        self._layout, self._finder = layout, finder
        self._groups = member_columns(layout.header, layout.meanings)
        self._people, self._teams = layout.columns(*PERSONAL), layout.columns(*TEAMS)
        self._sections = layout.columns(Meaning.SECTION)
        parsed = [parse_heading(layout.header[at]) for at in self._people]
        self._lists_members = all(one.member == "member" for one in parsed)
        self._has_unlabelled_partners = len(self._groups) > 1 and not all(
            one.meaning for one in parsed
        )
        self.doubts: set[str] = set()

    def label(self, cells: list[str]) -> str:
        texts = [cells[at] for at in self._people if cells[at]]
        return ", ".join(texts or [cells[at] for at in self._teams]) or "a row without a name"

    def read(self, cells: list[str]) -> tuple[list[Recipient], Unknown]:
        """Return a row's students and its unknown names. Raises Refusal if the row is ambiguous."""
        cells = ["" if text.lower() in EMPTY_MARKS else text for text in cells]
        found: dict[Enrolment, Recipient] = {}
        unknown: Unknown = []
        for person in people_in(self._layout.header, cells, self._groups):
            for text, student, is_by_name in self._finder.find(person):
                if student:
                    found.setdefault(student, Recipient(student, is_by_name=is_by_name))
                elif self._finder.is_only_typed(text):
                    unknown.append((text, "matches only unconfirmed details of an account"))
                else:
                    unknown.append((text, _NO_STUDENT))
        if len(found) > 1 and self._has_unlabelled_partners:
            self.doubts.add("Some rows list several students, who all get the row's mark.")
        # A team's members are often listed by their given names only.
        if not found and (not unknown or self._lists_members):
            for name in filter(None, (cells[at] for at in self._teams)):
                if self._people and not self._lists_members:
                    self.doubts.add("A row that names only a team applies to all of its members.")
                return self._members(name, " ".join(cells[at] for at in self._sections))
        if not (found or unknown):
            unknown.append((", ".join(filter(None, cells)), "names no student"))
        return list(found.values()), unknown

    def _members(self, name: str, section: str) -> tuple[list[Recipient], Unknown]:
        if not (team := self._finder.team(name, section)):
            return [], [(name, "is not a team of this course")]
        members = [Recipient(one, team.name) for one in self._finder.members(team)]
        return members, [] if members else [(name, "has no students")]
