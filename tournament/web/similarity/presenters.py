"""Presenters for the similarity pages, on a site and in the `run` command's private folder."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from posixpath import basename
from typing import Any, NamedTuple

from django.utils import timezone

from tournament.classroom.similarity.comparison import Comparison, group_passages
from tournament.classroom.similarity.course_references import earlier_teams
from tournament.classroom.similarity.fingerprints import Files, Match, Pair, Passage
from tournament.classroom.similarity.groups import Group
from tournament.classroom.similarity.people import TeamPeople
from tournament.classroom.similarity.references import References
from tournament.classroom.similarity.sample_teams import Upload
from tournament.classroom.similarity.sources import code_of
from tournament.classroom.submission_downloads.tree import SOURCE_SUFFIX
from tournament.core.errors import Refusal
from tournament.core.plurals import counted, listed
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry, Tournament

MAX_PASSAGES, MAX_PASSAGE_LENGTH = 30, 20_000  # on the page of a pair or a group
_MAX_NAMED_REFERENCES, _MAX_PATHS = 3, 100


class Excerpt(NamedTuple):
    """A passage from the team or reference solution called `name`. Only a team has an `entry`."""

    name: str
    entry: Entry | None
    passage: Passage
    text: str

    @classmethod
    def of(cls, owner: Entry | str, code: Files, passage: Passage) -> Excerpt:
        lines = code[passage.file].split("\n")[passage.first - 1 : passage.last]
        text = "\n".join(lines)[:MAX_PASSAGE_LENGTH]
        if isinstance(owner, str):
            return cls(owner, None, passage, text)
        return cls(owner.team.name, owner, passage, text)

    @property
    def label(self) -> str:
        """The passage's location and first line. The line alone is often `def chooseAction`."""
        where = f"{basename(self.passage.file)}:{self.passage.first}-{self.passage.last}"
        return " ".join([where, *self.text.strip().splitlines()[:1]])


class GroupRow(NamedTuple):
    group: Group
    members: list[Entry]
    size: str
    references: str
    title: str


class Circumstances(NamedTuple):
    """Facts besides the code that help staff to judge why two sources are similar.

    `paths` locates the code in a reference solution. `people` have been members of both teams.
    """

    paths: str
    people: list[Enrolment]
    same_file: str


