"""Presenters for the similarity pages, on a site and in the private folder of a run."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import islice
from typing import Any, NamedTuple

from tournament.classroom.similarity.comparison import Comparison, group_passages
from tournament.classroom.similarity.fingerprints import Files, Match, Pair, Passage
from tournament.classroom.similarity.groups import Group
from tournament.classroom.similarity.references import References
from tournament.classroom.similarity.sources import code_of
from tournament.core.plurals import counted, listed
from tournament.domain.tournaments.models import Entry

MAX_PASSAGES, MAX_PASSAGE_LENGTH = 30, 20_000  # on the page of a pair or a group
_MAX_NAMED_REFERENCES = 3


class Excerpt(NamedTuple):
    """A passage of the code called `name`. A reference solution has no `entry`."""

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


class GroupRow(NamedTuple):
    group: Group
    members: list[Entry]
    size: str
    references: str


@dataclass
class Findings:
    """A comparison with its teams and the names of its reference solutions."""

    result: Comparison
    all_entries: Sequence[Entry]
    references: References

    @cached_property
    def entries(self) -> dict[int, Entry]:
        return {entry.number: entry for entry in self.all_entries}

    @cached_property
    def names(self) -> dict[str, str]:
        return self.references.names()

    @property
    def pairs(self) -> list[tuple[Pair, Entry, Entry]]:
        return [
            (one, self.entries[one.first], self.entries[one.second]) for one in self.result.pairs
        ]

    @property
    def matches(self) -> list[tuple[Match, Entry, str]]:
        matches = self.result.matches
        return [(one, self.entries[one.team], self.names[one.reference]) for one in matches]

    @cached_property
    def groups(self) -> list[GroupRow]:
        rows = []
        for group in self.result.groups:
            size = counted(len(group.teams), "team")
            if group.references:
                size += f" and {counted(len(group.references), 'reference solution')}"
            names = listed([self.names[key] for key in group.references], _MAX_NAMED_REFERENCES)
            rows.append(GroupRow(group, [self.entries[one] for one in group.teams], size, names))
        return rows

    def overview(self) -> dict[str, Any]:
        """Return the context for `similarity/_findings.html`, except the `page` of pairs."""
        return {
            "matches": self.matches,
            "groups": self.groups,
            "solutions": len(self.names),
            "published": sum(entry.agent.published for entry in self.all_entries),
            "cut": self._cut(*sorted(self.result.cut)),
        }

    def pair(self, first: int, second: int | str) -> dict[str, Any]:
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
        found = self.result.passages(code, its_code)
        return {
            "title": f"{entry.team.name} and {name}",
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
            "title": f"Code that {row.size} share",
            "key": row.group.key,
            "members": row.members,
            "references": row.references,
            "passages": [Excerpt.of(*one) for one in passages[:MAX_PASSAGES]],
            "has_more": len(passages) > MAX_PASSAGES,
        }

    def _cut(self, *numbers: int | str) -> list[tuple[Entry, list[str]]]:
        return [
            (self.entries[n], names) for n, names in sorted(self.result.cut.items()) if n in numbers
        ]
