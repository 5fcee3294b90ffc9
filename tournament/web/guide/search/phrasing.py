"""Compare the phrasing of a question with that of each section and its example questions.

Unlike search terms, this counts stop words and word order, which tell "where do I begin" from
"when does it begin".
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Sequence
from functools import cache
from itertools import pairwise

from tournament.web.guide.search import index
from tournament.web.guide.search.tokens import words

_RARITY = 1.5
"""The exponent of the advantage of a phrase that few sections contain."""


def similarities(phrases: Sequence[str]) -> dict[int, float]:
    """Score guide sections by matches with each of `phrases` and with each two adjacent ones."""
    locations, passages = index.locations(), index.passages()
    scores: defaultdict[int, float] = defaultdict(float)
    for phrase in dict.fromkeys([*phrases, *map(" ".join, pairwise(phrases))]):
        counts = Counter(number for number, _ in index.find_headings(f'"{phrase}"'))
        counts.update(passages[one].location for one in index.find(f'"{phrase}"', "passage"))
        for number, count in counts.items():
            rarity = math.log(1 + len(locations) / len(counts))
            scores[number] += rarity**_RARITY * math.log1p(count)
    return {number: score / math.sqrt(_length(number)) for number, score in scores.items()}


@cache
def _length(number: int) -> int:
    location = index.locations()[number]
    texts = (location.section.title, *location.section.passages, *location.questions)
    return len(words(" ".join(texts)))
