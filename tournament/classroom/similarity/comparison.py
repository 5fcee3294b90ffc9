"""The comparison of a tournament's submissions with each other and with reference solutions."""

from __future__ import annotations

from array import array
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import astuple, dataclass, replace
from functools import lru_cache
from itertools import chain
from typing import Any, NamedTuple

from tournament.core.digests import repr_digest
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Entry

from .fingerprints import Files, Match, Pair, Passage, compare, fingerprints_of, shared_passages
from .groups import Group, groups_of, users_of
from .library_code import library_digests, library_fingerprints
from .references import References
from .sample_teams import SampleFiles, Upload
from .sources import (
    baseline_fingerprints,
    baselines_in,
    code_and_samples,
    code_of,
    given_fingerprints,
    published_fingerprints,
    published_in,
    starter_code_of,
)


class Sample(NamedTuple):
    """Code that the similarity check ignores because it was probably handed out to students.

    `name` is the name of a baseline, or of a file. `uploads` counts the uploads that contain the
    file, and is 0 for a baseline.
    """

    name: str
    uploads: int
    group: Group


@dataclass(frozen=True)
class Comparison:
    """The result of a similarity check, which identifies a team by its `Entry.number`.

    It has no code, and names only files and baselines, so it can stay when an account is deleted.

    - `pairs` has the similar teams, and `matches` the teams that resemble a reference solution.
    - `groups` has the widespread code.
    - `ignored` has the teams' fingerprints that are given to everyone, published or widespread.
    - `cut` lists each team's files that were too long to be compared in full.
    - `samples` lets staff see who has the code of a baseline that they did not hand out.
    - `same_files` maps two uploads to a file that they share, which may be a sample team.
    """

    pairs: list[Pair]
    matches: list[Match]
    groups: list[Group]
    ignored: set[int]
    cut: dict[int, list[str]]
    samples: list[Sample]
    same_files: dict[frozenset[Upload], str]

    def document(self) -> dict[str, Any]:
        return {
            "pairs": list(map(astuple, self.pairs)),
            "matches": list(map(astuple, self.matches)),
            "groups": list(map(_group_document, self.groups)),
            "ignored": sorted(self.ignored),
            "cut": list(self.cut.items()),
            "samples": [(name, count, _group_document(one)) for name, count, one in self.samples],
            "same_files": [(list(both), name) for both, name in self.same_files.items()],
        }

    @classmethod
    def parse(cls, document: Mapping[str, Any]) -> Comparison:
        samples = document.get("samples", ())
        return cls(
            [Pair(*one) for one in document["pairs"]],
            [Match(*one) for one in document["matches"]],
            [_parse_group(*one) for one in document["groups"]],
            set(document["ignored"]),
            dict(document["cut"]),
            [Sample(name, count, _parse_group(*one)) for name, count, one in samples],
            {frozenset(both): name for both, name in document.get("same_files", ())},
        )

    def shared(self, first: Files, second: Files) -> tuple[Group, list[tuple[Passage, Passage]]]:
        """Return the code that `first` and `second` share, and its passages, longest first.

        Ignored code, such as starter code, is left out.
        """
        own, other = fingerprints_of(first), fingerprints_of(second)
        code = frozenset(own.keys() & other.keys() - self.ignored)
        return Group(code, ()), shared_passages(own, other, code)


def _group_document(group: Group) -> object:
    return sorted(group.fingerprints), group.teams, group.references


def _parse_group(code: list[int], teams: list[int], references: list[str]) -> Group:
    return Group(frozenset(code), tuple(teams), tuple(references))


def compare_entries(
    course: int,
    entries: Sequence[Entry],
    references: References,
    *,
    baselines: Iterable[Agent] | None = None,
    starter_code: Iterable[int] = (),
) -> Comparison:
    """Compare the entries with each other and with the reference solutions.

    The `run` command passes `baselines`, because its database also has those of earlier commands.
    """
    libraries, agents = library_digests(course), {one.number: one.agent for one in entries}
    teams, cut, names, sample_files = {}, {}, set[str](), SampleFiles()
    was_published, reused = published_fingerprints(course), set[int]()
    for number, agent in agents.items():
        code, samples = code_and_samples(agent, libraries)
        names.update(code.files)
        own = fingerprints_of(code.files)
        teams[number] = [one for one in own if not was_published(agent, one)]
        reused |= own.keys() - teams[number]
        sample_files.add_team(number, samples, code.files)
        if code.cut:
            cut[number] = code.cut
    given = {*given_fingerprints(course), *library_fingerprints(libraries, names), *starter_code}
    opponents = baseline_fingerprints(baselines_in(course) if baselines is None else baselines)
    found = [Sample(name, 0, users_of(one - given, teams)) for name, one in opponents.items()]
    given.update(*opponents.values())
    outside = _read_references(references, teams, given, sample_files)

    def read(upload: Upload) -> Files:
        if isinstance(upload, str):
            return references.code_of(upload)
        code, samples = code_and_samples(agents[upload], libraries)
        return {**code.files, **samples}

    verdict = sample_files.judge(teams, given, read)
    for name, its_code, uploads in verdict.handed_out:
        keys = tuple(one for one in uploads if isinstance(one, str))
        group = replace(users_of(its_code, teams), references=keys)
        found.append(Sample(name, len(uploads), group))
        given |= its_code
    whole = ((key, set(chain.from_iterable(files.values()))) for key, files in outside.items())
    overlap = compare(teams, given, whole, verdict.doubtful)
    matches = [
        _with_file(one, outside[one.reference], set(teams[one.team]) - overlap.ignored)
        for one in overlap.matches
    ]
    groups = groups_of(overlap.widespread, overlap.references)
    used = [one for one in found if one.group.teams]
    # Published code is still highlighted if it was shared before its publication.
    earlier = Counter(filter(reused.__contains__, chain(*teams.values())))
    earlier.update({one for files in outside.values() for one in chain(*files.values())} & reused)
    ignored = overlap.ignored | {one for one in reused if earlier[one] < 2}
    return Comparison(overlap.pairs, matches, groups, ignored, cut, used, verdict.undecided)


def _read_references(
    references: References,
    teams: Mapping[int, list[int]],
    given: set[int],
    sample_files: SampleFiles,
) -> dict[str, dict[str, array[int]]]:
    """Return the fingerprints that each file of each reference solution shares with any team."""
    wanted = set(chain.from_iterable(teams.values()) if references else ())
    wanted -= given

    @lru_cache(maxsize=32)  # Most solutions include one of a few sample teams.
    def shared(text: str) -> array[int]:
        return array("q", filter(wanted.__contains__, fingerprints_of({"": text})))

    found = {}
    for key, files in references.all_code():
        sample_files.add_reference(key, files)
        found[key] = {path: code for path, text in files.items() if (code := shared(text))}
    return found


def _with_file(match: Match, files: Mapping[str, array[int]], code: set[int]) -> Match:
    return replace(match, file=max(files, key=lambda path: len(code.intersection(files[path]))))


def inputs_digest(course: int, entries: Sequence[Entry], references: References) -> str:
    """Return a digest of everything that `compare_entries` reads."""
    inputs = (
        sorted((one.number, one.agent.sha256, one.agent.uploaded_at) for one in entries),
        [(agent.sha256, agent.published_at) for agent in published_in(course)],
        [(agent.team.name, agent.sha256) for agent in baselines_in(course)],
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
