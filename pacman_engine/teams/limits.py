"""The limits on time and other resources that apply to a team's agents during a match."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, fields
from enum import Enum, auto
from typing import NamedTuple

MAX_SECONDS = 36_000.0


@dataclass(frozen=True)
class TimeLimits:
    """Time limits for each agent, in seconds.

    - `startup` limits an agent's start-up. The time for importing the team's code and for
      `createTeam` is charged to the first of the team's two agents.
    - `move` limits a single move. A slower move forfeits the match immediately.
    - `warning` is the duration above which a move earns a warning.
    - `warnings` is a count: an agent forfeits the match when it has earned this many warnings.
    - `total` limits the total time of an agent's moves.
    - `final` limits each call of the agent's `final` method.
    """

    startup: float = 15.0
    move: float = 3.0
    warning: float = 1.0
    warnings: int = 3
    total: float = 900.0
    final: float = 3.0

    def __post_init__(self) -> None:
        for name, value in asdict(self).items():
            if isinstance(value, bool) or not isinstance(value, int | float):
                raise ValueError(f"The {name!r} limit must be a number.")
            if not 0 < value <= MAX_SECONDS:
                raise ValueError(
                    f"The {name!r} limit must be greater than 0 and at most {MAX_SECONDS:.0f}."
                )
        if not isinstance(self.warnings, int):
            raise ValueError("The 'warnings' limit must be a whole number.")

    @property
    def team(self) -> float:
        """The maximum number of seconds that both agents of a team can use in a whole match."""
        return 2 * (self.startup + self.total + self.move + self.final)

    def document(self) -> dict[str, float]:
        """Return all limits for JSON. Times are floats, so 3 and 3.0 serialise alike."""
        seconds = {name: float(value) for name, value in asdict(self).items()}
        return {**seconds, "warnings": self.warnings}

    @classmethod
    def parse(cls, document: Mapping[str, object]) -> TimeLimits:
        """Build limits from a dict, with defaults. Unknown keys raise `ValueError`."""
        unknown = set(document) - {field.name for field in fields(cls)}
        if unknown:
            raise ValueError(f"Unknown limit: {', '.join(sorted(map(str, unknown)))}.")
        return cls(**document)  # type: ignore[arg-type]


class Resource(Enum):
    MEMORY = auto()
    THREADS = auto()
    FILES = auto()
    OPEN_FILES = auto()


class ResourceLimits(NamedTuple):
    """A backend's limits, for error hints. `memory` and `written` are sizes such as "64 MB"."""

    memory: str
    written: str
    files: int
    open_files: int
    depth: int | None = None
    recursion: int | None = None
    is_native: bool = False
