"""Endpoints for reading and changing a course's game."""

from __future__ import annotations

from typing import Any

from django.core.exceptions import ValidationError
from django.db import transaction
from ninja import Field, Router, Schema
from pydantic import create_model

from pacman_engine.rules.text import title
from pacman_engine.teams.limits import TimeLimits
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.games.libraries import load_library
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.settings_table import GAME, SETTINGS
from tournament.pipeline.games import GameChange, change_game
from tournament.pipeline.planning.setting_choices import SettingChoices, as_settings
from tournament.pipeline.planning.setting_validation import validate_game
from tournament.pipeline.submissions.rechecks import RecheckStatus, error_text
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import invalid
from tournament.web.api.form_input import StrictBody
from tournament.web.api.multipart import MULTIPART, multipart_body
from tournament.web.api.problems import Problem
from tournament.web.api.schemas import TeamReference
from tournament.web.api.tournament_settings import api_path, body_fields
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.games.change_message import change_message
from tournament.web.games.forms import read_library, too_large_message

router = Router(tags=["Courses"])
_PATH = "/courses/{slug:course}/game"
_INSTRUCTORS = BearerToken(Resource.MANAGE)
_FILE = {
    "type": "string",
    "format": "binary",
    "description": "A zip file, a pure-Python wheel or a .py file.",
}
_UPLOAD = {
    "type": "object",
    "properties": {"file": _FILE},
    "required": ["file"],
    "additionalProperties": False,
}


class GameLibrary(Schema):
    sha256: str
    modules: list[str] = Field(description="The modules and packages that teams can import.")


class BrokenSubmission(Schema):
    id: int
    team: TeamReference
    error: str


class GameChecks(Schema):
    """The checks of submissions since the rules, the time limits or the library last changed."""

    total: int
    pending: int
    broken: list[BrokenSubmission] = Field(
        description="Accepted submissions that now fail. They stay accepted and active."
    )
    accepted: list[int] = Field(description="The IDs of rejected submissions that now pass.")


class CourseGame(Schema):
    """The game of the course's checks, trial matches, practice and new tournaments."""

    rules: str = Field(description=SETTINGS["rules"].api.description)
    rules_title: str
    length: int = Field(description=SETTINGS["length"].api.description)
    limits: dict[str, int | float] = Field(description="The time limits, with times in seconds.")
    layouts: list[str] = Field(
        description="If this and `maze_seeds` are empty, the game has all offered layouts."
    )
    maze_seeds: list[int] = Field(description=SETTINGS["mazes"].api.description)
    maze_dialect: str = Field(description=SETTINGS["maze_dialect"].api.description)
    library: GameLibrary | None
    checks: GameChecks


class ChangedGame(CourseGame):
    message: str = Field(description="The effects on drafts, tournaments and submissions.")


_FIELDS = body_fields(GAME, "GameLimitChanges", has_defaults=False)


class GameChanges(create_model("GameSettings", __base__=StrictBody, **_FIELDS)):  # type: ignore[misc]
    """Changes to a course's game. An omitted or null setting keeps its value."""

    model_config = {"json_schema_extra": {"examples": [{"rules": "full-sight", "length": 600}]}}


@router.get(_PATH, auth=_INSTRUCTORS, response=CourseGame)
def get_game(request: SignedInRequest, course: str) -> dict[str, Any]:
    """Return the course's rules, match length, time limits, layouts and library."""
    return _described(course_of(request))


@router.patch(_PATH, auth=_INSTRUCTORS, response=ChangedGame)
def update_game(request: SignedInRequest, course: str, body: GameChanges) -> dict[str, Any]:
    """Change the course's game.

    Each setting of a draft or a series that equalled the game's follows the change. Tournaments
    that have started keep their game. After a change of the rules or the time limits, the active
    submissions are checked again. Set `layouts` and `maze_seeds` to `[]` for all offered layouts.
    """
    with transaction.atomic():
        choices = SettingChoices(own := lock(course_of(request)))
        given = as_settings(vars(choices.game))
        for name in GAME:
            setting = SETTINGS[name]
            value = getattr(body.limits if setting.is_limit else body, setting.api.name, None)
            given[name] = given[name] if value is None else value
        try:
            fields = validate_game(given, choices)
        except ValidationError as error:
            errors = error.message_dict
            raise invalid(*((api_path(one), errors[one][0]) for one in errors)) from error
        change = change_game(own, request.user, **fields)
    return _changed(own, change)


@router.post(
    f"{_PATH}/library",
    auth=_INSTRUCTORS,
    response=ChangedGame,
    openapi_extra={"requestBody": {"required": True, "content": {MULTIPART: {"schema": _UPLOAD}}}},
)
def upload_library(request: SignedInRequest, course: str) -> dict[str, Any]:
    """Add or replace the course's library, and check the active submissions again.

    Tournaments that have started keep their library. A file that is invalid, or whose modules
    cannot be imported, changes nothing.
    """
    with multipart_body(request, ["file"]) as (_, files):
        if getattr(request, "upload_too_large", False):
            raise Problem(413, "too-large", too_large_message())
        if len(sent := files.getlist("file")) != 1:
            raise invalid(("file", "Send exactly one file."))
        try:
            library, notes = read_library(sent[0], game_of(course_of(request)))
        except ValidationError as error:
            raise invalid(("file", error.messages[0])) from error
    own = course_of(request)
    return _changed(own, change_game(own, request.user, library=library), *notes)


@router.delete(f"{_PATH}/library", auth=_INSTRUCTORS, response=ChangedGame)
def remove_library(request: SignedInRequest, course: str) -> dict[str, Any]:
    """Remove the course's library, and check the active submissions again."""
    own = course_of(request)
    return _changed(own, change_game(own, request.user, library=None))


def _changed(course: Course, change: GameChange, *notes: str) -> dict[str, Any]:
    return {**_described(course), "message": " ".join([change_message(change), *notes])}


def _described(course: Course) -> dict[str, Any]:
    game, status = game_of(course), RecheckStatus.of(course)
    values, library = as_settings(vars(game)), load_library(game.library)
    return {
        "rules": game.rules,
        "rules_title": title(game.rule_set),
        "length": game.length,
        "limits": TimeLimits.parse(game.limits).document(),
        "layouts": values["layouts"],
        "maze_seeds": values["mazes"],
        "maze_dialect": game.maze_dialect,
        "library": library and {"sha256": game.library, "modules": library.modules},
        "checks": {
            "total": len(status.rows),
            "pending": len(status.pending),
            "broken": [
                {"id": one.agent_id, "team": one.agent.team, "error": error_text(one)}
                for one in status.done(was_rejected=False, passes=False)
            ],
            "accepted": [one.agent_id for one in status.done(was_rejected=True, passes=True)],
        },
    }
