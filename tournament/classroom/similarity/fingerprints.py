"""Detection of code that two programs share, ignoring names, comments and formatting.

Every sequence of `WINDOW_TOKENS` tokens is hashed. To save space, only hashes divisible by
`SAMPLE_MODULUS` are kept, and these are called fingerprints. Unlike a random sample, this rule
picks the same hashes from a passage in whichever program it appears. `StarterCode` rows and
`sample_team_fingerprints.json` store fingerprints, so how these are computed must never change.

This module does not use the database.
"""

from __future__ import annotations

import keyword
import re
import zlib
from collections import Counter, defaultdict
from collections.abc import Collection, Container, Iterable, Mapping
from dataclasses import dataclass
from itertools import chain, combinations
from typing import NamedTuple

WINDOW_TOKENS, SAMPLE_MODULUS = 30, 3
MIN_SHARED, MIN_SHARE, ALWAYS_REPORT_SHARED = 40, 0.2, 100
"""Thresholds for reporting two teams' code as similar.

The teams need at least `MIN_SHARED` common fingerprints (hashes of short code passages). These must
make up at least the fraction `MIN_SHARE` of one team's fingerprints. Teams with
`ALWAYS_REPORT_SHARED` common fingerprints are always reported.
"""
MIN_COMMONPLACE = 60
"""The fingerprints needed instead of `MIN_SHARED` for code that other uploads have too.

People who write a breadth-first search on their own arrive at the same ten lines.
"""
MIN_WHOLE, WHOLE_SHARE = 25, 0.9
"""The fingerprints that are enough if they are this fraction of a short team's code."""
MAX_MATCHES_PER_TEAM = 3
"""A public solution often has many forks, which would otherwise fill the list."""
_MIN_DISTINCT_TOKENS = 8  # a window with fewer distinct tokens is a data table
_TOKEN = re.compile(
    r"""(?P<unsaid>\#.*|(?s:\"\"\".*?(?:\"\"\"|\Z)|'''.*?(?:'''|\Z))|\\)
    |(?P<text>"(?:\\.|[^"\\\n])*+"?|'(?:\\.|[^'\\\n])*+'?)
    |(?P<number>\d[\w.]*)|(?P<name>\w+)|(?P<line>\n)|\S""",
    re.VERBOSE,
)
_CHECKSUMS = {
    word: zlib.crc32(word.encode()) for word in (*keyword.kwlist, "name", "number", "text")
}

Files = Mapping[str, str]
Fingerprints = dict[int, tuple[str, int, int]]
"""A mapping from fingerprint hash to (file name, first line, last line)."""


@dataclass(frozen=True)
class Pair:
    """Two teams with similar code.

    Code is compared by fingerprints (hashes of short passages), ignoring those that are common in
    the course. `shared` is the number of fingerprints that both teams have. `share` is `shared`
    divided by the smaller of the two teams' fingerprint counts.
    """

    first: int
    second: int
    share: float
    shared: int


@dataclass(frozen=True)
class Match:
    """A team whose code resembles a reference solution.

    `share` is the fraction of the team's code that matches, and `file` is the solution's file with
    the most matching code.
    """

    team: int
    reference: str
    share: float
    shared: int
    file: str = ""

    @property
    def tokens(self) -> int:
        """About how many tokens are shared."""
        return self.shared * SAMPLE_MODULUS

    @property
    def weight(self) -> float:
        """The sort key: the matching fraction `share`, reduced if the matching code is short.

        Among many reference solutions, some will contain almost any few lines.
        """
        return self.shared / (self.shared / self.share + ALWAYS_REPORT_SHARED)


@dataclass
class Passage:
    file: str
    first: int
    last: int


def fingerprints_of(files: Files) -> Fingerprints:
    found: Fingerprints = {}
    for name, text in files.items():
        codes, lines = _tokens(text)
        windows = zip(*(codes[start:] for start in range(WINDOW_TOKENS)), strict=False)
        for at, fingerprint in enumerate(map(hash, windows)):
            if fingerprint % SAMPLE_MODULUS or fingerprint in found:
                continue
            if len(set(codes[at : at + WINDOW_TOKENS])) >= _MIN_DISTINCT_TOKENS:
                found[fingerprint] = (name, lines[at], lines[at + WINDOW_TOKENS - 1])
    return found


class Overlap(NamedTuple):
    """The code that a tournament's teams have in common with each other and with references.

    - `pairs` and `matches` begin with the most similar.
    - `widespread` maps common fingerprints to their teams. Common means in more than five and
      more than a tenth of the teams (or of the references), or in most of a small class. Pairs
      and matches ignore these, because they may be starter code and pairs grow quadratically.
    - `references` maps each widespread fingerprint to the reference solutions that have it.
    - `ignored` has the teams' fingerprints that are widespread or were given to everyone.
    """

    pairs: list[Pair]
    matches: list[Match]
    widespread: dict[int, list[int]]
    references: dict[int, list[str]]
    ignored: set[int]


