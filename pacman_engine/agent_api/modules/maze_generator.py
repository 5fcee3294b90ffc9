"""The `mazeGenerator` module that agents import. It uses this engine's generator, not
Berkeley's.
"""

from __future__ import annotations

import random

from pacman_engine.agent_api.aliases import add_snake_names
from pacman_engine.layouts import mazes


def generateMaze(seed: int | None = None) -> str:
    """Return the layout text of the maze for `seed`, or of a random maze if no seed is given."""
    return mazes.generate_maze(seed or random.randint(1, 10000))


del annotations
add_snake_names(globals())
