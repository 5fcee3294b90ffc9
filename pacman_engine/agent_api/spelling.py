"""Conversion of API names to snake_case, and tracking of the running team's naming style."""

from __future__ import annotations

from enum import Enum
from functools import lru_cache

from pacman_engine.agent_api.keyword_aliases import camel_to_snake

_IRREGULAR = {
    "getGrids1D": "get_grids_1D",
    "getGrids2D": "get_grids_2D",
    "noisyDistance": "compute_noisy_distance",
    "halfGrid": "make_half_grid",
    "halfList": "half_list",
}
_ALWAYS_CAMEL = frozenset(
    {"_directionsAsList", "agentsOnTeam", "timeForComputing", "priorityFunction"}
)


def is_camel(name: str) -> bool:
    """Return True for a camelCase name such as `getFood` or `_foodEaten`, but not `Counter` or
    `SIGHT`.
    """
    bare = name.lstrip("_")
    return bare[:1].islower() and bare != bare.lower() and "_" not in bare


@lru_cache(maxsize=2048)
def snake_case(name: str) -> str:
    """Return the snake_case form of a camelCase API name, as in the Berkeley `contest` package.

    Other names are returned unchanged.
    """
    if name in _IRREGULAR:
        return _IRREGULAR[name]
    if name in _ALWAYS_CAMEL or not is_camel(name):
        return name
    return camel_to_snake(name)


class Spelling(Enum):
    """The naming style of a team's methods: camelCase or snake_case."""

    CAMEL = "camelCase"
    SNAKE = "snake_case"

    __hash__ = object.__hash__  # Enum's hash is slow, and every call to an agent needs it.

    def name_of(self, camel: str) -> str:
        """Convert a camelCase name to this naming style."""
        return camel if self is Spelling.CAMEL else snake_case(camel)

    @property
    def other(self) -> Spelling:
        """The opposite naming style."""
        return Spelling.SNAKE if self is Spelling.CAMEL else Spelling.CAMEL


_active_styles: list[Spelling] = []


def active_style() -> Spelling | None:
    """Return the naming style (camelCase or snake_case) of the team whose code is
    running, or None.
    """
    return _active_styles[-1] if _active_styles else None


class ActiveStyle:
    """Makes `spelling` the active naming style while a team's code runs in a `with` block.

    Every move needs it, so it avoids the generator of a `contextmanager` function.
    """

    def __init__(self, spelling: Spelling) -> None:
        self._spelling = spelling

    def __enter__(self) -> None:
        _active_styles.append(self._spelling)

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        _active_styles.pop()
