"""The pattern that cost a team the most over several matches."""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import Generic, NamedTuple, TypeVar

from pacman_engine.match.analysis.findings import Finding, Pattern, main_pattern

M = TypeVar("M")


class Recurring(NamedTuple, Generic[M]):
    """A pattern's number of matches, and its costliest example."""

    matches: int
    example: Finding
    match: M


class FindingTally(Generic[M]):
    """Adds up findings in constant memory. `M` is whatever identifies a match for the caller."""

    def __init__(self) -> None:
        self._counts: Counter[Pattern] = Counter()
        self._costs: dict[Pattern, float] = defaultdict(float)
        self._examples: dict[Pattern, tuple[Finding, M]] = {}

    def add(self, finding: Finding | None, match: M) -> None:
        if finding is None:
            return
        pattern = finding.pattern
        self._counts[pattern] += 1
        self._costs[pattern] += finding.cost
        if pattern not in self._examples or finding.cost > self._examples[pattern][0].cost:
            self._examples[pattern] = finding, match

    def main(self) -> Recurring[M] | None:
        if not self._costs:
            return None
        pattern = main_pattern(self._costs)
        return Recurring(self._counts[pattern], *self._examples[pattern])
