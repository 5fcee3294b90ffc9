"""Pairing a Swiss round: near neighbours, and nobody twice. No database."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence

from tournament.domain.tournaments.formats import Pairing, legs

BYE = 0
"""The opponent of whoever has none. It is met once at most, like any other."""
NEIGHBOURS = 12
_MOST = 10**9

Met = Container[frozenset[int]]


def pair(order: Sequence[int], points: Mapping[int, int], met: Met, rounds: int) -> list[Pairing]:
    """The next of so many `rounds` for these teams, the best first; so is each pairing.

    All are paired, unless teams came or went on the way and those that are left have met.
    """
    seats = [*order, *[BYE] * (len(order) % 2)]
    place = {team: number for number, team in enumerate(seats)}
    worth = {**points, BYE: min(points.values(), default=0)}

    def cost(one: int, other: int) -> int:
        return 100 * (worth[one] - worth[other]) ** 2 + abs(place[one] - place[other])

    # After half of all possible rounds, free choices may have left no way to pair everybody.
    safe = _open_legs(sorted(seats), met) if 2 * rounds > len(seats) else []
    found = min(safe, key=lambda leg: sum(cost(*two) for two in leg), default=[])
    reach = 0
    while 2 * len(found) < len(seats) and reach < len(seats):
        reach = 2 * reach or NEIGHBOURS
        near = ((one, other) for one in seats for other in seats[place[one] + 1 :][:reach])
        found = _cheapest({two: cost(*two) for two in near if frozenset(two) not in met})
    tables = sorted(sorted(map(place.__getitem__, two)) for two in found)
    return [(seats[one], seats[other]) for one, other in tables]


def _open_legs(seats: list[int], met: Met) -> list[list[Pairing]]:
    """The legs of one round robin that were not played."""
    named = ([(seats[one], seats[other]) for one, other in leg] for leg in legs(len(seats)))
    return [leg for leg in named if not any(frozenset(two) in met for two in leg)]


def _cheapest(costs: Mapping[Pairing, int]) -> list[Pairing]:
    import networkx  # large, and most processes never pair

    graph = networkx.Graph()
    graph.add_weighted_edges_from((*two, _MOST - cost) for two, cost in costs.items())
    return list(networkx.max_weight_matching(graph, maxcardinality=True))
