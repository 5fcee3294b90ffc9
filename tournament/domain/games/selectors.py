"""Queries for a course's game and its layouts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.layout import Layout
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


def load_game(document: Mapping[str, Any]) -> Game:
    """Return the engine's form of a game's document. Raises `store.Missing`."""
    return Game.parse(document, load_library(document.get("library", "")))
