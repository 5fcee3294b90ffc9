"""Form fields that show a tournament's settings and read them from text."""

from __future__ import annotations

from typing import Any

from django import forms

from tournament.domain.tournaments.settings_table import MAX_NAME, Kind, Setting
from tournament.pipeline.planning.setting_validation import INVALID_SEEDS, clean_rules
from tournament.web.common import number_fields
from tournament.web.common.form_fields import CourseDateTimeField, FastCheckboxSelect

_MAX_SEEDS_TEXT = 300


class _SeedsField(forms.CharField):
    def prepare_value(self, value: Any) -> Any:
        return ", ".join(map(str, value)) if isinstance(value, list) else value

    def clean(self, value: Any) -> list[int]:
        seeds = super().clean(value).replace(",", " ").split()
        if not all(seed.isascii() and seed.isdigit() for seed in seeds):
            raise forms.ValidationError(INVALID_SEEDS)
        return [int(seed) for seed in seeds]


class _RulesField(forms.ChoiceField):
    """A select that also accepts every other valid name, such as one that it no longer offers."""

    def clean(self, value: Any) -> str:
        return clean_rules(self.to_python(value))


def shown_value(value: Any) -> Any:
    """Return a field's initial value, without the ".0" of a whole number of seconds."""
    return f"{value:.15g}" if isinstance(value, float) else value


def form_field(setting: Setting) -> forms.Field:
    """Return a new field for a setting. It lacks the choices that depend on the course."""
    shared: dict[str, Any] = {"label": setting.label, "help_text": setting.help}
    one_value = shared | {"initial": setting.default, "required": not setting.optional}
    many_values = shared | {"required": False, "widget": FastCheckboxSelect}
    bounds = dict(zip(("min_value", "max_value"), setting.range or (), strict=False))
    match setting.kind:
        case Kind.TEXT:
            return forms.CharField(max_length=MAX_NAME, **one_value)
        case Kind.INTEGER:
            return number_fields.IntegerField(**one_value | bounds)
        case Kind.SECONDS:
            text = {"initial": setting.default_text}
            return number_fields.FloatField(**one_value | bounds | text)
        case Kind.SWITCH:
            return forms.BooleanField(**one_value | {"required": False})
        case Kind.CHOICE | Kind.RULES | Kind.TOURNAMENT:
            return (_RulesField if setting.kind is Kind.RULES else forms.ChoiceField)(
                choices=setting.choices,
                widget=forms.RadioSelect if setting.choices else forms.Select,
                error_messages={"invalid_choice": "This option is not available on this server."},
                **one_value,
            )
        case Kind.TIME | Kind.DEADLINE:
            return CourseDateTimeField(setting.label, setting.help)
        case Kind.TEAM_KEYS:
            return forms.TypedMultipleChoiceField(coerce=int, **many_values)
        case Kind.LAYOUT_NAMES:
            return forms.MultipleChoiceField(**many_values)
        case Kind.SEEDS:
            return _SeedsField(required=False, max_length=_MAX_SEEDS_TEXT, **shared)
