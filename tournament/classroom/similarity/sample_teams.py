"""Recognition of the sample teams that courses hand out, and that many students start from.

This module does not use the database.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cache, lru_cache
from importlib import resources
from itertools import chain, combinations, groupby, islice
from operator import itemgetter
from posixpath import basename
from typing import NamedTuple

from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

from .code_selection import MAX_CHARACTERS
from .fingerprints import MIN_SHARED, Files, are_most, fingerprints_of

MIN_TEAMS, MIN_REFERENCES = 3, 2
"""Two students could hide a copy by both saving it as `baselineTeam.py`, so two are not enough."""
_MAX_READ = 12  # uploads for each file, because a public solution can have hundreds of forks
_MAX_FILES = 5  # in one upload
_NAME = re.compile(r"(?:^|/)(?:baseline|sample|starter|example)[^/]*\.py$", re.IGNORECASE)

Upload = int | str
"""A team's number, or the key of a reference solution."""


@cache
def usual_fingerprints() -> frozenset[int]:
    """Return the fingerprints of the Berkeley contest's sample teams, in their usual versions.

    They include the files that Berkeley's learning project hands out. This project has only the
    hashes, because the code is not ours to distribute.
    """
    folder, names = resources.files(__package__), ("sample_team", "learning_project")
    listings = (json.loads((folder / f"{name}_fingerprints.json").read_bytes()) for name in names)
    return frozenset(chain.from_iterable(listings))


def sample_files(archive: TeamArchive) -> dict[str, str]:
    """Return the files that are named like a sample team, whether or not the agent uses them."""
    paths = [path for path in _named_like_samples(archive.files) if path != archive.main]
    return {path: source_text(archive.files[path])[:MAX_CHARACTERS] for path in paths}


def _named_like_samples(paths: Mapping[str, object]) -> list[str]:
    return sorted(filter(_NAME.search, paths), key=lambda path: (len(path), path))[:_MAX_FILES]


class SampleFile(NamedTuple):
    """A file that is named like a sample team, with the `uploads` that contain it.

    `code` has the file's fingerprints, except those already known to be handed out.
    """

    name: str
    code: set[int]
    uploads: Collection[Upload]


class Verdict(NamedTuple):
    """The code of the sample files, by the strength of the evidence that it was handed out.

    `doubtful` code may be a sample team or a solution that has spread, so staff must judge it.
    `undecided` maps a pair of independent uploads to the name of a file that both have, but for
    which there is too little evidence.
    """

    handed_out: list[SampleFile]
    doubtful: set[int]
    undecided: dict[frozenset[Upload], str]


