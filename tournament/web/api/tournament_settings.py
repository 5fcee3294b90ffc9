"""The API request body for a new tournament, whose fields are generated from `SETTINGS`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Any, Literal

from django.core.exceptions import ValidationError
from pydantic import Field, create_model

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.settings_table import (
    GAME,
    MAX_MAZES,
    MAX_SEED,
    SETTINGS,
    Kind,
    Setting,
)
from tournament.domain.tournaments.visibility_settings import default_results
from tournament.pipeline.planning.setting_choices import SettingChoices
from tournament.pipeline.planning.setting_validation import validate
from tournament.web.tournaments.setting_fields import form_field

from .error_handlers import invalid
from .form_input import DeadlineText, Slug, StrictBody, TimeText, team_keys

_TYPES: dict[Kind, Any] = {
    Kind.TEXT: str,
    Kind.RULES: str,
    Kind.INTEGER: int,
    Kind.SECONDS: float,
    Kind.POINTS: float,
    Kind.SWITCH: bool,
    Kind.TIME: TimeText,
    Kind.DEADLINE: DeadlineText,
    Kind.TOURNAMENT: Slug,
    Kind.TEAM_KEYS: list[Slug],
    Kind.LAYOUT_NAMES: list[Slug],
    Kind.SEEDS: list[Annotated[int, Field(ge=0, lt=MAX_SEED)]],
}


def _schema_field(setting: Setting, has_default: bool) -> tuple[Any, Any]:
    description = setting.api.description
    if setting.name == "name":
        return str, Field(description=description)
    if setting.range:
        description += f" From {setting.range[0]} to {setting.range[1]}."
    if has_default:
        description += _default_sentence(setting)
    choices = tuple(map(str, setting.choices))
    annotation = Literal[choices] if choices else _TYPES[setting.kind]
    max_length = MAX_MAZES if setting.kind is Kind.SEEDS else None
    return annotation | None, Field(None, description=description, max_length=max_length)


def _default_sentence(setting: Setting) -> str:
    is_of_game = setting.name in GAME
    if setting.default in (None, ""):
        return " The default comes from the course's game." if is_of_game else ""
    unless = ", unless the course's game has another value" if is_of_game else ""
    if setting.name == "results":
        unless = ", but `hidden` for a knockout, or if you add a grading before all results are in"
    return f" The default is `{setting.default_text}`{unless}."


def body_fields(names: Iterable[str], limits_name: str, *, has_defaults: bool) -> dict[str, Any]:
    """Return the fields of a request body. The limits are nested in a schema `limits_name`."""
    fields = [(SETTINGS[name], _schema_field(SETTINGS[name], has_defaults)) for name in names]
    limits: dict[str, Any] = {one.api.name: field for one, field in fields if one.is_limit}
    description = "An agent's time limits, in seconds."
    nested = create_model(limits_name, __base__=StrictBody, __doc__=description, **limits)
    return dict(
        ("limits", (nested | None, None)) if one.is_limit else (one.api.name, field)
        for one, field in fields
    )


BODY_FIELDS = body_fields(SETTINGS, "NewTournamentLimits", has_defaults=True)


class NewTournament(create_model("Settings", __base__=StrictBody, **BODY_FIELDS)):  # type: ignore[misc]
    """The settings of a tournament. An omitted or null setting gets the default of the page."""

    model_config = {
        "json_schema_extra": {
            "examples": [{"name": "Week 1", "deadline": "2027-03-01T23:59", "results": "hidden"}]
        }
    }


def validated_settings(body: NewTournament, course: Course) -> dict[str, Any]:
    """Return the keyword arguments for `create_tournament`, or raise a Problem."""
    choices = SettingChoices(course)
    reject_ignored_settings(body, choices)
    given: dict[str, Any] = {}
    errors: dict[str, list[str]] = {}
    for name, setting in SETTINGS.items():
        value = getattr(body.limits if setting.is_limit else body, setting.api.name, None)
        try:
            given[name] = None if value is None else _read(setting, value, course)
        except ValidationError as error:
            errors[name] = error.messages
    try:
        fields = validate(given, choices, skip=errors.keys())
    except ValidationError as error:
        errors |= error.message_dict
    if errors:
        raise invalid(*((api_path(name), text) for name in errors for text in errors[name]))
    return fields


def _read(setting: Setting, value: Any, course: Course) -> Any:
    if setting.kind is Kind.TEAM_KEYS:
        return team_keys(course, setting.api.name, value)
    if setting.kind in (Kind.TIME, Kind.DEADLINE):
        return form_field(setting).clean(value)
    return value


def api_path(name: str) -> str:
    setting = SETTINGS[name]
    return f"limits.{setting.api.name}" if setting.is_limit else setting.api.name


def reject_ignored_settings(body: Any, choices: SettingChoices) -> None:
    """Raise a Problem for settings that would have no effect. The web form hides such fields."""
    errors = []
    if body.teams is not None and body.baselines is not None:
        errors.append(("baselines", "Omit this setting, and list the baselines in `teams`."))
    if body.frozen_at and body.results != "frozen":
        errors.append(("frozen_at", "This setting needs frozen `results`."))
    if body.public_at and (body.results or default_results(body.format)) == "public":
        errors.append(("public_at", "This setting needs hidden or frozen `results`."))
    if "computed_by" in choices.unavailable and body.computed_by not in (None, "server"):
        errors.append(("computed_by", "This site plays all matches on its own server."))
    if errors:
        raise invalid(*errors)
