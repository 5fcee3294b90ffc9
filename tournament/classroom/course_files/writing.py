"""Exporting a course's game settings as a course file, optionally with a tournament and marks."""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal
from typing import Any

import tomlkit

from pacman_engine.layouts.maze_names import is_maze
from tournament.classroom.grades.grading_texts import plans
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.document import hyphenated, write_number, write_parts
from tournament.core.errors import Refusal
from tournament.core.exact_numbers import exact, to_plain
from tournament.domain.courses.models import Course
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.settings_table import GAME
from tournament.pipeline.planning.setting_choices import as_settings

from .baseline_names import file_names
from .keys import FILE_SETTINGS
from .reading import COLUMN_RULES, MAX_BYTES

LIBRARY = "library.zip"
_SITE_ONLY = ("backend",)


def write_course_file(course: Course, grading: Grading | None = None) -> str:
    """Return the course file as TOML. Raises Refusal if it is too big or cannot hold the marks."""
    game, tournament = game_of(course), _tournament_of(grading) if grading else None
    fields = GameFields.of(game).replaced(vars(tournament) if tournament else {})
    names = file_names(course)
    source = grading and (grading.tournament or grading.series)
    playing = plans.plan_of(source).baselines if source else [t.pk for t in names if not t.retired]
    needed = {*playing, *(grading.scheme.named_baselines if grading else ())}
    document = tomlkit.document()
    document.add(tomlkit.comment("Import this file on a site, or use it with `run --config`."))
    settings = {**(vars(tournament) if tournament else {}), **_game_settings(game, fields)}
    document.update(_options(settings))
    if needed:
        document["baselines"] = [name for team, name in names.items() if team.pk in needed]
    if tournament.library if tournament and tournament.started_at else game.library:
        document["library"] = LIBRARY
        document["library"].comment("Download it from the site, and put it beside this file.")
    if grading:
        document["marks"] = _marks(grading, {team.pk: name for team, name in names.items()})
    if own := _own_layouts(course, fields.layouts):
        document["own-layouts"] = own
    text = tomlkit.dumps(document)
    if len(text.encode()) > MAX_BYTES:
        raise Refusal(f"The course's own layouts do not fit into {MAX_BYTES // 1000} kB.")
    return text


def _game_settings(game: CourseGame, fields: GameFields) -> dict[str, Any]:
    """Return the game's settings for a file. An empty list of layouts means all layouts."""
    settings = as_settings(vars(fields) | {"maze_dialect": game.maze_dialect})
    if not game.layouts and set(fields.layouts) == set(GameFields.of(game).layouts):
        return settings | {"layouts": []}
    return settings if settings["layouts"] else settings | {"layouts": fields.layouts, "mazes": []}


def _tournament_of(grading: Grading) -> Tournament | None:
    if grading.series:
        return Tournament(name=grading.series.name, **grading.series.pattern)
    return grading.tournament


def _options(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return the options to write: the game's rules and length, and all non-default settings."""
    found = {}
    for option, setting in FILE_SETTINGS.items():
        value = settings.get(setting.name)
        is_needed = value != setting.default or setting.name in GAME[:2]
        if value not in (None, []) and is_needed and setting.name not in _SITE_ONLY:
            if isinstance(value, float) and value.is_integer():
                value = to_plain(exact(value))
            found[hyphenated(option)] = hyphenated(str(value)) if setting.choices else value
    return found


def _marks(grading: Grading, names: Mapping[int, str]) -> Any:
    if grading.needs_ratings or (grading.nights > 1 and grading.compares_with_baselines):
        raise Refusal(
            f"A file cannot describe “{grading}”, because its marks use a required confidence or"
            " the pairings of earlier runs."
        )
    table = tomlkit.table()
    for name in ("maximum", *COLUMN_RULES):
        value = getattr(grading, name)
        if value != Grading._meta.get_field(name).get_default():  # type: ignore[union-attr]
            table[hyphenated(name)] = write_number(value) if isinstance(value, Decimal) else value
    table["parts"] = [
        {hyphenated(key): _inline(value) for key, value in part.items()}
        for part in write_parts(grading.scheme.parts, names.get)
    ]
    return table


def _inline(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    table = tomlkit.inline_table()
    table.update({hyphenated(key): one for key, one in value.items()})
    return table


def _own_layouts(course: Course, used: list[str]) -> dict[str, Any]:
    names = [name for name in used if not is_maze(name)]
    return {
        row.name: tomlkit.string(f"\n{row.layout.text.rstrip()}\n", literal=True, multiline=True)
        for row in CourseLayout.objects.filter(course=course, name__in=names)
    }