class SampleFiles:
    """A record of which uploads contain which version of a file named like a sample team.

    A name proves nothing, because students also write solutions into such a file. Its code counts
    as handed out only if more uploads have it than two colluding students could supply.
    """

    def __init__(self) -> None:
        self._versions: defaultdict[str, dict[bytes, dict[Upload, str]]] = defaultdict(dict)
        self._team_code: dict[bytes, frozenset[int]] = {}
        self._unused: set[tuple[Upload, str]] = set()
        self._digest = lru_cache(maxsize=8)(_digest)

    def add_team(self, number: int, samples: Files, compared: Files) -> None:
        for path, text in samples.items():
            if (digest := self._add(number, path, text)) not in self._team_code:
                self._team_code[digest] = frozenset(fingerprints_of({path: text}))
            if path not in compared:
                self._unused.add((number, path))

    def add_reference(self, key: str, code: Files) -> None:
        for path in _named_like_samples(code):
            self._add(key, path, code[path])

    def _add(self, upload: Upload, path: str, text: str) -> bytes:
        digest = self._digest(text)
        self._versions[basename(path)].setdefault(digest, {})[upload] = path
        return digest

    def judge(
        self, teams: Mapping[int, Collection[int]], given: set[int], read: Callable[[Upload], Files]
    ) -> Verdict:
        """Decide which of the files named like a sample team were handed out to students.

        `read` returns an upload's files, and `teams` has each team's fingerprints. Finding the file
        in reference solutions counts only if some team has it without running it, because a team
        that runs it may have copied a reference solution.
        """
        verdict, known, repeated = Verdict([], set(), {}), set(given), list(self._unedited())
        used = set(chain.from_iterable(teams.values() if repeated else ()))
        for name, paths in repeated:
            first = next(iter(paths))
            code = fingerprints_of({name: read(first)[paths[first]]}).keys() - known
            if code.isdisjoint(used):
                continue
            own, outside = _independent(paths, code | known, read)
            is_supported = len(outside) == MIN_REFERENCES
            has_unused = any((one, paths[one]) in self._unused for one in own)
            if len(own) == MIN_TEAMS or (is_supported and has_unused):
                verdict.handed_out.append(SampleFile(name, code, paths.keys()))
                known |= code
            elif is_supported or sum(one in self._unused for one in paths.items()) >= MIN_TEAMS:
                verdict.doubtful.update(code)
            else:
                for both in combinations([*own, *outside], 2):
                    verdict.undecided[frozenset(both)] = name
        verdict.handed_out.extend(self._in_most_teams(teams, known))
        return verdict

    def _unedited(self) -> Iterator[tuple[str, dict[Upload, str]]]:
        """Yield each sample file's name and uploads, for versions that several uploads share.

        If teams share several versions, only the most common is yielded. A tie goes to the
        shortest, because students add their solutions to a sample team.
        """
        for name, versions in sorted(self._versions.items()):
            ranks = {
                digest: (count, -len(self._team_code[digest]))
                for digest, paths in versions.items()
                if (count := _count_teams(paths)) > 1
            }
            chosen = [max(ranks, key=ranks.__getitem__)] if ranks else versions
            yield from ((name, versions[one]) for one in chosen if len(versions[one]) > 1)

    def _in_most_teams(
        self, teams: Mapping[int, Collection[int]], known: set[int]
    ) -> Iterator[SampleFile]:
        """Yield code that most teams have, if two or more of them have it in a sample file."""
        files = [
            (name, team, self._team_code[digest])
            for name, versions in sorted(self._versions.items())
            for digest, paths in versions.items()
            for team in paths
            if isinstance(team, int)
        ]
        saved: defaultdict[int, set[int]] = defaultdict(set)
        for _, team, code in files:
            saved[team] |= code - known
        counts = Counter(chain.from_iterable(saved.values()))
        counts = Counter({one: count for one, count in counts.items() if count > 1})
        for team, used in teams.items() if counts else ():
            counts.update((counts.keys() & used) - saved[team])
        left = {one for one, n in counts.items() if are_most(n, len(teams))}
        for name, rows in groupby(files, itemgetter(0)):
            parts = [(team, part) for _, team, code in rows if (part := left & code)]
            if found := set().union(*(part for _, part in parts)):
                yield SampleFile(name, found, dict(parts).keys())
                left -= found


def _digest(text: str) -> bytes:
    """Hash the code without comments or white space, which do not make a new version."""
    return hashlib.sha256("".join(without_literals(text).split()).encode(errors="replace")).digest()


def _count_teams(uploads: Iterable[Upload]) -> int:
    return sum(isinstance(one, int) for one in uploads)


def _independent(
    uploads: Collection[Upload], ignored: set[int], read: Callable[[Upload], Files]
) -> tuple[list[Upload], list[Upload]]:
    """Return a few teams and a few reference solutions in `uploads` with mostly different code.

    The fingerprints in `ignored` do not count. Two uploads of one team count once, and so do forks
    of one repository. A team needs no minimum of its own code, which can be very short early on.
    """
    seen: set[int] = set()

    def is_new(upload: Upload) -> bool:
        own = fingerprints_of(read(upload)).keys() - ignored
        new = len(own - seen)
        seen.update(own)
        return 2 * new > len(own) and (isinstance(upload, int) or new >= MIN_SHARED)

    def first(kind: type, count: int) -> list[Upload]:
        tried = islice((one for one in uploads if isinstance(one, kind)), _MAX_READ)
        return list(islice(filter(is_new, tried), count))

    return first(int, MIN_TEAMS), first(str, MIN_REFERENCES)
