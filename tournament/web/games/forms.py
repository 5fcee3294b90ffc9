"""The form for a course's game. Most of its fields come from the table of tournament settings."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile

from pacman_engine.rules.options import OPTIONS, PRESETS, Rules
from pacman_engine.rules.text import title
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_upload import LIMITS
from pacman_engine.teams.upload.sizes import format_size
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.courses.models import Course
from tournament.domain.games.labels import rules_label
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import game_layout_names
from tournament.domain.tournaments.settings_table import GAME, SETTINGS
from tournament.pipeline import games
from tournament.pipeline.planning.setting_choices import SettingChoices, as_settings
from tournament.pipeline.planning.setting_validation import validate_game
from tournament.web.common import number_fields
from tournament.web.tournaments.setting_fields import form_field

_FROM_PRESET = "As in the rules"
_OPTION_LABELS = {
    "sight": "Sight",
    "distances": "Distance readings",
    "food": "Food scores",
    "starter": "First move",
    "kill_points": "Points per kill",
    "forfeit_points": "Points for a forfeit",
}
_VALUE_LABELS = {
    "5": "Within 5 cells",
    "all": "Full sight",
    "noisy": "Noisy",
    "exact": "Exact",
    "none": "None",
    "returned": "When carried home",
    "eaten": "When eaten",
    "eaten-legacy": "When eaten (legacy)",
    "random": "Random team",
    "red": "Red",
}


def too_large_message() -> str:
    limit = min(LIMITS.upload_bytes, settings.UPLOAD_MAX_BYTES)
    return f"The file is larger than the limit of {format_size(limit)}."


def read_library(file: UploadedFile[Any], game: CourseGame) -> tuple[Library, list[str]]:
    """Read an uploaded library, and return it with notes for the user. Raises ValidationError."""
    teams = [(agent.team.name, agent.sha256) for agent in ready_agents(game.course_id)]
    try:
        return games.read_library(file.read(), file.name or "", game, teams)
    except ArchiveError as error:
        raise ValidationError(error.sentence) from error


def version_of(game: CourseGame) -> str:
    text = json.dumps([game.document(), sorted(game.layouts), game.maze_dialect], sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()


class GameForm(forms.Form):
    """The form for a course's game. A rule option that is not blank overrides the preset."""

    use_required_attribute = False  # a browser cannot point to an empty field that is folded away

    # The `version_of` the game that the page showed.
    seen = forms.CharField(required=False, widget=forms.HiddenInput)
    # The number of layouts that the page showed.
    shown = forms.IntegerField(required=False, widget=forms.HiddenInput)
    library = forms.FileField(required=False, max_length=1000)
    remove_library = forms.BooleanField(label="Remove the library", required=False)

    def __init__(
        self,
        data: Mapping[str, Any] | None = None,
        files: Any = None,
        *,
        course: Course,
        was_too_large: bool = False,
    ) -> None:
        self.choices, self._was_too_large = SettingChoices(course), was_too_large
        self.game = self.choices.game
        self.library_notes: list[str] = []
        super().__init__(data, files, initial=_initial(self.game))
        self.fields["preset"] = forms.ChoiceField(
            label="Rules", choices={name: self._preset_label(name) for name in PRESETS}
        )
        self.fields |= {name: _option_field(name) for name in _OPTION_LABELS}
        self.fields |= {name: form_field(SETTINGS[name]) for name in GAME if name != "rules"}
        layouts = self.fields["layouts"]
        assert isinstance(layouts, forms.ChoiceField)  # noqa: S101 - the kind of the setting
        layouts.choices = self.choices.offered["layouts"]
        self.initial["shown"] = len(self.choices.offered["layouts"])
        if not self.game.layouts:
            self.initial["layouts"] = list(self.choices.offered["layouts"])
        library = self.fields["library"]
        library.label = "Replace the library" if self.game.library else "Upload a library"
        library.help_text = (
            f"A zip, a wheel or a .py file, up to {format_size(LIMITS.unpacked_bytes)} unpacked."
        )

    def _preset_label(self, name: str) -> str:
        length = PRESETS[name].length
        is_unusual = length not in (self.game.length, SETTINGS["length"].default)
        return rules_label(name) + (f" (usually {length:,} moves)" if is_unusual else "")

    def clean_library(self) -> Library | None:
        if self._was_too_large:
            raise ValidationError(too_large_message())
        if not (file := self.cleaned_data["library"]):
            return None
        library, self.library_notes = read_library(file, self.game)
        return library

    def clean(self) -> dict[str, Any]:
        data = self.cleaned_data
        if data.get("library") and data.get("remove_library"):
            self.add_error("remove_library", "Either upload a library or remove it, not both.")
        if data.get("mazes") == [] and "layouts" in data:
            if not data["layouts"]:
                self.add_error("layouts", "Tick at least one layout, or enter a random maze.")
            elif len(data["layouts"]) == data["shown"] and self._may_follow(data["layouts"]):
                data["layouts"] = []
        changes = {name: data[name] for name in OPTIONS if data.get(name) not in (None, "")}
        rules = Rules.named(data.get("preset", self.game.rules)).changed(changes)
        try:
            given = {**data, "rules": rules.name}
            self._values = validate_game(given, self.choices, skip=set(self.errors))
        except ValidationError as error:
            self.add_error(None, error)
        return data

    def _may_follow(self, ticked: list[str]) -> bool:
        """Return True if ticking every layout can be saved as "all", including future layouts."""
        is_offered = set(ticked) <= {*game_layout_names(CourseGame(course_id=self.game.course_id))}
        return is_offered and set(ticked) != set(self.game.layouts)

    def values(self) -> dict[str, Any]:
        """Return a valid form's keyword arguments for `change_game`."""
        library = self.cleaned_data["library"]
        is_touched = library or self.cleaned_data["remove_library"]
        return self._values | ({"library": library} if is_touched else {})

    def reject_if_outdated(self, game: CourseGame) -> None:
        """Add an error if `game` changed after the page was opened. Saving again overwrites it."""
        if self.cleaned_data["seen"] not in ("", version_of(game)):
            self.data = self.data.copy()  # type: ignore[attr-defined]
            self.data["seen"] = version_of(game)
            self.add_error(
                None,
                "Nothing was saved, because someone else changed the game while you were editing."
                f" Its rules are now “{title(game.rule_set)}”, with {game.length:,} moves. The"
                " activity log lists each change. If you save again, your values replace theirs.",
            )


def _initial(game: CourseGame) -> dict[str, Any]:
    values = as_settings(vars(game))
    rules = game.rule_set

    def changes_from(preset: str) -> dict[str, Any]:
        usual = Rules.named(preset).options
        return {name: value for name, value in rules.options.items() if value != usual[name]}

    # The closest preset whose own changes all apply, so that no option undoes one of them.
    presets = [
        name
        for name, one in PRESETS.items()
        if one.base == rules.base and one.changes.items() <= rules.options.items()
    ]
    preset = min(presets, key=lambda name: len(changes_from(name)))
    return {**values, **changes_from(preset), "preset": preset, "seen": version_of(game)}


def _option_field(name: str) -> forms.Field:
    values, label = OPTIONS[name].values, _OPTION_LABELS[name]
    if not isinstance(values, range):
        choices = {"": _FROM_PRESET} | {value: _VALUE_LABELS[value] for value in values}
        return forms.ChoiceField(label=label, choices=choices, required=False)
    field = number_fields.IntegerField(
        label=label, min_value=values[0], max_value=values[-1], required=False
    )
    field.widget.attrs["placeholder"] = _FROM_PRESET
    return field
