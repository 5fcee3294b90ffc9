"""Matching the rows of Moodle's grading worksheet to submissions that were imported from Moodle.

An anonymous worksheet identifies nobody. Only a participant number or a group's name links a row to
a downloaded submission.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from tournament.classroom.grades.models import Grade
from tournament.classroom.submission_downloads.formats.moodle import ANONYMOUS, cleaned_name
from tournament.classroom.tables import moodle
from tournament.classroom.tables.headings import Meaning, normalise
from tournament.classroom.tables.table_reader import cell_text
from tournament.classroom.tables.team_cells import is_placeholder
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.models import ImportedSubmitter, Membership, Team

from .sheet import Sheet


@dataclass(frozen=True)
class Match:
    """The grade of a row's submission. Without a grade, `note` gives the reason."""

    grade: Grade | None = None
    note: str = ""
    is_memberless: bool = False


class ParticipantIndex:
    """An index of grades by Moodle participant number or group name.

    `memberless` has the grades of the teams that played without members, by the team's ID.
    """

    def __init__(
        self, course_id: int, sheet: Sheet, grades: Sequence[Grade], memberless: Mapping[int, Grade]
    ) -> None:
        columns = {meaning: at for at, meaning in sheet.meanings.items()}
        self._group, self._name = columns.get(Meaning.TEAM), columns.get(Meaning.NAME)
        self._memberless = memberless
        self._teams = {one.pk: one for one in Team.objects.filter(course=course_id)}
        imported = ImportedSubmitter.objects.filter(course=course_id, team__isnull=False)
        self._submitters = {one.key: one for one in imported}
        members = Membership.objects.filter(course=course_id).values_list("user", "team")
        current: dict[int, int] = dict(members)
        self._grades: defaultdict[int | None, list[Grade]] = defaultdict(list)
        for grade in grades:
            self._grades[graded_team(grade) or current.get(grade.person.user_id)].append(grade)
        self._groups: defaultdict[str, set[str]] = defaultdict(set)
        if self._group is not None:
            for _, cells in sheet.people:
                group = cell_text(cells, self._group)
                self._groups[_loose_key(group)].add(group)

    def find(self, cells: list[str]) -> Match:
        if self._group is not None:
            group = cell_text(cells, self._group)
            if not group or is_placeholder(group):
                return Match(note="This participant is in no group.")
            if team := self._team_of_group(group):
                return self._match(team)
            return Match(note=f"No single team matches the group “{group}”.")
        submitter = self._submitter(cells)
        if submitter is None or submitter.team_id is None:
            return Match(note="No submission with this participant number has been imported.")
        return self._match(submitter.team_id, [*submitter.people])

    def _submitter(self, cells: list[str]) -> ImportedSubmitter | None:
        found = moodle.PARTICIPANT.fullmatch(cell_text(cells, 0))
        if not found:
            return None
        submitter = self._submitters.get(ImportedSubmitter.digest(f"moodle:{found[2]}"))
        # A group's download has group IDs in the same place, so the name must fit too.
        names = [found[1], *ANONYMOUS]  # the download's language may differ from the worksheet's
        names += [] if self._name is None else [cell_text(cells, self._name)]
        fitting = {
            ImportedSubmitter.digest([]),
            *(ImportedSubmitter.digest([normalise(name)]) for name in names),
        }
        return submitter if submitter and submitter.name in fitting else None

    def _team_of_group(self, group: str) -> int | None:
        """Return the team that received the group's submission, or else the one with its name."""
        found: set[int | None] = set()
        is_distinct = len(self._groups[_loose_key(group)]) == 1
        if is_distinct:
            names = {
                ImportedSubmitter.digest([normalise(one)])
                for one in (group, group.replace("&", "amp;"))
            }
            found = {one.team_id for one in self._submitters.values() if one.name in names}
        teams = self._teams.values()
        if len(found) != 1:
            found = {
                one.pk
                for one in teams
                if same_name_key(group) in (one.name_key, same_name_key(one.known_as))
            }
        if not found and is_distinct:
            found = {one.pk for one in teams if _loose_key(one.known_as) == _loose_key(group)}
        return found.pop() if len(found) == 1 else None

    def _match(self, team_id: int, people: Sequence[str] = ()) -> Match:
        """Return a team's grade, preferring the grades of the members with the IDs in `people`."""
        team = self._teams[team_id]
        if grade := self._memberless.get(team_id):
            note = f"“{team}” has no members, so its grade comes from the current results."
            return Match(grade, note, is_memberless=True)
        grades = self._grades[team_id]
        grades = [one for one in grades if str(one.person_id) in people] or grades
        if not grades:
            return Match(note=f"No member of “{team}” has a grade.")
        if len({(one.value, one.most, one.reason) for one in grades}) > 1:
            return Match(
                note=f"The members of “{team}” have different grades, and this row does not say"
                " which member it is. Enter this grade in Moodle."
            )
        return Match(grades[0], f"Matched to “{team}”.")


def graded_team(grade: Grade) -> int | None:
    return grade.entry.team_id if grade.entry else grade.team_id


def _loose_key(name: str) -> str:
    """Return a key that is the same for a group's name and its spelling in a download."""
    return normalise(cleaned_name(name)) or name
