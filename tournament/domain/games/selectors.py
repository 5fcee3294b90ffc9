"""Queries for a course's game and its layouts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.layout import Layout, layout_names
from pacman_engine.layouts.maze_names import is_maze
from pacman_engine.match.game import Game
from tournament.domain.courses.models import AnyCourse, key_of
from tournament.domain.games.libraries import load_library
from tournament.domain.games.models import CourseGame
from tournament.domain.layouts.selectors import layouts_named, offered_layouts


def game_of(course: AnyCourse) -> CourseGame:
    """Return the course's game, which is an unsaved row if staff have never changed it."""
    key = key_of(course)
    return CourseGame.objects.filter(course=key).first() or CourseGame(course_id=key)


def game_layouts(game: CourseGame) -> list[Layout]:
    if game.layouts:
        return layouts_named(game.layouts, game.course_id)
    return offered_layouts(course=game.course_id)


def game_layout_names(game: CourseGame) -> list[str]:
    return game.layouts or [layout.name for layout in offered_layouts(course=game.course_id)]


def check_layouts(game: CourseGame) -> list[Layout]:
    """Return the layouts for checks and trial matches, with the course's own first.

    Returns [] if the game has exactly the built-in layouts, so that the engine orders them.
    """
    layouts, built_in = game_layouts(game), set(layout_names())
    if {layout.name for layout in layouts} == built_in:
        return []
    return sorted(layouts, key=lambda one: one.name in built_in or is_maze(one.name))


def load_game(document: Mapping[str, Any]) -> Game:
    """Build the engine's `Game` from JSON data. Raises `store.Missing` for a lost library."""
    return Game.parse(document, load_library(document.get("library", "")))
