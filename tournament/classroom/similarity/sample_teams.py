"""Recognition of the sample teams that courses hand out, and that many students start from.

This module does not use the database.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cache
from importlib import resources
from itertools import chain, groupby, islice
from operator import itemgetter
from posixpath import basename
from typing import NamedTuple

from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.strip_literals import source_text

from .code_selection import MAX_CHARACTERS
from .fingerprints import MIN_SHARE, MIN_SHARED, Files, fingerprints_of

MIN_UPLOADS = 3
"""Two students could hide a copy by both saving it as `baselineTeam.py`, so two are not enough."""
_MAX_READ = 12  # uploads for each file, because a public solution can have hundreds of forks
_MAX_FILES = 5  # in one upload
_NAME = re.compile(r"(?:^|/)(?:baseline|sample|starter|example)[^/]*\.py$", re.IGNORECASE)

Upload = int | str
"""A team's number, or the key of a reference solution."""


@cache
def usual_fingerprints() -> frozenset[int]:
    """Return the fingerprints of the Berkeley contest's sample teams, in their usual versions.

    The project has only these hashes, because the code is not ours to distribute.
    """
    listing = resources.files(__package__) / "sample_team_fingerprints.json"
    return frozenset(json.loads(listing.read_bytes()))


def sample_files(archive: TeamArchive) -> dict[str, str]:
    """Return the files that are named like a sample team, whether or not the agent uses them."""
    paths = [path for path in _named_like_samples(archive.files) if path != archive.main]
    return {path: source_text(archive.files[path])[:MAX_CHARACTERS] for path in paths}


def _named_like_samples(paths: Mapping[str, object]) -> list[str]:
    return sorted(filter(_NAME.search, paths), key=lambda path: (len(path), path))[:_MAX_FILES]


class SampleFile(NamedTuple):
    """A file that is named like a sample team, with the number of `uploads` that contain it.

    `code` has those of its fingerprints that were not yet known to be handed out.
    """

    name: str
    code: set[int]
    uploads: int


class Verdict(NamedTuple):
    """`undecided` names the files that only two independent uploads have, by those uploads."""

    handed_out: list[SampleFile]
    undecided: dict[frozenset[Upload], str]


class SampleFiles:
    """A record of which uploads contain which version of a file named like a sample team.

    A name proves nothing, because students also write solutions into such a file. Its code counts
    as handed out only on evidence that two students cannot arrange.
    """

    def __init__(self) -> None:
        self._versions: defaultdict[str, dict[bytes, dict[Upload, str]]] = defaultdict(dict)
        self._team_code: dict[bytes, frozenset[int]] = {}

    def add(self, upload: Upload, code: Files) -> None:
        for path in _named_like_samples(code):
            digest = hashlib.sha256("".join(code[path].split()).encode(errors="replace")).digest()
            self._versions[basename(path)].setdefault(digest, {})[upload] = path
            if isinstance(upload, int) and digest not in self._team_code:
                self._team_code[digest] = frozenset(fingerprints_of({path: code[path]}))

    def judge(
        self, teams: Mapping[int, Collection[int]], given: set[int], read: Callable[[Upload], Files]
    ) -> Verdict:
        """`teams` has the compared code, and `read` returns that with the `sample_files`."""
        verdict, known = Verdict([], {}), set(given)
        for name, paths in self._unedited():
            first = next(iter(paths))
            if code := fingerprints_of({name: read(first)[paths[first]]}).keys() - known:
                independent = _independent(paths, code, known, read)
                if len(independent) >= MIN_UPLOADS:
                    verdict.handed_out.append(SampleFile(name, code, len(paths)))
                    known |= code
                elif len(independent) == 2:
                    verdict.undecided[frozenset(independent)] = name
        verdict.handed_out.extend(self._in_most_teams(teams, known))
        return verdict

    def _unedited(self) -> Iterator[tuple[str, dict[Upload, str]]]:
        """Yield each version that several uploads have, unless more teams have another version."""
        for name, versions in sorted(self._versions.items()):
            most = max(map(_count_teams, versions.values()))
            for paths in versions.values():
                teams = _count_teams(paths)
                if most <= max(teams, 1) and len(paths) >= (2 if teams else MIN_UPLOADS):
                    yield name, paths

    def _in_most_teams(
        self, teams: Mapping[int, Collection[int]], known: set[int]
    ) -> Iterator[SampleFile]:
        """Yield the parts of the teams' sample files that most of the class has, in any file.

        Two students and the team that they copied from are three, so it takes one team more,
        unless all three have the file.
        """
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
        in_file = Counter(chain.from_iterable(saved.values()))
        anywhere = in_file.copy()
        for team, used in teams.items() if in_file else ():
            anywhere.update((in_file.keys() & used) - saved[team])
        left = {
            one
            for one, count in anywhere.items()
            if 2 * count > len(teams) and (count > MIN_UPLOADS or in_file[one] == MIN_UPLOADS)
        }
        for name, rows in groupby(files, itemgetter(0)):
            parts = [part for *_, code in rows if (part := left & code)]
            if parts:
                yield SampleFile(name, set().union(*parts), len(parts))
                left.difference_update(*parts)


def _count_teams(uploads: Iterable[Upload]) -> int:
    return sum(isinstance(one, int) for one in uploads)


def _independent(
    uploads: Iterable[Upload], code: set[int], known: set[int], read: Callable[[Upload], Files]
) -> list[Upload]:
    """Return the first uploads that also have code of their own, unlike copies of one solution."""
    found: list[Upload] = []
    seen, needed = set(code), max(MIN_SHARED, MIN_SHARE * len(code))
    for upload in islice(uploads, _MAX_READ):
        own = fingerprints_of(read(upload)).keys() - known - seen
        seen |= own
        if len(own) >= needed:
            found.append(upload)
        if len(found) == MIN_UPLOADS:
            break
    return found
