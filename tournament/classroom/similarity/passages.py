"""Passages that two programs share, whatever their names, comments and layout. No database.

Each run of `RUN` tokens is hashed, and one hash in `SAMPLE` is kept: the same ones of everybody.
"""

from __future__ import annotations

import keyword
import re
import zlib
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from itertools import combinations

RUN, SAMPLE = 30, 3
FEWEST, LEAST_SHARE, PLENTY = 15, 0.2, 100
"""A pair is listed with FEWEST hashes if they are LEAST_SHARE of one of the two, or with PLENTY."""
_VARIED = 8  # different tokens in a run; fewer are a table
_TOKEN = re.compile(
    r"""(?P<unsaid>\#.*|(?s:\"\"\".*?(?:\"\"\"|\Z)|'''.*?(?:'''|\Z))|\\)
    |(?P<text>"(?:\\.|[^"\\\n])*+"?|'(?:\\.|[^'\\\n])*+'?)
    |(?P<number>\d[\w.]*)|(?P<name>\w+)|(?P<line>\n)|\S""",
    re.VERBOSE,
)

Files = Mapping[str, str]
Prints = dict[int, tuple[str, int, int]]
"""By hash: the file, and the first and last line."""


@dataclass(frozen=True)
class Pair:
    """`share` is of what is unusual in the smaller of the two."""

    first: int
    second: int
    share: float
    shared: int


@dataclass
class Passage:
    file: str
    first: int
    last: int


def prints_of(files: Files) -> Prints:
    found: Prints = {}
    for name, text in files.items():
        tokens = list(_tokens(text))
        codes = tuple(code for code, _ in tokens)
        for at in range(len(codes) - RUN + 1):
            run = codes[at : at + RUN]
            if (mark := hash(run)) % SAMPLE == 0 and len(set(run)) >= _VARIED:
                found.setdefault(mark, (name, tokens[at][1], tokens[at + RUN - 1][1]))
    return found


def compare(teams: Mapping[int, Collection[int]], given: set[int]) -> tuple[list[Pair], set[int]]:
    """The pairs, the most alike first, and the unusual hashes that any teams share.

    Usual is what was `given` to all, and what more than five teams and a tenth of all have.
    """
    holders: defaultdict[int, list[int]] = defaultdict(list)
    for team in sorted(teams):
        for mark in set(teams[team]) - given:
            holders[mark].append(team)
    unusual = {mark: who for mark, who in holders.items() if len(who) <= max(5, len(teams) / 10)}
    own = Counter(team for who in unusual.values() for team in who)
    shared = Counter(pair for who in unusual.values() for pair in combinations(who, 2))
    pairs = [Pair(a, b, n / min(own[a], own[b]), n) for (a, b), n in shared.items() if n >= FEWEST]
    listed = [pair for pair in pairs if pair.share >= LEAST_SHARE or pair.shared >= PLENTY]
    listed.sort(key=lambda pair: (-pair.share, -pair.shared, pair.first, pair.second))
    return listed, {mark for mark, who in unusual.items() if len(who) > 1}


def passages(first: Prints, second: Prints, marks: set[int]) -> list[tuple[Passage, Passage]]:
    """Where these hashes stand in both, neighbours joined; the longest first."""
    found: list[tuple[Passage, Passage]] = []
    for mark in first:
        if mark not in marks or mark not in second:
            continue
        both = (Passage(*first[mark]), Passage(*second[mark]))
        if found and all(map(_goes_on, found[-1], both)):
            for old, new in zip(found[-1], both, strict=True):
                old.last = max(old.last, new.last)
        else:
            found.append(both)
    return sorted(found, key=lambda both: both[0].first - both[0].last)


def _goes_on(old: Passage, new: Passage) -> bool:
    return old.file == new.file and old.first <= new.first <= old.last + 2


def _tokens(text: str) -> Iterator[tuple[int, int]]:
    """A code and its line for each; all names are one token, and so are numbers, and texts."""
    line = 1
    for found in _TOKEN.finditer(text):
        word, kind = found[0], found.lastgroup
        if kind in ("unsaid", "line"):
            line += word.count("\n")
        else:
            yield zlib.crc32((word if not kind or keyword.iskeyword(word) else kind).encode()), line
