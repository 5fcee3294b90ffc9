"""Form fields for the late penalty. A percentage that looks like a fraction needs confirming."""

from __future__ import annotations

from decimal import Decimal
from typing import Any

from django import forms

from tournament.classroom.grades import grading_services
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.doubts import penalty_doubts
from tournament.core.number_parsing import parse_number
from tournament.domain.tournaments.states import TournamentState
from tournament.web.common.number_fields import DecimalField

RATE_FIELDS = ("late_penalty", "late_penalty_cap")


def _percent(label: str, help_text: str) -> DecimalField:
    return DecimalField(
        label=label,
        help_text=help_text,
        min_value=0,
        max_value=100,
        decimal_places=2,
        required=False,
    )


def is_edited_with_window(grading: Grading) -> bool:
    """Return True if the late window can still change, so its form edits the late penalty too."""
    if grading.pk and grading.series:
        return grading.series.next_at is not None
    tournament = grading.tournament
    return bool(grading.pk and tournament and tournament.state == TournamentState.DRAFT)


class LateRateFields(forms.Form):
    asks_about_doubts = True

    late_penalty = _percent("Late penalty per day (%)", "Of the maximum marks.")
    late_penalty.widget.attrs["placeholder"] = "0"  # The cap is hidden while this is shown.
    late_penalty_cap = _percent("Highest late penalty (%)", "Leave blank for no limit.")
    as_typed = forms.BooleanField(label="Use these percentages as typed", required=False)

    def clean_late_penalty_cap(self) -> Decimal | None:
        cap: Decimal | None = self.cleaned_data["late_penalty_cap"]
        if cap == 0:
            raise forms.ValidationError("Enter more than 0, or leave this blank for no limit.")
        return cap

    @property
    def entered_doubts(self) -> list[str]:
        values = getattr(self, "cleaned_data", self.initial)
        return penalty_doubts(*(_decimal(values.get(name)) for name in RATE_FIELDS))

    def ask_about(self, doubts: list[str], grading: Grading) -> None:
        """Show the warnings in `doubts` that are new for `grading` as errors, unless `as_typed`."""
        if self.asks_about_doubts and not self.cleaned_data["as_typed"]:
            for text in doubts:
                if text not in grading.terms.doubts:
                    self.add_error("as_typed", text)


class LateRateForm(LateRateFields):
    """One grading's late penalty, in the form for its tournament's settings.

    Only a field that the user has changed is saved, so an old page undoes nobody's edit.
    """

    def __init__(self, data: Any, *, grading: Grading) -> None:
        initial = {name: getattr(grading, name) or None for name in RATE_FIELDS}
        prefix = f"late-{grading.pk}"
        is_posted = data is not None and f"{prefix}-late_penalty" in data
        super().__init__(data if is_posted else None, initial=initial, prefix=prefix)
        self.grading = grading
        for name in RATE_FIELDS:
            self.fields[name].show_hidden_initial = True

    def clean(self) -> None:
        self.ask_about(self.entered_doubts, self.grading)

    def save(self) -> None:
        changed = [name for name in RATE_FIELDS if self.is_bound and name in self.changed_data]
        values = {name: self.cleaned_data[name] for name in changed}
        if "late_penalty" in values:
            values["late_penalty"] = values["late_penalty"] or Decimal()
        if values:
            grading_services.save(grading=self.grading, **values)


def _decimal(value: Any) -> Decimal | None:
    """Parse a percentage. An initial value is text if it was typed before switching presets."""
    return parse_number(str(value)) if value else None
