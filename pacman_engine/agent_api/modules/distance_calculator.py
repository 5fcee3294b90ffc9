"""The `distanceCalculator` module that agents import: shortest-path distances in a layout."""
# ruff: noqa: F401 (students can import every name that this module imports)

import sys

from pacman_engine.agent_api.aliases import add_snake_names
from pacman_engine.agent_api.distancer import (
    DistanceCalculator,
    Distancer,
    computeDistances,
    getDistanceOnGrid,
    getGrids1D,
    getGrids2D,
    isInt,
)
from pacman_engine.agent_api.plane import manhattanDistance

distanceMap: dict[object, object] = {}

add_snake_names(globals())
