"""A team's wins, draws and losses against each opponent in its trial matches."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from pacman_engine.trials.text import GIVEN_UP, STOPPED

_CLEAR_LEAD = 3
_EARLIER_EVEN_LEAD, _EARLIER_MIN_EVEN_MATCHES = 2, 6
Match = Mapping[str, Any]


class Verdict(StrEnum):
    """The result against one opponent.

    `EVEN` means that the team won at least as often as it lost, but that did not raise its level.
    """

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
    """The matches that a team has played against one opponent.

    `is_counted` says whether the opponent counts as beaten in the team's level. It is None in
    trials from versions up to 0.18.0, which judged each opponent separately.
    """

    opponent: str
    label: str
    matches: Sequence[Match]
    is_counted: bool | None

    def __str__(self) -> str:
        """Return the wins, draws and losses, such as "5-0-1" with en dashes."""
        return "\u2013".join(str(self.count(result)) for result in (1, 0, -1))

    def count(self, result: int) -> int:
        return sum(result_of(match) == result for match in self.matches)

    @property
    def lead(self) -> int:
        return sum(map(result_of, self.matches))

    @property
    def finished(self) -> list[Match]:
        """The matches, except those that were abandoned at the safety limit."""
        return [match for match in self.matches if match["end"] != GIVEN_UP]

    @property
    def may_be_beaten(self) -> bool:
        return self.count(1) > 0 and self.lead >= 0

    @property
    def must_be_beaten(self) -> bool:
        return self.lead >= _CLEAR_LEAD or 0 < self.count(1) == len(self.matches)

    @property
    def verdict(self) -> Verdict:
        if not self.matches:
            return Verdict.NOT_PLAYED
        if self.is_counted is None:
            return self._earlier_verdict()
        if self.is_counted:
            return Verdict.BEATEN
        return Verdict.EVEN if self.may_be_beaten else Verdict.NOT_BEATEN

    def _earlier_verdict(self) -> Verdict:
        is_long = len(self.matches) >= _EARLIER_MIN_EVEN_MATCHES
        if is_long and abs(self.lead) <= _EARLIER_EVEN_LEAD and self.count(1):
            return Verdict.EVEN
        return Verdict.BEATEN if self.lead > 0 else Verdict.NOT_BEATEN

    @property
    def is_beaten(self) -> bool:
        return self.verdict == Verdict.BEATEN

    @property
    def was_cut_short(self) -> bool:
        """True if a match was abandoned, or stopped early as old versions did to save time."""
        return any(match["end"] in (GIVEN_UP, STOPPED) for match in self.matches)


def records_of(trial: Mapping[str, Any]) -> list[Record]:
    """Return a record for each opponent, weakest first. A trial without a ladder has none."""
    played = [match for match in trial.get("matches", []) if match["state"] == "played"]
    return [
        Record(
            one["opponent"],
            one["label"],
            [match for match in played if match["opponent"] == one["opponent"]],
            one["opponent"] in trial["beaten"] if "beaten" in trial else None,
        )
        for one in trial.get("ladder", [])
    ]
