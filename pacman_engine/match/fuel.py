"""Recording and validation of the fuel (WebAssembly instruction count) that teams use in a match.

Only completed calls are counted. A call that ends in a fault is left out because its fuel may
differ between processors, for example when the native stack overflows.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.match.clock import MIN_CALL_SECONDS, Clock, TimeLimitExceeded
from pacman_engine.match.schema import Count, ListOf
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import Side
from pacman_engine.teams.limits import TimeLimits
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND

MAX_FUEL = 9 * 10**15  # every JSON parser represents integers up to this exactly
MAX_MOVES = 20_000
_STARTUP_CALLS = 3

FuelDoc = dict[str, Any]
_TEAM_USAGE_SCHEMA = {"total": Count(MAX_FUEL), "largest": Count(MAX_FUEL), "largest_move": int}
FUEL_SCHEMA = {
    "startup": ListOf(Count(MAX_FUEL), AGENTS, AGENTS),
    "moves": ListOf(Count(MAX_FUEL), MAX_MOVES),
    "red": _TEAM_USAGE_SCHEMA,
    "blue": _TEAM_USAGE_SCHEMA,
}
"""The schema of a fuel record, which lists the WebAssembly instructions that the teams used in a
match.
"""


def fuel_to_seconds(fuel: int) -> float:
    """Convert fuel to reference seconds, which approximate the run time on a typical machine."""
    return fuel / FUEL_PER_SECOND


def fuel_document(startup: Sequence[int], moves: Sequence[int], starter: int) -> FuelDoc:
    """Return the record of the fuel (WebAssembly instructions) used in a match.

    A team's summary includes these keys:

    - `total`: its fuel for start-up and all moves.
    - `largest`: the fuel of its most expensive move. The earliest move wins a tie.
    - `largest_move`: the number of that move, or -1 if the team never moved.
    """
    used = {
        str(side): _team_usage(side, startup, list(_moves_of(side, moves, starter)))
        for side in Side
    }
    return {"startup": list(startup), "moves": list(moves), **used}


def _moves_of(side: Side, moves: Sequence[int], starter: int) -> Iterator[tuple[int, int]]:
    """Yield `(move number, fuel)` for each move made by `side`."""
    for number, fuel in enumerate(moves):
        if Side.of((starter + number) % AGENTS) is side:
            yield number, fuel


def _team_usage(
    side: Side, startup: Sequence[int], moves: Sequence[tuple[int, int]]
) -> dict[str, int]:
    own_startup = sum(fuel for agent, fuel in enumerate(startup) if Side.of(agent) is side)
    number, largest = max(moves, key=lambda move: move[1], default=(-1, 0))
    return {
        "total": own_startup + sum(fuel for _, fuel in moves),
        "largest": largest,
        "largest_move": number,
    }


class FuelRecorder:
    """Builds the record of the fuel (WebAssembly instructions) used in a match.

    The referee passes in a team's fuel counter from before and after every call to that team.
    """

    def __init__(self) -> None:
        self._startup = [0] * AGENTS
        self._moves: list[int] = []
        self._counted = True

    def record_startup(self, agent: int, before: int | None, after: int | None) -> None:
        """Add a start-up call's fuel. The readings are None if fuel is not counted."""
        self._startup[agent] += self._used(before, after)

    def record_move(self, before: int | None, after: int | None) -> None:
        """Record a move's fuel. The readings are None if fuel is not counted."""
        self._moves.append(self._used(before, after))

    def register_team(self, fuel: int | None) -> None:
        """Register a newly started team, given its fuel counter.

        If `fuel` is None, the team's instructions are not counted and the match gets no fuel
        record.
        """
        self._counted &= fuel is not None

    def _used(self, before: int | None, after: int | None) -> int:
        if before is None or after is None:
            self._counted = False
            return 0
        return after - before

    def document(self, starter: int) -> FuelDoc | None:
        """Return the fuel record so far, or None if either team's fuel is not counted."""
        return fuel_document(self._startup, self._moves, starter) if self._counted else None


def fuel_inconsistencies(
    fuel: FuelDoc | None, *, backend: str, moves: int, starter: int
) -> Iterator[str]:
    """Yield each way in which a fuel record (None or `FUEL_SCHEMA`) contradicts its match."""
    if (fuel is not None) != (backend == METERED_BACKEND):
        yield (
            f"the backend is {backend}, but a match must have a fuel record if and only if the "
            f"backend is {METERED_BACKEND}."
        )
    elif fuel is not None:
        if len(fuel["moves"]) != moves:
            yield f"the fuel record covers {len(fuel['moves'])} moves, but the match has {moves}."
        if fuel != fuel_document(fuel["startup"], fuel["moves"], starter):
            yield "the fuel totals per team do not equal the sum of their start-ups and moves."


def fuel_limit_violations(
    fuel: Mapping[str, Any], *, starter: int, limits: TimeLimits
) -> Iterator[str]:
    """Yield messages for start-ups and moves that exceeded the time limits.

    Only the first move that exceeded a limit is reported.
    """
    max_startup = limits.startup + _STARTUP_CALLS * MIN_CALL_SECONDS
    for agent, used in enumerate(fuel["startup"]):
        if fuel_to_seconds(used) > max_startup:
            yield f"agent {agent} used more fuel for its start-up than the limits allow."
    clock = Clock(limits)
    for number, used in enumerate(fuel["moves"]):
        try:
            clock.record_move((starter + number) % AGENTS, fuel_to_seconds(used))
        except TimeLimitExceeded:
            yield f"move {number} used more fuel than the limits allow."
            return
