"""Applying a course file's game to a course, and preparing the form for its tournament."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import PurePosixPath
from typing import Any

from django.core.exceptions import ValidationError
from django.db import transaction

from pacman_engine.layouts.maze_names import is_maze
from pacman_engine.teams.upload.archive import builtin_team
from pacman_engine.trials.ladder import label
from tournament.classroom.course_files.baseline_names import file_names
from tournament.classroom.course_files.keys import FILE_SETTINGS, RUN_ONLY
from tournament.classroom.course_files.own_layouts import layout_file
from tournament.classroom.course_files.reading import CourseFile, built_in_team, name_key
from tournament.classroom.grades.grading_texts.description import describe_parts
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.document import DocumentError, hyphenated
from tournament.classroom.teams import baselines
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.games.models import CourseGame
from tournament.domain.layouts.batches import add_layouts
from tournament.domain.layouts.selectors import offered_layouts
from tournament.domain.tournaments.settings_table import GAME
from tournament.pipeline.games import GameChange, announce_game, change_game
from tournament.pipeline.planning.setting_choices import SettingChoices
from tournament.pipeline.planning.setting_validation import validate, validate_game
from tournament.web.tournaments.setting_fields import read_settings

_OPTIONS = {one.name: option for option, one in FILE_SETTINGS.items() if option not in RUN_ONLY}


@dataclass
class Imported:
    """The outcome of an import. `settings` and `marks` prefill the tournament's form."""

    change: GameChange = field(init=False)
    added: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    rules: list[str] = field(default_factory=list)
    settings: dict[str, Any] = field(default_factory=dict)
    marks: dict[str, Any] = field(default_factory=dict)

    @property
    def has_tournament(self) -> bool:
        return bool(self.marks or self.settings.keys() - {"baselines"})

    @property
    def changes(self) -> list[str]:
        return [*self.change.sentences, *self.added]


@transaction.atomic
def import_file(file: CourseFile, *, course: Course, actor: User, is_preview: bool) -> Imported:
    """Set the course's game from `file`, and add the file's layouts and built-in baselines.

    Game settings that the file omits get their defaults, as in the `run` command. With
    `is_preview`, the same steps are rolled back, so a preview cannot differ from the import. Raises
    DocumentError.
    """
    done, options = Imported(), file.options
    texts = {name: options[option] for name, option in _OPTIONS.items() if option in options}
    if options.get("library"):
        done.warnings.append("The file names a library. Upload it on the page of the game.")
    layouts = file.layouts()
    if not (texts or file.marks or layouts.own):
        reasons = ["The file describes neither a game nor marks.", *file.notes, *layouts.notes]
        raise DocumentError(" ".join(reasons))
    done.warnings += [*file.unused_notes("A site", RUN_ONLY), *layouts.notes]
    try:
        course = lock(course)
        own, named = _add_layouts(layouts.own, course, done), texts.pop("layouts", [])
        if layouts.is_listed:
            texts["layouts"] = _layouts(named, own, course)
        given = _validated(texts, course)
        game = validate_game(given, _usual_choices(course))
        done.change = change_game(course, actor, announces=False, **game)
        done.settings = {name: value for name, value in given.items() if name not in GAME}
        _add_baselines(options.get("baselines", []), course, done)
    except ValidationError as error:
        name, messages = next(iter(error.message_dict.items()))
        raise DocumentError(f"{hyphenated(_OPTIONS.get(name, name))}: {messages[0]}") from error
    except Refusal as refusal:
        raise DocumentError(str(refusal)) from refusal
    _read_marks(file, course, done)
    for sentence in done.added:
        CourseEvent.objects.create(course=course, actor=actor, sentence=sentence)
    announce_game(done.change)
    transaction.set_rollback(is_preview)
    return done


def _usual_choices(course: Course) -> SettingChoices:
    choices = SettingChoices(course)
    choices.game = CourseGame(course=course)
    return choices


def _validated(texts: dict[str, Any], course: Course) -> dict[str, Any]:
    given = read_settings(texts)
    validate(given, _usual_choices(course), skip=["name", "submissions_close_at"])
    if "layouts" not in given:  # An empty list means all layouts, unless the game has mazes.
        offered = offered_layouts(course=course) if given.get("mazes") else []
        given["layouts"] = [one.name for one in offered]
    return given


def _add_layouts(own: dict[str, str], course: Course, done: Imported) -> dict[str, str]:
    """Add the layouts that a course file defines, and map their names to those in the course."""
    names = {}
    for name, text in own.items():
        # An author's row would be locked too early for `change_game`.
        batch = add_layouts([layout_file(name, text)], actor=None, course=course)
        if not batch.names:
            raise DocumentError(f"[own-layouts]: {batch.notes[0]}")
        names[name] = batch.names[0]
        done.added += [f"Added the layout {one}." for one in batch.added]
    return names


def _layouts(values: list[str], own: dict[str, str], course: Course) -> list[str]:
    """Return the name that the course uses for each layout that a course file lists."""
    offered = {one.name.lower(): one.name for one in offered_layouts(course=course)}
    names = []
    for value in values:
        for text in [value] if value in own else filter(None, map(str.strip, value.split(","))):
            stem = PurePosixPath(text).name.removesuffix(".lay")
            names.append(
                own.get(text) or (text if is_maze(text) else offered.get(stem.lower(), text))
            )
    return names


def _known_baselines(course: Course) -> dict[str, Team]:
    """Return the baselines by name, and also by the name of any built-in team that they copy."""
    names = file_names(course)
    return {name: team for team, name in names.items()} | {team.name: team for team in names}


def _add_baselines(wanted: list[str], course: Course, done: Imported) -> None:
    known = {name_key(name): team for name, team in _known_baselines(course).items()}
    teams, missing = [], []
    for text in wanted:
        path = PurePosixPath(text)
        stem = path.stem if text.endswith((".py", ".zip")) else text
        keys = [name_key(one) for one in (text, stem, path.name)]
        key = next((one for one in keys if one in known), keys[0])
        if key not in known and (name := built_in_team(text)):
            archive = builtin_team(name)
            agent = baselines.add(course=course, name=label(name), archive=archive, filename=name)
            known[key] = agent.team
            done.added.append(f"Added the baseline {agent.team}.")
        if key in known:
            teams.append(known[key].pk)
        else:
            missing.append(f"“{text}”")
    if missing:
        done.warnings.append(
            f"This course has no baseline called {listed(missing)}. Add it under Settings."
        )
    elif teams:
        done.settings["baselines"] = teams


def _read_marks(file: CourseFile, course: Course, done: Imported) -> None:
    if marks := file.marks:
        known = _known_baselines(course)
        scheme = marks.for_baselines({name: team.pk for name, team in known.items()})
        grading = Grading(**Grading.fields_for(scheme.parts), maximum=scheme.maximum, **marks.rules)
        done.rules = describe_parts(grading)
        done.warnings += grading.terms.doubts
        numbers = {"maximum": scheme.maximum, **marks.rules}.items()
        done.marks = {"parts": grading.parts} | {
            name: value if isinstance(value, int) else str(value)
            for name, value in numbers
            if value
        }
