"""Form fields that show a tournament's settings and read them from text."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django import forms

from pacman_engine.layout import RANDOM_PREFIX
from pacman_engine.layouts.maze_names import is_maze
from tournament.domain.tournaments.settings_table import (
    MAX_NAME,
    SETTINGS,
    Kind,
    Setting,
    as_choice,
)
from tournament.pipeline.planning.setting_validation import INVALID_SEEDS, clean_rules
from tournament.web.common import number_fields
from tournament.web.common.form_fields import CourseDateTimeField, FastCheckboxSelect

_MAX_SEEDS_TEXT = 400
_MAX_RADIO_BUTTONS = 5


class _SeedsField(forms.CharField):
    def prepare_value(self, value: Any) -> Any:
        return ", ".join(map(str, value)) if isinstance(value, list) else value

    def clean(self, value: Any) -> list[int]:
        words = super().clean(value).replace(",", " ").split()
        seeds = [word.upper().removeprefix(RANDOM_PREFIX) for word in words]
        if not all(seed.isascii() and seed.isdigit() for seed in seeds):
            raise forms.ValidationError(INVALID_SEEDS)
        return [int(seed) for seed in seeds]


class _RulesField(forms.ChoiceField):
    """A select for the game's rules that accepts any valid rules name, even if not listed."""

    def clean(self, value: Any) -> str:
        return clean_rules(self.to_python(value))


class _LayoutsField(forms.MultipleChoiceField):
    """A choice of layouts that also accepts maze names, which are validated later."""

    def valid_value(self, value: Any) -> bool:
        return is_maze(value) or super().valid_value(value)


def read_settings(texts: Mapping[str, Any]) -> dict[str, Any]:
    """Parse settings from the `run` command or a course file just as the web form parses them.

    `layouts` is a list of names, which may include mazes. Raises ValidationError, keyed by setting.
    """
    texts, given = dict(texts), {}
    if isinstance(texts.get("mazes"), list):
        texts["mazes"] = ",".join(map(str, texts["mazes"]))
    if "layouts" in texts:
        names = list(dict.fromkeys(texts.pop("layouts")))
        plain = sorted(name for name in names if not is_maze(name))
        given["layouts"] = [*plain, *filter(is_maze, names)]
        texts.setdefault("mazes", "")
    for name, value in texts.items():
        try:
            given[name] = _read(SETTINGS[name], value)
        except forms.ValidationError as error:
            raise forms.ValidationError({name: error.messages}) from error
    if "move" in given:
        given.setdefault("warning", min(given["move"], SETTINGS["warning"].default))
    return given


def _read(setting: Setting, value: Any) -> Any:
    is_switch = setting.kind is Kind.SWITCH
    if isinstance(value, list | dict) or isinstance(value, bool) != is_switch:
        raise forms.ValidationError("Give true or false." if is_switch else "Give one value.")
    field = form_field(setting)
    if setting.choices:
        field.error_messages["invalid_choice"] = f"Choose one of {', '.join(setting.choices)}."
    return field.clean(as_choice(str(value), setting.choices))


def form_field(setting: Setting) -> forms.Field:
    """Return a new field for a setting. It lacks the choices that depend on the course."""
    shared: dict[str, Any] = {"label": setting.label, "help_text": setting.help}
    one_value: dict[str, Any] = shared | {
        "initial": setting.default,
        "required": not setting.optional,
    }
    many_values: dict[str, Any] = shared | {"required": False, "widget": FastCheckboxSelect}
    bounds: dict[str, Any] = dict(
        zip(("min_value", "max_value"), setting.range or (), strict=False)
    )
    match setting.kind:
        case Kind.TEXT:
            return forms.CharField(max_length=MAX_NAME, **one_value)
        case Kind.INTEGER:
            return number_fields.IntegerField(**one_value | bounds)
        case Kind.SECONDS | Kind.POINTS:
            return number_fields.FloatField(**one_value | bounds)
        case Kind.SWITCH:
            return forms.BooleanField(initial=setting.default, required=False, **shared)
        case Kind.CHOICE | Kind.RULES | Kind.TOURNAMENT:
            has_buttons = 0 < len(setting.choices) <= _MAX_RADIO_BUTTONS
            return (_RulesField if setting.kind is Kind.RULES else forms.ChoiceField)(
                choices=setting.choices,
                widget=forms.RadioSelect if has_buttons else forms.Select,
                error_messages={"invalid_choice": "This option is not available on this server."},
                **one_value,
            )
        case Kind.TIME | Kind.DEADLINE:
            return CourseDateTimeField(setting.label, setting.help)
        case Kind.TEAM_KEYS:
            return forms.TypedMultipleChoiceField(coerce=int, **many_values)
        case Kind.LAYOUT_NAMES:
            return _LayoutsField(**many_values)
        case Kind.SEEDS:
            return _SeedsField(required=False, max_length=_MAX_SEEDS_TEXT, **shared)
