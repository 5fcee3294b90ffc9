"""An agent's partial view of the game: the enemies in sight, and its distance readings.

Observations are computed in the referee's process, so hidden information never reaches the agent's
sandbox.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from hashlib import blake2b
from struct import Struct

from pacman_engine.state import AGENTS, State

NOISE_VALUES = tuple(range(-6, 7))
_FOUR_NUMBERS = Struct(">4Q")


@dataclass(slots=True)
class Observation:
    """One agent's view of the game.

    `state` hides the positions of enemies that are out of sight. `distances` has the Manhattan
    distance from `agent` to each of the four agents. The rules decide whether noise is added,
    and can also leave it empty.
    """

    state: State
    agent: int
    distances: tuple[int, ...]


def observe(state: State, agent: int, noise: Sequence[int]) -> Observation:
    """Return the view of `state` that `agent` is allowed to see.

    `noise` has one value from -6 to 6 per agent, which is added to the true Manhattan distance to
    that agent, including teammates, if the rules have noisy distances. An enemy is visible if it is
    within the sight range of the agent or its teammate. Walls do not block sight.
    """
    agents = state.agents
    x, y = agents[agent][:2]
    if state.rules.distances != "noisy":
        noise = (0,) * AGENTS if state.rules.distances == "exact" else ()
    distances = [abs(x - agents[n].x) + abs(y - agents[n].y) + off for n, off in enumerate(noise)]
    seen = state.copy()
    for enemy in ((agent + 1) % AGENTS, (agent + 3) % AGENTS):
        if not in_sight(state, agent, enemy):
            seen.agents[enemy] = agents[enemy].hidden()
    return Observation(seen, agent, tuple(distances))


def in_sight(state: State, agent: int, enemy: int) -> bool:
    """Return True if `enemy` is within the sight range of `agent` or its teammate."""
    x, y = state.agents[enemy][:2]
    sight = state.rules.sight_range
    me, mate = state.agents[agent], state.agents[(agent + 2) % AGENTS]
    near_me = abs(x - me.x) + abs(y - me.y) <= sight
    return near_me or abs(x - mate.x) + abs(y - mate.y) <= sight


def match_noise(seed: str, move: int, agent: int) -> tuple[int, ...]:
    """Return the four noise values for an agent's distance readings at a move.

    The values are a BLAKE2b hash of the move and the agent, keyed by the match seed, so they are
    the same on every machine.
    """
    block = _noise_hash(seed).copy()
    block.update(b"%d:%d" % (move, agent))
    values, lowest = len(NOISE_VALUES), NOISE_VALUES[0]
    return tuple([number % values + lowest for number in _FOUR_NUMBERS.unpack(block.digest())])


@lru_cache(maxsize=64)
def _noise_hash(seed: str) -> blake2b:
    key = blake2b(seed.encode(), digest_size=32, person=b"pacman-seed").digest()
    return blake2b(key=key, digest_size=_FOUR_NUMBERS.size, person=b"pacman-noise")
