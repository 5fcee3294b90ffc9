"""The comparison of a tournament's submissions with each other and with reference solutions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import astuple, dataclass
from typing import Any

from tournament.core.digests import repr_digest
from tournament.domain.tournaments.models import Entry

from .fingerprints import Files, Match, Pair, Passage, compare, fingerprints_of, shared_passages
from .groups import Group, groups_of
from .library_code import library_digests, library_fingerprints
from .references import References
from .sources import code_of, given_fingerprints, published_in, starter_code_of


@dataclass(frozen=True)
class Comparison:
    """Each team is identified by its `Entry.number`, and each reference solution by its key.

    It holds no code and no names other than those of files, so it can outlive a deletion.

    - `pairs` has the pairs of similar teams, and `matches` the teams that resemble a reference.
    - `groups` has the widespread code.
    - `ignored` has the teams' fingerprints that are given to everyone or widespread.
    - `cut` lists each team's files that were too long to be compared in full.
    """

    pairs: list[Pair]
    matches: list[Match]
    groups: list[Group]
    ignored: set[int]
    cut: dict[int, list[str]]

    def document(self) -> dict[str, Any]:
        return {
            "pairs": list(map(astuple, self.pairs)),
            "matches": list(map(astuple, self.matches)),
            "groups": [
                (sorted(one.fingerprints), one.teams, one.references) for one in self.groups
            ],
            "ignored": sorted(self.ignored),
            "cut": list(self.cut.items()),
        }

    @classmethod
    def parse(cls, document: Mapping[str, Any]) -> Comparison:
        groups = document["groups"]
        return cls(
            [Pair(*one) for one in document["pairs"]],
            [Match(*one) for one in document["matches"]],
            [Group(frozenset(code), tuple(teams), tuple(keys)) for code, teams, keys in groups],
            set(document["ignored"]),
            dict(document["cut"]),
        )

    def passages(self, first: Files, second: Files) -> list[tuple[Passage, Passage]]:
        """Return the code that counted for a pair or a match, longest passage first."""
        own = fingerprints_of(first)
        return shared_passages(own, fingerprints_of(second), own.keys() - self.ignored)


def compare_entries(course: int, entries: Sequence[Entry], references: References) -> Comparison:
    libraries = library_digests(course)
    teams, cut, names = {}, {}, set[str]()
    for entry in entries:
        code = code_of(entry.agent, libraries)
        names.update(code.files)
        teams[entry.number] = list(fingerprints_of(code.files))
        if code.cut:
            cut[entry.number] = code.cut
    given = {*given_fingerprints(course), *library_fingerprints(libraries, names)}
    outside = ((key, fingerprints_of(files)) for key, files in references.all_code())
    overlap = compare(teams, given, outside)
    groups = groups_of(overlap.widespread, overlap.references)
    return Comparison(overlap.pairs, overlap.matches, groups, overlap.ignored, cut)


def inputs_digest(course: int, entries: Sequence[Entry], references: References) -> str:
    """Return a digest of everything that `compare_entries` reads."""
    inputs = (
        sorted((entry.number, entry.agent.sha256) for entry in entries),
        [agent.sha256 for agent in published_in(course)],
        list(starter_code_of(course).values_list("key", flat=True)),
        library_digests(course),
        references.version,
    )
    return repr_digest(inputs)


def group_passages(
    group: Group, members: Sequence[Entry]
) -> Iterator[tuple[Entry, Files, Passage]]:
    """Yield each passage of a group's code once, from the first of `members` that has it."""
    left = set(group.fingerprints)
    for entry in members:
        if not left:
            return
        code = code_of(entry.agent).files
        own = fingerprints_of(code)
        yield from ((entry, code, passage) for passage, _ in shared_passages(own, own, left))
        left -= own.keys()
