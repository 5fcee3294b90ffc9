"""The results of one team that the parts of a scheme can measure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from tournament.results.standings.points import Tally
from tournament.results.standings.scoring import BY_PAIRINGS, Scoring


class Verdict(NamedTuple):
    is_beaten: bool
    evidence: str


@dataclass(frozen=True)
class Stage:
    """A team's results in the whole tournament, or in the part of it that `phrase` names.

    `tally` totals the results, including walkovers. `against` maps each opponent's team ID to the
    results of the pairings that were really played.
    """

    tally: Tally
    against: Mapping[int, Tally] = field(default_factory=dict)
    phrase: str = ""
    walkovers_phrase: str = ""


@dataclass(frozen=True)
class TeamResults:
    """Everything that a scheme can measure about one team.

    Marks for the share of points won use the best of the `stages`, so reaching a final never lowers
    a grade. `baselines` has the IDs of those that play, and `verdicts` says which the team beat.
    """

    rank: int
    teams: int
    stages: tuple[Stage, ...]
    baselines: Collection[int] = ()
    verdicts: Mapping[int, Verdict] = field(default_factory=dict)
    scoring: Scoring = BY_PAIRINGS
    version: int = 1