@dataclass
class Findings:
    """The result of a similarity check, with the entries and reference solutions that it compared.

    The `run` command passes no `tournament`, because its teams have no members.
    """

    result: Comparison
    all_entries: Sequence[Entry]
    references: References
    tournament: Tournament | None = None

    @cached_property
    def entries(self) -> dict[int, Entry]:
        return {entry.number: entry for entry in self.all_entries}

    @cached_property
    def names(self) -> dict[str, str]:
        return self.references.names()

    @property
    def pairs(self) -> list[tuple[Pair, Entry, Entry, Circumstances]]:
        teams, about = self.entries, self._circumstances
        return [
            (one, teams[one.first], teams[one.second], about(one.first, one.second))
            for one in self.result.pairs
        ]

    @property
    def matches(self) -> list[tuple[Match, Entry, str, Circumstances]]:
        teams, about = self.entries, self._circumstances
        return [
            (one, teams[one.team], self.names[one.reference], about(one.team, one.reference))
            for one in self.result.matches
        ]

    @cached_property
    def groups(self) -> list[GroupRow]:
        rows = []
        for group in self.result.groups:
            size = counted(len(group.teams), "team")
            if group.references:
                size += f" and {counted(len(group.references), 'reference solution')}"
            rows.append(self._group_row(group, size, f"Code that {size} share"))
        return rows

    @cached_property
    def samples(self) -> list[GroupRow]:
        rows = []
        for name, uploads, group in self.result.samples:
            source = (
                f"{name} (part of {counted(uploads, 'upload')})"
                if uploads
                else f"the baseline {name}"
            )
            size = counted(len(group.teams), "team")
            rows.append(self._group_row(group, size, f"Code from {source}, used by {size}"))
        return rows

    def overview(self) -> dict[str, Any]:
        """Return the context for `similarity/_findings.html`, except the `page` of pairs."""
        return {
            "matches": self.matches,
            "groups": self.groups,
            "samples": self.samples,
            "solutions": len(self.names),
            "cut": self._cut(*sorted(self.result.cut)),
        }

    def has_page(self, first: int, second: Upload) -> bool:
        """Return True for two of these teams, or for a team and a reference solution it resembles.

        No other comparison has a page, so that other courses' code stays private.
        """
        if isinstance(second, str):
            return any((one.team, one.reference) == (first, second) for one in self.result.matches)
        return self.entries.keys() >= {first, second}

    def group_row(self, key: str) -> GroupRow:
        """Return the row in `groups` or `samples` with this key, or raise Refusal."""
        for row in (*self.groups, *self.samples):
            if row.group.key == key:
                return row
        raise Refusal("This group has changed, or has already been marked as starter code.")

    def pair(self, first: int, second: Upload) -> dict[str, Any]:
        """Return the context for two teams, or for a team and the key of a reference solution."""
        entry = self.entries[first]
        other: Entry | str
        if isinstance(second, str):
            other, its_code = self.names[second], self.references.code_of(second)
        else:
            other = self.entries[second]
            its_code = code_of(other.agent).files
        name = other if isinstance(other, str) else other.team.name
        code = code_of(entry.agent).files
        shared, found = self.result.shared(code, its_code)
        return {
            "title": f"{entry.team.name} and {name}",
            "about": self._circumstances(first, second, _MAX_PATHS),
            "shared": replace(shared, teams=tuple(n for n in (first, second) if n in self.entries)),
            "passages": [
                (Excerpt.of(entry, code, own), Excerpt.of(other, its_code, its))
                for own, its in found[:MAX_PASSAGES]
            ],
            "more": len(found[MAX_PASSAGES:]),
            "cut": self._cut(first, second),
        }

    def group(self, row: GroupRow) -> dict[str, Any]:
        passages = list(islice(group_passages(row.group, row.members), MAX_PASSAGES + 1))
        return {
            "title": row.title,
            "members": row.members,
            "references": row.references,
            "passages": [Excerpt.of(*one) for one in passages[:MAX_PASSAGES]],
            "has_more": len(passages) > MAX_PASSAGES,
        }

    def _group_row(self, group: Group, size: str, title: str) -> GroupRow:
        names = [self.names[key] for key in group.references]
        members = [self.entries[one] for one in group.teams]
        return GroupRow(group, members, size, listed(names, _MAX_NAMED_REFERENCES), title)

    @cached_property
    def _paths(self) -> dict[str, list[str]]:
        return self.references.paths()

    @cached_property
    def _teams(self) -> dict[Upload, int]:
        """The team ID of each entry, and of each reference solution from another course."""
        teams: dict[Upload, int] = {number: one.team.pk for number, one in self.entries.items()}
        teams.update(earlier_teams(self.references).items())
        return teams

    @cached_property
    def _people(self) -> TeamPeople | None:
        if self.tournament is None:
            return None
        until = self.tournament.started_at or timezone.now()
        return TeamPeople(self.tournament.course_id, list(self._teams.values()), until)

    @cached_property
    def _matched_files(self) -> dict[tuple[int, str], str]:
        return {(one.team, one.reference): one.file for one in self.result.matches}

    def _circumstances(
        self, first: int, second: Upload, max_paths: int = _MAX_NAMED_REFERENCES
    ) -> Circumstances:
        paths, other = [], self._teams.get(second)
        if isinstance(second, str):
            file = self._matched_files[first, second]
            paths = [_path_of(file, solution) for solution in self._paths.get(second, [])]
        return Circumstances(
            listed(paths, max_paths),
            self._people.in_both(self._teams[first], other) if other and self._people else [],
            self.result.same_files.get(frozenset((first, second)), ""),
        )

    def _cut(self, *numbers: Upload) -> list[tuple[Entry, list[str]]]:
        return [
            (self.entries[n], names) for n, names in sorted(self.result.cut.items()) if n in numbers
        ]


def _path_of(file: str, solution: str) -> str:
    """Return a file's path within a solution, or the solution's own if it is a single file."""
    return solution if SOURCE_SUFFIX.search(solution) else f"{solution}/{file}"
