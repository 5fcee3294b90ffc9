"""The form fields that choose when a tournament's results are released, shared by several forms."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django import forms

from tournament.domain.tournaments.settings_table import SETTINGS
from tournament.domain.tournaments.visibility_settings import visibility_fields
from tournament.web.common.form_fields import CourseDateTimeField
from tournament.web.tournaments.setting_fields import form_field

AT_ONCE, MANUALLY, AT_A_TIME, WEEKLY = "now", "manual", "time", "weekly"
UNLESS_GRADED = "now-unless-graded"
"""The choice that leaves `results` to its default, so that grading hides the results."""
_LABELS = {
    AT_ONCE: "At once, as they come in",
    MANUALLY: "Manually",
    AT_A_TIME: "At a set time",
    WEEKLY: "Every week",
}


class ReleaseFields(forms.Form):
    """The `release` and `freeze` fields, which say when results become public.

    They are converted to the `results` setting and its times. The API sends those directly.
    """

    release = forms.ChoiceField(label="Release results", choices=_LABELS, required=False)
    freeze = forms.BooleanField(
        label="Freeze: show early results, and hold back only the later ones", required=False
    )
    release_all_at = CourseDateTimeField(
        "Also release everything at", "From then on, all runs are public."
    )

    has_weekly_release = False

    def __init__(self, data: Any = None, *, initial: Mapping[str, Any]) -> None:
        self.has_choice = data is not None and "release" in data
        if data is not None:
            data = data.copy()
            for name, value in (_settings(data) if self.has_choice else _choice(data)).items():
                data[name] = value
        super().__init__(data, initial={**_choice(initial), **initial})
        if not self.has_weekly_release:
            field = self.fields["release"]
            field.choices = list(_LABELS.items())[:-1]  # type: ignore[attr-defined]
            field.error_messages["invalid_choice"] = (
                "Only a repeating tournament has a weekly release."
            )

    def offer_release_by_grading(self) -> None:
        field = self.fields["release"]
        field.choices = [(UNLESS_GRADED, "At once, or manually if graded"), *field.choices]  # type: ignore[attr-defined]

    @property
    def chosen_results(self) -> str | None:
        """The cleaned `results` setting, or None if it is left to its default."""
        is_default = self.cleaned_data.get("release") == UNLESS_GRADED
        return None if is_default else self.cleaned_data.get("results") or None

    @property
    def has_freeze(self) -> bool:
        """True if the "Freeze" checkbox is shown. It is hidden unless it is already ticked."""
        return bool(self.initial.get("freeze") or self["freeze"].value())

    def check_release(self) -> None:
        """Validate the release time. Call this last in `clean`, after `public_at` is checked."""
        choice = self.cleaned_data.get("release")
        if choice == WEEKLY and self.has_choice and "public_at" in self.errors:
            self.errors["release_all_at"] = self.errors.pop("public_at")
        if choice == AT_A_TIME and not self.data.get("public_at"):
            self.add_error("public_at", "Enter the time of the release.")


class VisibilityForm(ReleaseFields):
    """The form for changing the release time of a started tournament's results."""

    results = form_field(SETTINGS["results"])
    frozen_at = form_field(SETTINGS["frozen_at"])
    public_at = form_field(SETTINGS["public_at"])

    def clean(self) -> dict[str, Any]:
        self.check_release()
        return visibility_fields(self.cleaned_data, self.initial)


def _choice(settings: Mapping[str, Any]) -> dict[str, Any]:
    results, public_at = settings.get("results") or "public", settings.get("public_at")
    if results == "public":
        return {"release": AT_ONCE}
    freeze = {"freeze": True} if results == "frozen" else {}
    if settings.get("publish_weekday") not in (None, ""):
        return {"release": WEEKLY, "release_all_at": public_at or "", **freeze}
    return {"release": AT_A_TIME if public_at else MANUALLY, **freeze}


def _settings(posted: Mapping[str, Any]) -> dict[str, Any]:
    """Translate the posted `release` choice to settings, ignoring the fields that it hides."""
    choice = posted["release"]
    is_public = choice == AT_ONCE or (choice == UNLESS_GRADED and not posted.get("graded"))
    withheld = "frozen" if posted.get("freeze") else "hidden"
    times = {AT_A_TIME: "public_at", WEEKLY: "release_all_at"}
    return {
        "results": "public" if is_public else withheld,
        "public_at": posted.get(times.get(choice, ""), ""),
        "publish_weekday": posted.get("publish_weekday", "") if choice == WEEKLY else "",
    }
