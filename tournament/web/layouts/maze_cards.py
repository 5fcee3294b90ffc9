"""Maze cards for the layouts page: the course's mazes, or each generator's maze for one seed."""

from __future__ import annotations

from dataclasses import dataclass

from pacman_engine.layout import RANDOM_PREFIX, LayoutError, load_layout
from pacman_engine.layouts.maze_names import BUILT_IN, DIALECTS, Maze, is_maze
from tournament.domain.games.models import CourseGame
from tournament.web.layouts.layout_card import LayoutCard


@dataclass(frozen=True)
class MazeCards:
    cards: list[LayoutCard]
    caption: str = ""
    seed: str = ""
    error: str = ""

    @classmethod
    def of(cls, game: CourseGame, typed: str) -> MazeCards:
        """Return the mazes for the seed or maze name in `typed`. If it is blank, use the game's."""
        if not (typed := typed.strip()):
            cards = [LayoutCard(load_layout(name)) for name in game.layouts if is_maze(name)]
            return cls(cards, "The course's game has these mazes.")
        try:
            seed = Maze.named(RANDOM_PREFIX + typed.upper().removeprefix(RANDOM_PREFIX)).seed
        except LayoutError as error:
            return cls([], seed=typed, error=str(error))
        cards = [
            LayoutCard(Maze(seed, one).layout())
            for one in (BUILT_IN, *DIALECTS)
            if seed or one == BUILT_IN
        ]
        rest = "" if seed else " The original generator takes 0 to mean any maze."
        return cls(cards, f"Each generator makes its own maze from the seed {seed}.{rest}", typed)
