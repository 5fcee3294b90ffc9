"""The pattern that cost a team the most over several matches."""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import Generic, NamedTuple, TypeVar

from pacman_engine.match.analysis.findings import Finding, Pattern, main_pattern

M = TypeVar("M")


class Recurring(NamedTuple, Generic[M]):
    """A pattern of bad play across matches: the number of `matches` that show it, and an example.

    `example` is the costliest of the findings that have the most frequent tip, so it is typical.
    """

    matches: int
    example: Finding
    match: M


class FindingTally(Generic[M]):
    """Adds up findings in constant memory. `M` is whatever identifies a match for the caller."""

    def __init__(self) -> None:
        self._tips: dict[Pattern, Counter[str]] = defaultdict(Counter)
        self._costs: dict[Pattern, float] = defaultdict(float)
        self._examples: dict[tuple[Pattern, str], tuple[Finding, M]] = {}

    def add(self, finding: Finding | None, match: M) -> None:
        if finding is None:
            return
        pattern, tip = key = finding.pattern, finding.tip
        self._tips[pattern][tip] += 1
        self._costs[pattern] += finding.cost
        if key not in self._examples or finding.cost > self._examples[key][0].cost:
            self._examples[key] = finding, match

    def main(self) -> Recurring[M] | None:
        if not self._costs:
            return None
        pattern = main_pattern(self._costs)
        tips = self._tips[pattern]
        usual = max(tips, key=lambda tip: (tips[tip], self._examples[pattern, tip][0].cost))
        return Recurring(tips.total(), *self._examples[pattern, usual])
