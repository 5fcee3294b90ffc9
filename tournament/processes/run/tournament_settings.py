"""Reading the options of `run` that are tournament settings."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from django.core.exceptions import ValidationError
from django.db import transaction

from pacman_engine.layout import layout_names
from pacman_engine.layouts.maze_names import is_maze
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.unzip import Member
from tournament.classroom.course_files.own_layouts import layout_file
from tournament.core.plurals import listed
from tournament.core.sandbox_backends import backend_status
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import FIRST
from tournament.domain.games.comparison import LABELS
from tournament.domain.games.models import CourseGame
from tournament.domain.layouts.batches import add_layouts, is_layout_file, is_zip
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.settings_table import SETTING_OPTIONS
from tournament.pipeline.games import change_game
from tournament.pipeline.planning.setting_choices import SettingChoices
from tournament.pipeline.planning.setting_validation import validate
from tournament.processes.run import output
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options, flag
from tournament.web.tournaments.setting_fields import read_settings

_FLAGS = {setting.name: flag(option) for option, setting in SETTING_OPTIONS.items()}


@transaction.atomic
def tournament_settings(options: Options) -> dict[str, Any]:
    """Return the keyword arguments for `create_tournament`, and store the options' layout files.

    Raises RunError, naming the option, if a value is invalid.
    """
    backend = options.settings["backend"]
    if backend != "wasm" and (missing := backend_status(backend).missing):
        raise RunError(f"--sandbox: {missing}")
    # Earlier runs no longer need their layouts, because each job's spec contains the text.
    CourseLayout.objects.filter(course=lock(FIRST)).delete()
    texts = dict(options.settings)
    files = [layout_file(name, text) for name, text in options.own_layouts.items()]
    own = _add_layouts(files, must_all_play=True) if files else []
    if "layouts" in texts:
        others = [one for one in texts["layouts"] if one not in options.own_layouts]
        texts["layouts"] = [*own, *_layout_names(others, options.encoding)]
    choices = SettingChoices(FIRST)
    choices.game = CourseGame(course_id=FIRST)  # The last run's game must not supply defaults.
    try:
        fields = validate(read_settings(texts), choices)
    except ValidationError as error:
        name, messages = next(iter(error.message_dict.items()))
        raise RunError(f"{_FLAGS.get(name, name)}: {messages[0]}") from error
    return {name: value for name, value in fields.items() if name in (*_FLAGS, "limits")}


def set_game(settings: Mapping[str, Any], library: Library | None) -> None:
    """Make `settings` the game of the command's private course, for both checks and matches."""
    change_game(FIRST, None, library=library, **{name: settings[name] for name in LABELS})


def _layout_names(values: Sequence[str], encoding: str) -> Iterator[str]:
    """Yield the name of each layout in the values of `--layouts`, adding files to the course."""
    for value in values:
        parts = [value] if os.path.exists(value) else [part.strip() for part in value.split(",")]
        for text in filter(None, parts):
            if text.lower() in layout_names() and not os.path.isfile(text):
                yield text.lower()
            elif is_maze(text) and not os.path.exists(text):
                yield text
            else:
                paths = _layout_files(text)
                yield from _add_layouts(
                    [Member(str(p), p.stat().st_size, p.read_bytes) for p in paths], encoding
                )


def _add_layouts(
    files: list[Member], encoding: str = "", *, must_all_play: bool = False
) -> list[str]:
    """Add layout files to the course, and return the layouts' names.

    Raises RunError if no file is usable or, with `must_all_play`, if any file is unusable.
    """
    batch = add_layouts(files, actor=None, course=FIRST, encoding=encoding)
    if len(batch.names) < (len(files) if must_all_play else 1):
        others = " The other files cannot be used either." * (
            len(batch.notes) > 1 and not batch.names
        )
        raise RunError(f"--layouts: {batch.notes[0]}{others}")
    output.write(*(f"Note: {note}" for note in batch.notes))
    return batch.names


def _layout_files(text: str) -> list[Path]:
    """Return the file at the path `text`, or a folder's `.lay` files, or failing that its zips."""
    path = Path(os.path.expanduser(text))
    if path.is_file():
        return [path]
    inside = sorted(one for one in path.glob("[!.]*") if one.is_file())
    files = [one for one in inside if is_layout_file(one.name)]
    zips = [one for one in inside if is_zip(one.name)]
    if not (files or zips):
        raise RunError(
            f"--layouts: {text} is not a layout file, a folder or zip of .lay files, or a built-in "
            f"layout. The built-in layouts are {', '.join(layout_names())}."
        )
    if files and zips:
        output.write(
            f"Note: Skipped {listed([*map(str, zips)])}. To use a zip, add it to --layouts."
        )
    return files or zips
