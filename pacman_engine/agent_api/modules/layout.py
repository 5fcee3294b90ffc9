"""The `layout` module that agents import: the `Layout` class and functions that load layouts."""
# ruff: noqa: F401 (students can import every name that this module imports)

from __future__ import annotations

import random

from pacman_engine.agent_api.aliases import add_snake_names
from pacman_engine.agent_api.boards import Layout
from pacman_engine.agent_api.grid import Grid
from pacman_engine.agent_api.plane import manhattanDistance
from pacman_engine.layout import LayoutError, load_layout

VISIBILITY_MATRIX_CACHE: dict[str, object] = {}


def getLayout(name: str, back: int = 2) -> Layout | None:
    """Load a built-in layout by name, or else a `.lay` file. Return None if neither exists."""
    try:
        return Layout.of(load_layout(name.removesuffix(".lay")))
    except LayoutError:
        return tryToLoad(name) or tryToLoad(f"{name}.lay")


def tryToLoad(fullname: str) -> Layout | None:
    """Load a layout from a file. Return None if the file cannot be opened."""
    try:
        with open(fullname, encoding="utf-8-sig") as file:
            return Layout([line.strip() for line in file])
    except OSError:
        return None


del annotations
add_snake_names(globals())