def compare(
    teams: Mapping[int, Collection[int]],
    given: set[int],
    references: Iterable[tuple[str, Iterable[int]]] = (),
    doubtful: Container[int] = (),
) -> Overlap:
    """Compare the teams' fingerprints, ignoring `given`, the code provided to everyone.

    `references` is read once, and only the fingerprints that a team has are kept. `doubtful` has
    possible starter code, which always goes into `Overlap.widespread`.
    """
    holders: defaultdict[int, list[int]] = defaultdict(list)
    for team in sorted(teams):
        for fingerprint in set(teams[team]) - given:
            holders[fingerprint].append(team)
    outside: defaultdict[int, list[str]] = defaultdict(list)
    count = 0
    for key, fingerprints in references:
        count += 1
        for fingerprint in filter(holders.__contains__, fingerprints):
            outside[fingerprint].append(key)
    widespread = {
        one: owners
        for one, owners in holders.items()
        if one in doubtful
        or _are_many(len(owners), len(teams))
        or are_most(len(owners), len(teams))
        or _are_many(len(outside.get(one, ())), count)
    }
    own = {team: set(teams[team]) - given - widespread.keys() for team in teams}
    rare = (owners for one, owners in holders.items() if one not in widespread)
    shared = Counter(pair for owners in rare for pair in combinations(owners, 2))
    only_theirs = Counter(
        (*owners, *outside.get(one, ()))
        for one, owners in holders.items()
        if len(owners) + len(outside.get(one, ())) == 2
    )

    def is_long(count: int, size: int, *both: int | str) -> bool:
        is_whole = count >= max(MIN_WHOLE, WHOLE_SHARE * size)
        return is_whole or count >= MIN_COMMONPLACE or only_theirs[both] >= MIN_SHARED

    pairs = [
        Pair(a, b, n / min(len(own[a]), len(own[b])), n)
        for (a, b), n in shared.items()
        if is_long(n, max(len(own[a]), len(own[b])), a, b)
    ]
    matches = [
        match
        for team, code in own.items()
        for match in _matches(team, code, outside)
        if is_long(match.shared, len(code), team, match.reference)
    ]
    return Overlap(
        sorted(filter(_is_large, pairs), key=lambda x: (-x.share, -x.shared, x.first, x.second)),
        sorted(filter(_is_large, matches), key=lambda x: (-x.weight, x.team)),
        widespread,
        {one: outside[one] for one in widespread if one in outside},
        given.intersection(chain.from_iterable(teams.values())) | widespread.keys(),
    )


def _are_many(holders: int, total: int) -> bool:
    return holders > max(5, total / 10)


def are_most(holders: int, total: int) -> bool:
    """Return True if `holders` is at least four, and more than half of the `total` teams.

    Three teams could be just two copiers and the team that they copied from.
    """
    return holders > max(3, total / 2)


def _is_large(found: Pair | Match) -> bool:
    return found.share >= MIN_SHARE or found.shared >= ALWAYS_REPORT_SHARED


def _matches(team: int, code: set[int], outside: Mapping[int, list[str]]) -> list[Match]:
    counts = Counter(chain.from_iterable(outside.get(one, ()) for one in code))
    best = sorted(counts.items(), key=lambda item: (-item[1], item[0]))[:MAX_MATCHES_PER_TEAM]
    return [Match(team, key, shared / len(code), shared) for key, shared in best]


def shared_passages(
    first: Fingerprints, second: Fingerprints, hashes: Collection[int]
) -> list[tuple[Passage, Passage]]:
    """Return the passage pairs that share `hashes`, longest first. Adjacent pairs are joined."""
    found: list[tuple[Passage, Passage]] = []
    for fingerprint in first:
        if fingerprint not in hashes or fingerprint not in second:
            continue
        both = (Passage(*first[fingerprint]), Passage(*second[fingerprint]))
        if found and all(map(_continues, found[-1], both)):
            for old, new in zip(found[-1], both, strict=True):
                old.last = max(old.last, new.last)
        else:
            found.append(both)
    return sorted(found, key=lambda both: both[0].first - both[0].last)


def _continues(old: Passage, new: Passage) -> bool:
    return old.file == new.file and old.first <= new.first <= old.last + 2


def _tokens(text: str) -> tuple[list[int], list[int]]:
    """Return the checksum and the line number of each token of Python source, skipping comments.

    All identifiers have the same checksum, and so do all numbers and all strings.
    """
    codes, lines, line = [], [], 1
    for found in _TOKEN.finditer(text):
        word, kind = found[0], found.lastgroup
        if kind in ("unsaid", "line"):
            line += word.count("\n")
            continue
        codes.append(
            _CHECKSUMS[word if keyword.iskeyword(word) else kind]
            if kind
            else zlib.crc32(word.encode())
        )
        lines.append(line)
    return codes, lines
