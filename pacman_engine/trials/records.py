"""A team's record against each opponent of its trial, and the rule for when that is clear."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from pacman_engine.trials.text import GIVEN_UP, STOPPED

CLEAR_LEAD = 5
"""The difference between wins and losses that ends the matches against an opponent.

This is a sequential probability ratio test: it spends few matches on a one-sided record and many
on a close one. `benchmarks/ladder.py` measures the effect of these constants.
"""
MAX_MATCHES = 24
EVEN_LEAD = 2
"""The largest difference between wins and losses that is too close to call after `MAX_MATCHES`.

Such a record counts as half. Otherwise, chance would decide a whole level for each of them.
"""
Match = Mapping[str, Any]


class Verdict(StrEnum):
    NOT_PLAYED = "not played"
    NOT_BEATEN = "not beaten"
    EVEN = "even"
    BEATEN = "beaten"


def result_of(match: Match) -> int:
    """Return 1 for a win, 0 for a draw, and -1 for a loss or a forfeit."""
    score = -1 if match["fault"] else match["score"] or 0
    return (score > 0) - (score < 0)


def letter_of(match: Match) -> str:
    """Return W, D or L, or E for a forfeit because of an error."""
    return "E" if match["fault"] else "DWL"[result_of(match)]


@dataclass(frozen=True)
class Record:
    """The matches that a team has played against one opponent."""

    opponent: str
    label: str
    matches: Sequence[Match]

    def __str__(self) -> str:
        """Return the wins, draws and losses, such as "5-0-1" with en dashes."""
        return "\u2013".join(str(self.count(result)) for result in (1, 0, -1))

    def count(self, result: int) -> int:
        return sum(result_of(match) == result for match in self.matches)

    @property
    def lead(self) -> int:
        return sum(map(result_of, self.matches))

    @property
    def verdict(self) -> Verdict:
        """The verdict on the matches so far. A team that has won none of them is not even."""
        if not self.matches:
            return Verdict.NOT_PLAYED
        if len(self.matches) > CLEAR_LEAD and abs(self.lead) <= EVEN_LEAD and self.count(1):
            return Verdict.EVEN
        return Verdict.BEATEN if self.lead > 0 else Verdict.NOT_BEATEN

    @property
    def is_beaten(self) -> bool:
        return self.verdict == Verdict.BEATEN

    @property
    def was_cut_short(self) -> bool:
        """True if a match did not finish. Only earlier releases `STOPPED` matches to save time."""
        return any(match["end"] in (GIVEN_UP, STOPPED) for match in self.matches)

    @property
    def is_complete(self) -> bool:
        """True if the lead is clear, if the verdict is certain, or if a match did not finish."""
        left, lead = MAX_MATCHES - len(self.matches), abs(self.lead)
        is_decided = lead >= CLEAR_LEAD or lead - left > EVEN_LEAD or lead + left <= EVEN_LEAD
        return is_decided or any(match["end"] == GIVEN_UP for match in self.matches)


def records_of(trial: Mapping[str, Any]) -> list[Record]:
    """Return a record for each opponent, weakest first. A trial without a ladder has none."""
    played = [match for match in trial.get("matches", []) if match["state"] == "played"]
    return [
        Record(
            one["opponent"],
            one["label"],
            [match for match in played if match["opponent"] == one["opponent"]],
        )
        for one in trial.get("ladder", [])
    ]
