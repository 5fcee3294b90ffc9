"""The random choices of a job (layouts, sides, seeds), derived from the tournament's secret.

Each choice is derived from an HMAC of a label for that choice, keyed with the secret. Nobody can
play a match in advance, and anybody can verify the choices once the secret is published.
"""

from __future__ import annotations

import hmac
import json
from collections.abc import Sequence

from pacman_engine.layout import MAX_MAZE_SEED, Layout, load_layout
from pacman_engine.layouts.maze_names import BUILT_IN, Maze, any_maze_dialect
from pacman_engine.rules import Rules


class JobRandom:
    def __init__(self, secret: str | bytes, tournament: str, job: str) -> None:
        self._key = secret.encode() if isinstance(secret, str) else secret
        self._domain = (tournament, job)
        if not self._key:
            raise ValueError("The secret must not be empty.")

    def _digest(self, *purpose: str | int) -> str:
        text = json.dumps([*self._domain, *purpose])
        return hmac.new(self._key, text.encode(), "sha256").hexdigest()

    def number(self, below: int, *purpose: str | int) -> int:
        """Return an integer from 0 to `below` - 1, derived from the secret and `purpose`."""
        return int(self._digest(*purpose), 16) % below

    def seed(self, match: int) -> str:
        """Return the seed of a match as 64 hexadecimal digits."""
        return self._digest("seed", match)

    def starter(self, match: int, rules: Rules) -> int:
        """Return the agent that moves first in a match: 0 (red) or 1 (blue)."""
        return rules.first_agent(self.number(2, "starter", match))

    def boards(
        self, layouts: Sequence[Layout | str], *, repeat: bool = False
    ) -> tuple[Layout, Layout]:
        """Pick two different layouts from `layouts`, which may contain `Layout` objects or names.

        "RANDOM" or "RANDOM-<dialect>" selects a random maze. If there is no other layout to choose
        from, the second one is a random maze, or else the first one again if `repeat` is true.
        """
        if not layouts:
            raise ValueError("A job needs at least one layout.")
        choice = [self._board(layout, index) for index, layout in enumerate(layouts)]
        first = choice[self.number(len(choice), "board", 1)]
        others = [board for board in choice if board != first] or [
            first if repeat else self._maze("other")
        ]
        return first, others[self.number(len(others), "board", 2)]

    def _board(self, layout: Layout | str, index: int) -> Layout:
        if isinstance(layout, Layout):
            return layout
        dialect = any_maze_dialect(layout)
        return self._maze(index, dialect) if dialect else load_layout(layout)

    def _maze(self, purpose: str | int, dialect: str = BUILT_IN) -> Layout:
        return Maze(self.number(MAX_MAZE_SEED, "maze", purpose) + 1, dialect).layout()
