"""Swiss pairing, which pairs teams of similar rank and avoids rematches, without the database."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence

from tournament.core.exact_numbers import Exact
from tournament.domain.tournaments.formats import Pairing, legs

BYE = 0
"""The dummy opponent of a team that has a bye. Like any opponent, it is met at most once."""
INITIAL_WINDOW = 12
_MAX_COST = 10**9

Met = Container[frozenset[int]]


def pair(order: Sequence[int], points: Mapping[int, Exact], met: Met, rounds: int) -> list[Pairing]:
    """Return the pairings for the next round of a Swiss tournament with `rounds` rounds.

    `order` lists the teams best first, and `points` maps each team to its points so far. `met`
    contains the pairs that have already played. The returned pairings, and the two teams in each,
    are ordered best first.

    Rematches are never returned. If teams joined or left during the tournament, this rule may leave
    some teams unpaired. In all other tournaments, every team is paired.
    """
    teams = [*order, *[BYE] * (len(order) % 2)]
    position = {team: number for number, team in enumerate(teams)}
    scores = {**points, BYE: min(points.values(), default=0)}

    def cost(one: int, other: int) -> int:
        return round(100 * (scores[one] - scores[other]) ** 2) + abs(
            position[one] - position[other]
        )

    # Beyond half of all possible rounds, unconstrained choices could make a complete pairing
    # impossible, so use the legs of a fixed round robin.
    safe = _unplayed_legs(sorted(teams), met) if 2 * rounds > len(teams) else []
    found = min(safe, key=lambda leg: sum(cost(*pairing) for pairing in leg), default=[])
    window = 0
    while 2 * len(found) < len(teams) and window < len(teams):
        window = 2 * window or INITIAL_WINDOW
        near = ((one, other) for one in teams for other in teams[position[one] + 1 :][:window])
        found = _min_cost_matching(
            {pairing: cost(*pairing) for pairing in near if frozenset(pairing) not in met}
        )
    position_pairs = sorted(sorted(map(position.__getitem__, pairing)) for pairing in found)
    return [(teams[one], teams[other]) for one, other in position_pairs]


def _unplayed_legs(teams: list[int], met: Met) -> list[list[Pairing]]:
    """Return the rounds of a round robin of `teams` in which no pair has already `met`."""
    named = ([(teams[one], teams[other]) for one, other in leg] for leg in legs(len(teams)))
    return [leg for leg in named if not any(frozenset(pairing) in met for pairing in leg)]


def _min_cost_matching(costs: Mapping[Pairing, int]) -> list[Pairing]:
    import networkx  # slow to import, and most processes never pair teams

    graph = networkx.Graph()
    graph.add_weighted_edges_from((*pairing, _MAX_COST - cost) for pairing, cost in costs.items())
    return list(networkx.max_weight_matching(graph, maxcardinality=True))
