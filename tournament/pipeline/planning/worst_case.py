"""The maximum CPU time of a tournament, reached if every agent uses all of its allowed time."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.state import AGENTS

SECONDS_PER_HOUR = 3600


@dataclass(frozen=True)
class WorstCase:
    """A tournament's CPU time, in hours, if every agent uses all of its allowed time.

    Sandboxed agents are limited in reference seconds, each a fixed number of instructions. The
    estimate assumes that a reference second takes one second of CPU time.
    """

    jobs: int
    hours: float

    @classmethod
    def of(cls, *, jobs: int, length: int, limits: Mapping[str, float]) -> WorstCase:
        """Compute the worst case for `jobs` jobs, given an agent's time `limits` in seconds.

        Every match is assumed to last all `length` moves, shared equally among its four agents.
        """
        moves = min(limits["total"], length / AGENTS * limits["move"])
        seconds = jobs * MATCHES_PER_JOB * AGENTS * (limits["startup"] + moves)
        return cls(jobs, seconds / SECONDS_PER_HOUR)

    @property
    def hours_text(self) -> str:
        """The hours, rounded for display, such as "0.4", "12" or "1 300"."""
        if self.hours < 10:
            return f"{self.hours:.1f}"
        digits = 10 ** max(0, len(str(int(self.hours))) - 2)
        rounded = round(self.hours / digits) * digits
        return f"{rounded:,}".replace(",", "\N{NARROW NO-BREAK SPACE}")
