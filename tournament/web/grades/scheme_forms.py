"""Forms for defining a grading scheme."""

from __future__ import annotations

from decimal import Decimal
from typing import Any

from django import forms

from tournament.classroom.grades.models import Grading
from tournament.core.number_parsing import format_number, parse_number
from tournament.domain.accounts.names import clean_title
from tournament.domain.tournaments.formats import System
from tournament.web.common.form_fields import FastCheckboxSelect
from tournament.web.common.number_fields import DecimalField, IntegerField

PARTS = ("for_baselines", "for_place", "for_points", "for_playing")
MAX_SCHEDULED_TOURNAMENTS = 14


class _PartField(DecimalField):
    """Points for one part of a grading scheme. A blank field means 0."""

    def to_python(self, value: Any) -> Any:
        return super().to_python(value.strip() or "0" if isinstance(value, str) else value)


def _part(label: str, help_text: str) -> DecimalField:
    return _PartField(
        label=label, help_text=help_text, min_value=0, max_value=1000, decimal_places=2
    )


class GradingForm(forms.Form):
    use_required_attribute = False  # a part may be left blank

    name = forms.CharField(max_length=60)
    for_baselines = _part(
        "Baselines beaten", "Each chosen baseline that a team beats earns an equal share."
    )
    for_place = _part(
        "Rank", "Marks decrease with rank, from full marks for first place to 0 for last place."
    )
    for_points = _part(
        "Tournament points",
        "Marks are proportional to the points that the team won in the tournament.",
    )
    for_playing = _part("Participation", "Full marks for every team that took part.")
    confidence = IntegerField(
        label="Required confidence (%)",
        help_text="How certain it must be that a team is stronger than a baseline, on the layouts"
        " played, for the baseline to count as beaten.",
        min_value=50,
        max_value=99,
    )
    nights = IntegerField(
        label="Number of scheduled tournaments to include",
        help_text="Enter 1 to use only this tournament, or more to include earlier ones in the"
        " series. The more matches a submission has played, the more reliably it can be"
        " compared with the baselines.",
        min_value=1,
        max_value=MAX_SCHEDULED_TOURNAMENTS,
    )
    absent_get_zero = forms.BooleanField(
        label="Students who did not take part get 0",
        help_text="Otherwise, these students get no grade. This includes withdrawn teams.",
        required=False,
    )

    def __init__(self, data: Any, *, grading: Grading) -> None:
        super().__init__(data, initial=forms.model_to_dict(grading))
        played = grading.tournament.entries.filter(team__is_baseline=True)
        baselines = dict(played.values_list("team", "team__name"))
        self.fields["baselines"] = forms.TypedMultipleChoiceField(
            label="Baselines to beat",
            choices=baselines,
            coerce=int,
            required=False,
            widget=FastCheckboxSelect,
        )
        if grading.tournament.system == System.BASELINES:
            self.fields["confidence"].help_text += (
                " Only the team's own matches against that baseline count. For example, winning"
                " 3\N{EN DASH}0 gives 93%, and winning 2\N{EN DASH}1 gives 68%."
            )
        if grading.pk is None:
            self.initial["baselines"] = list(baselines)
            self.initial["for_baselines" if baselines else "for_points"] = 100
        if not (baselines and grading.tournament.night):
            del self.fields["nights"]
        if not baselines:
            del self.fields["for_baselines"], self.fields["baselines"], self.fields["confidence"]

    def parts(self) -> list[forms.BoundField]:
        return [self[name] for name in PARTS if name in self.fields]

    def total(self) -> str:
        """Return the total points of the grading scheme's parts, formatted for display."""
        values = (parse_number(str(part.value())) for part in self.parts())
        return format_number(sum(filter(None, values), Decimal()))

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=60)

    def clean(self) -> None:
        data = self.cleaned_data
        if not self.errors and not any(map(data.get, PARTS)):
            self.add_error(
                "for_points", "At least one part of the grade must be worth more than 0 points."
            )
        if data.get("for_baselines") and not data.get("baselines"):
            self.add_error("baselines", "Choose at least one baseline.")
