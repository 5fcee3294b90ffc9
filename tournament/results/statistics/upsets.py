"""Pairings that went against the ranking, and teams that beat each other in a circle."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pacman_engine.layout import bit_numbers
from tournament.results.statistics.counted_matches import CountedMatch, CountedPairing

MAX_UPSETS = 5
MAX_CIRCLES = 3


class Upset(NamedTuple):
    """A pairing that the lower-ranked team won. The teams are entry IDs.

    It `has_forfeit` if that team won a match by forfeit.
    """

    job: int
    winner: int
    loser: int
    winner_rank: int
    loser_rank: int
    wins: int
    losses: int
    has_forfeit: bool

    @property
    def gap(self) -> int:
        return self.winner_rank - self.loser_rank


class Surprises(NamedTuple):
    """The numbers of `decided` pairings, `upsets` and `circles`, and the most notable ones.

    In a circle, each team beat the next, and the last beat the first.
    """

    decided: int
    upsets: int
    circles: int
    top_upsets: Sequence[Upset]
    top_circles: Sequence[Sequence[int]]


def winner_first(pairing: CountedPairing) -> tuple[int, int] | None:
    """Return the winner's and the loser's entry, if the pairing counts for both and has them."""
    job = pairing.result
    if not (job.counts_for(first=True) and job.counts_for(first=False)):
        return None
    orders = {"first": (job.first, job.second), "second": (job.second, job.first)}
    return orders.get(job.outcome)


def _side(pairing: CountedPairing, match: CountedMatch, entry: int) -> str:
    return "red" if match.red_is_first == (entry == pairing.result.first) else "blue"


def find_surprises(pairings: Sequence[CountedPairing], ranks: Mapping[int, int]) -> Surprises:
    """Compare the pairings with `ranks`, which leaves out the entries that have no rank."""
    decided = [
        (one, *teams)
        for one in pairings
        if (teams := winner_first(one)) and all(team in ranks for team in teams)
    ]
    upsets = [
        Upset(
            *(one.pk, winner, loser, ranks[winner], ranks[loser]),
            wins=max(one.result.first_wins, one.result.second_wins),
            losses=min(one.result.first_wins, one.result.second_wins),
            has_forfeit=any(
                m.is_forfeit and m.outcome == _side(one, m, winner) for m in one.matches
            ),
        )
        for one, winner, loser in decided
        if ranks[winner] > ranks[loser]
    ]
    upsets.sort(key=lambda one: (-one.gap, one.has_forfeit, one.loser_rank))
    order = sorted(ranks, key=ranks.__getitem__)
    count, top = 0, list[list[int]]()
    for first, second, thirds in _circles(order, Counter((won, lost) for _, won, lost in decided)):
        count += thirds.bit_count()
        if len(top) < MAX_CIRCLES:
            top.append([order[n] for n in (first, second, next(bit_numbers(thirds)))])
    return Surprises(len(decided), len(upsets), count, upsets[:MAX_UPSETS], top)


def _circles(order: list[int], wins: Counter[tuple[int, int]]) -> Iterator[tuple[int, int, int]]:
    """Yield two indexes into `order`, and a bit for each index that closes a circle with them.

    A team beat another if it won more of their pairings. Each circle starts with its best team.
    """
    index = {entry: number for number, entry in enumerate(order)}
    beaten, beaten_by = [0] * len(order), [0] * len(order)
    for (winner, loser), number in wins.items():
        if number > wins[loser, winner]:
            beaten[index[winner]] |= 1 << index[loser]
            beaten_by[index[loser]] |= 1 << index[winner]
    for first in range(len(order)):
        lower = -1 << first
        for second in bit_numbers(beaten[first] & lower):
            if thirds := beaten[second] & beaten_by[first] & lower:
                yield first, second, thirds
