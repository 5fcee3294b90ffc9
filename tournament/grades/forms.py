from __future__ import annotations

import re
from dataclasses import astuple
from decimal import Decimal
from typing import Any

from django import forms
from django.core import signing
from django.http import QueryDict

from tournament.accounts.names import clean_title
from tournament.rosters.headings import key
from tournament.rosters.table import MOST_BYTES, Unreadable
from tournament.tournaments.fields import PlainCheckboxes

from .models import Grading
from .platforms import CANVAS, SAKAI
from .sheet import NEW, Sheet

_SALT = "tournament.grades"
PARTS = ("for_baselines", "for_place", "for_points", "for_playing")
MOST_NIGHTS = 14


def _part(label: str, help_text: str) -> forms.DecimalField:
    return forms.DecimalField(
        label=label, help_text=help_text, min_value=0, max_value=1000, decimal_places=2
    )


class GradingForm(forms.Form):
    name = forms.CharField(max_length=60)
    for_baselines = _part("For baselines beaten", "An equal share for each.")
    for_place = _part("For the place", "All for the first, nothing for the last.")
    for_points = _part("For points", "By the share of those that could be won.")
    for_playing = _part("For playing", "For every team that took part.")
    confidence = forms.IntegerField(
        label="Confidence in %",
        help_text="A baseline is beaten if the rating is so sure that the team is stronger.",
        min_value=50,
        max_value=99,
    )
    nights = forms.IntegerField(
        label="Nights in the rating",
        help_text="This one and those before it; more matches of the same version make it surer.",
        min_value=1,
        max_value=MOST_NIGHTS,
    )
    absent_get_zero = forms.BooleanField(
        label="Students who did not take part get 0",
        help_text="Otherwise they get no grade. A withdrawn team did not take part.",
        required=False,
    )

    def __init__(self, data: Any, *, grading: Grading) -> None:
        super().__init__(data, initial=forms.model_to_dict(grading))
        played = grading.tournament.entries.filter(team__is_baseline=True)
        baselines = dict(played.values_list("team", "team__name"))
        self.fields["baselines"] = forms.TypedMultipleChoiceField(
            label="To beat", choices=baselines, coerce=int, required=False, widget=PlainCheckboxes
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

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], longest=60)

    def clean(self) -> None:
        data = self.cleaned_data
        if not self.errors and not any(map(data.get, PARTS)):
            self.add_error("for_points", "At least one part must be worth something.")
        if data.get("for_baselines") and not data.get("baselines"):
            self.add_error("baselines", "Choose at least one.")


class ExportForm(forms.Form):
    file = forms.FileField(
        label="Your platform's export",
        help_text="From Canvas, Moodle, Blackboard, Brightspace or Sakai, as you got it.",
        error_messages={"required": f"Choose a file of at most {MOST_BYTES // 10**6} MB."},
    )

    def clean_file(self) -> Sheet:
        try:
            return Sheet.read(self.cleaned_data["file"].read(MOST_BYTES + 1))
        except Unreadable as error:
            raise forms.ValidationError(str(error)) from error


class FillForm(forms.Form):
    """Which column is filled. The export lies in the page; raises BadSignature without one."""

    sheet = forms.CharField(widget=forms.HiddenInput)
    most = forms.DecimalField(
        label="Out of",
        help_text="Grades are scaled to it. Empty: the column's maximum, else that of the rule.",
        min_value=Decimal("0.01"),
        max_value=10_000,
        decimal_places=2,
        required=False,
    )

    def __init__(self, data: QueryDict, title: str) -> None:
        super().__init__(data)
        self.title = title
        self.export = sheet = Sheet(*signing.loads(data.get("sheet", ""), salt=_SALT))
        new = [(NEW, f"A new one: {title}")] if sheet.platform.new else []
        self.fields["column"] = forms.TypedChoiceField(
            label="Column to fill",
            choices=[("", "Choose"), *((at, sheet.header[at]) for at in sheet.items), *new],
            coerce=int,
            error_messages={"required": "Several could be meant. Choose one."},
        )

    @classmethod
    def of(cls, sheet: Sheet, title: str) -> FillForm:
        """With the column that is meant, if only one can be."""
        alike = [at for at in sheet.items if key(title) in key(sheet.header[at])]
        meant = alike or sheet.items or [NEW]
        data = QueryDict(mutable=True)
        data["sheet"] = signing.dumps(astuple(sheet), salt=_SALT, compress=True)
        data["column"] = "" if meant[1:] else str(meant[0])
        return cls(data, title)

    def clean_column(self) -> int:
        column: int = self.cleaned_data["column"]
        platform = self.export.platform
        misread = {CANVAS: f"{CANVAS.computed}|{CANVAS.item}", SAKAI: r"^[*#]|[\[\]]"}
        if column == NEW and (found := re.search(misread.get(platform, "[<>]"), self.title)):
            raise forms.ValidationError(
                f"{platform.name} would misread a title with “{found[0]}”. Rename the rule."
            )
        return column
