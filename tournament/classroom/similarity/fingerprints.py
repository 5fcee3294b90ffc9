"""Detection of code that two programs share, ignoring names, comments and formatting.

Every sequence of `WINDOW_TOKENS` tokens is hashed. To save space, only hashes divisible by
`SAMPLE_MODULUS` are kept, and these are called fingerprints. Unlike a random sample, this rule
picks the same hashes from a passage in whichever program it appears. `StarterCode` rows store
fingerprints, so they have no effect after a change to how these are computed.

This module does not use the database.
"""

from __future__ import annotations

import keyword
import re
import zlib
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from itertools import combinations
from typing import NamedTuple

WINDOW_TOKENS, SAMPLE_MODULUS = 30, 3
MIN_SHARED, MIN_SHARE, ALWAYS_REPORT_SHARED = 15, 0.2, 100
"""Thresholds for reporting two teams' code as similar.

The teams need at least `MIN_SHARED` common fingerprints (hashes of short code passages). These must
make up at least the fraction `MIN_SHARE` of one team's fingerprints. Teams with
`ALWAYS_REPORT_SHARED` common fingerprints are always reported.
"""
_MIN_DISTINCT_TOKENS = 8  # a window with fewer distinct tokens is a data table
_TOKEN = re.compile(
    r"""(?P<unsaid>\#.*|(?s:\"\"\".*?(?:\"\"\"|\Z)|'''.*?(?:'''|\Z))|\\)
    |(?P<text>"(?:\\.|[^"\\\n])*+"?|'(?:\\.|[^'\\\n])*+'?)
    |(?P<number>\d[\w.]*)|(?P<name>\w+)|(?P<line>\n)|\S""",
    re.VERBOSE,
)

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


@dataclass
class Passage:
    file: str
    first: int
    last: int


def fingerprints_of(files: Files) -> Fingerprints:
    found: Fingerprints = {}
    for name, text in files.items():
        tokens = list(_tokens(text))
        codes = tuple(code for code, _ in tokens)
        for at in range(len(codes) - WINDOW_TOKENS + 1):
            run = codes[at : at + WINDOW_TOKENS]
            if (fingerprint := hash(run)) % SAMPLE_MODULUS == 0 and len(
                set(run)
            ) >= _MIN_DISTINCT_TOKENS:
                found.setdefault(
                    fingerprint, (name, tokens[at][1], tokens[at + WINDOW_TOKENS - 1][1])
                )
    return found


class Overlap(NamedTuple):
    """The code that a tournament's teams have in common.

    - `pairs` has the pairs of similar teams, the most similar first.
    - `shared` has the fingerprints that occur in at least two teams but are not widespread.
    - `widespread` has the teams of each fingerprint that occurs in more than five teams and also in
      more than a tenth of all teams. It counts for no pair, because pairs grow quadratically.
    """

    pairs: list[Pair]
    shared: set[int]
    widespread: dict[int, list[int]]


def compare(teams: Mapping[int, Collection[int]], given: set[int]) -> Overlap:
    """Compare the teams' fingerprints, ignoring `given`, the code provided to everyone."""
    holders: defaultdict[int, list[int]] = defaultdict(list)
    for team in sorted(teams):
        for fingerprint in set(teams[team]) - given:
            holders[fingerprint].append(team)
    limit = max(5, len(teams) / 10)
    rare = {one: owners for one, owners in holders.items() if len(owners) <= limit}
    widespread = {one: owners for one, owners in holders.items() if len(owners) > limit}
    own = Counter(team for owners in rare.values() for team in owners)
    shared = Counter(pair for owners in rare.values() for pair in combinations(owners, 2))
    pairs = [
        Pair(a, b, n / min(own[a], own[b]), n) for (a, b), n in shared.items() if n >= MIN_SHARED
    ]
    listed = [
        pair for pair in pairs if pair.share >= MIN_SHARE or pair.shared >= ALWAYS_REPORT_SHARED
    ]
    listed.sort(key=lambda pair: (-pair.share, -pair.shared, pair.first, pair.second))
    return Overlap(listed, {one for one, owners in rare.items() if len(owners) > 1}, widespread)


def shared_passages(
    first: Fingerprints, second: Fingerprints, hashes: Collection[int]
) -> list[tuple[Passage, Passage]]:
    """Return the merged pairs of passages that have the given hashes, longest first."""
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


def _tokens(text: str) -> Iterator[tuple[int, int]]:
    """Yield (token checksum, line number) for each token of Python source, skipping comments.

    All identifiers have the same checksum, and so do all numbers and all strings.
    """
    line = 1
    for found in _TOKEN.finditer(text):
        word, kind = found[0], found.lastgroup
        if kind in ("unsaid", "line"):
            line += word.count("\n")
        else:
            yield zlib.crc32((word if not kind or keyword.iskeyword(word) else kind).encode()), line
