"""The rules of a knockout, as pure functions of its seeds and results.

Teams are identified by their seed, from 1. A bracket is never stored. It is derived again whenever
it is needed, so a corrected result or a removed team needs no rule of its own.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum, auto
from math import inf
from typing import NamedTuple

MAX_KNOCKOUT_TEAMS = 128
NOBODY = 0
"""The seed in a slot that stays empty. A slot whose team is not known yet has None."""
THIRD_PLACE = "Third place"
DRAW_RULE = (
    "If a pairing has no winner, the teams play three further matches. If those have no winner"
    " either, the higher seed advances."
)
_LAST_ROUNDS = {1: "Final", 2: "Semi-final", 4: "Quarter-final"}


class JobKey(NamedTuple):
    """The identity of a job in a knockout.

    The higher seed is the first team of a regular job, and the second team of a tie-break.
    """

    round: int
    first: int
    second: int


class Played(NamedTuple):
    """A knockout job's status. `winner` is a seed or None. `wins` maps seeds to matches won."""

    job: int
    is_over: bool
    winner: int | None
    wins: Mapping[int, int]


class DecidedBy(StrEnum):
    RESULT = auto()
    TIE_BREAK = auto()
    SEED = auto()
    WALKOVER = auto()
    BYE = auto()


@dataclass(frozen=True)
class Pairing:
    """A meeting of two teams in a knockout's bracket. `position` counts from 0 in its round.

    `teams` has their seeds, upper slot first. `needs` is the job that must be created next, if any.
    """

    round: int
    position: int
    stage: str
    teams: tuple[int | None, int | None]
    winner: int | None = None
    decided_by: DecidedBy | None = None
    played: tuple[Played, ...] = ()
    needs: JobKey | None = None

    @property
    def is_third_place(self) -> bool:
        return self.stage == THIRD_PLACE

    @property
    def wins(self) -> Mapping[int, int]:
        """Each seed's match wins in the pairing's last job. Empty until there is a winner."""
        return self.played[-1].wins if self.winner and self.played else {}

    @property
    def loser(self) -> int | None:
        """The losing seed: None while undecided, or `NOBODY` if the pairing was not played."""
        if self.winner is None:
            return None
        return next(team for team in self.teams if team != self.winner) if self.played else NOBODY


@dataclass(frozen=True)
class Bracket:
    """A knockout's pairings in order of play: round by round, with third place before the final."""

    seeds: range
    removed: Collection[int]
    pairings: list[Pairing]

    @property
    def final(self) -> Pairing:
        return self.pairings[-1]

    @property
    def is_complete(self) -> bool:
        return all(one.winner is not None for one in self.pairings)

    @property
    def jobs(self) -> set[int]:
        return {played.job for one in self.pairings for played in one.played}

    def ranks(self) -> dict[int, int]:
        """Return the rank by seed of each team that was not removed.

        Teams that lost in the same round share a rank, as do those that have not lost yet.
        """
        reached = {seed: inf for seed in self.seeds if seed not in self.removed}
        for one in self.pairings:
            if one.is_third_place and one.winner:
                reached[one.winner] += 0.5
            elif one.loser:
                reached[one.loser] = one.round
        order = sorted(reached.values(), reverse=True)
        return {seed: order.index(value) + 1 for seed, value in reached.items()}


def seed_order(teams: int) -> list[int]:
    """Return the seeds of the first round's slots, from the top. A missing seed means a bye.

    In each round, the seeds of a pairing add up to the same number if the higher seeds have won.
    """
    order = [1, 2]
    while len(order) < teams:
        order = [one for seed in order for one in (seed, 2 * len(order) + 1 - seed)]
    return [seed if seed <= teams else NOBODY for seed in order]


def build(
    teams: int,
    results: Mapping[JobKey, Played],
    *,
    removed: Collection[int] = (),
    third_place: bool = False,
) -> Bracket:
    """Return the bracket as far as `results` decide it. A result that does not fit is ignored."""
    slots: list[int | None] = [*seed_order(teams)]
    pairings: list[Pairing] = []
    number = 0
    while len(slots) > 1:
        number += 1
        if len(slots) == 2 and third_place and teams >= 4:
            losers = pairings[-2].loser, pairings[-1].loser
            pairings.append(_decide(Pairing(number, 1, THIRD_PLACE, losers), results, removed))
        stage = _LAST_ROUNDS.get(len(slots) // 2, f"Round of {len(slots)}")
        this_round = [
            _decide(Pairing(number, position, stage, pair), results, removed)
            for position, pair in enumerate(zip(slots[::2], slots[1::2], strict=True))
        ]
        pairings += this_round
        slots = [one.winner for one in this_round]
    return Bracket(range(1, teams + 1), removed, pairings)


def final_ranks(teams: int, *, third_place: bool) -> list[int]:
    """Return the ranks that a knockout of this size gives, one for each team, best first."""
    results: dict[JobKey, Played] = {}
    while not (bracket := build(teams, results, third_place=third_place)).is_complete:
        needed = filter(None, (one.needs for one in bracket.pairings))
        results |= {key: Played(0, True, key.first, {}) for key in needed}
    return sorted(bracket.ranks().values())


def _decide(
    pairing: Pairing, results: Mapping[JobKey, Played], removed: Collection[int]
) -> Pairing:
    if None in pairing.teams:
        return pairing
    present = sorted(team for team in pairing.teams if team and team not in removed)
    if len(present) < 2:
        is_bye = pairing.round == 1 and NOBODY in pairing.teams
        how = DecidedBy.BYE if is_bye else DecidedBy.WALKOVER
        return replace(pairing, winner=max(present, default=NOBODY), decided_by=how)
    higher, lower = present
    for key, how in (
        (JobKey(pairing.round, higher, lower), DecidedBy.RESULT),
        (JobKey(pairing.round, lower, higher), DecidedBy.TIE_BREAK),
    ):
        if (played := results.get(key)) is None:
            return replace(pairing, needs=key)
        pairing = replace(pairing, played=(*pairing.played, played))
        if not played.is_over:
            return pairing
        if played.winner:
            return replace(pairing, winner=played.winner, decided_by=how)
    return replace(pairing, winner=higher, decided_by=DecidedBy.SEED)
