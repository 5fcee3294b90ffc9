"""Forms for defining a grading scheme and for filling in a learning platform's gradebook."""

from __future__ import annotations

import re
from dataclasses import astuple
from decimal import Decimal
from typing import Any

from django import forms
from django.core import signing
from django.http import QueryDict

from tournament.classroom.grades import moodle
from tournament.classroom.grades.feedback import Feedback
from tournament.classroom.grades.gradebook import NEW, Sheet
from tournament.classroom.grades.gradebook_cells import is_text_column
from tournament.classroom.grades.gradebook_fill import PERCENT
from tournament.classroom.grades.gradebook_matching import suggest_column
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.platforms import CANVAS, MOODLE, SAKAI
from tournament.classroom.rosters.table_reader import MAX_BYTES, Unreadable
from tournament.core.number_parsing import format_number, parse_number
from tournament.domain.accounts.names import clean_title
from tournament.domain.tournaments.formats import System
from tournament.web.common.form_fields import FastCheckboxSelect
from tournament.web.common.number_fields import DecimalField, IntegerField

_SALT = "tournament.grades"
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


class GradebookUploadForm(forms.Form):
    file = forms.FileField(
        label="Gradebook file",
        help_text="Export the gradebook from Canvas, Moodle, Blackboard, Brightspace or Sakai and"
        " upload it unchanged. You will get it back with the grades filled in.",
        error_messages={"required": f"Choose a file of at most {MAX_BYTES // 10**6} MB."},
    )

    def clean_file(self) -> Sheet:
        try:
            return Sheet.read(self.cleaned_data["file"].read(MAX_BYTES + 1))
        except Unreadable as error:
            raise forms.ValidationError(str(error)) from error


class FillForm(forms.Form):
    """Options for filling grades into an uploaded gradebook, such as the column to fill and the
    maximum points.

    The form carries the gradebook's contents between requests in a signed, hidden field. The
    constructor raises BadSignature if that field is missing.
    """

    # The required fields depend on the chosen column, so only the server checks them.
    use_required_attribute = False

    sheet = forms.CharField(widget=forms.HiddenInput)
    most = DecimalField(
        label="Maximum points",
        help_text="Grades are scaled to this number. Leave blank to use the maximum in the file.",
        min_value=Decimal("0.01"),
        max_value=10_000,
        decimal_places=2,
        required=False,
    )
    unit = forms.ChoiceField(
        label="Points or percent?",
        choices={"points": "Points", "percent": "Percentages"},
        required=False,
        widget=forms.RadioSelect,
    )
    feedback = forms.ChoiceField(choices=Feedback.choices, required=False, widget=forms.RadioSelect)

    def __init__(self, data: QueryDict, title: str) -> None:
        super().__init__(data)
        self.title = title
        self.export = sheet = Sheet(*signing.loads(data.get("sheet", ""), salt=_SALT))
        self.needs_confirmation = False
        new = [(NEW, f"New column: {title}")] if sheet.platform.new else []
        self.fields["column"] = forms.TypedChoiceField(
            label="Column to fill",
            choices=[
                ("", "Choose a column"),
                *((at, sheet.header[at]) for at in sheet.items),
                *new,
            ],
            coerce=int,
            error_messages={"required": f"Choose the column for the “{title}” grades."},
        )
        if sheet.platform is MOODLE:
            self.fields["most"].label = "What is the item's maximum grade in Moodle?"
            self.fields["most"].required = True
            self.fields["most"].error_messages["required"] = "Enter the item's maximum grade."
            self.fields["most"].help_text = (
                "Moodle's export does not include the maximum. You can find it in Moodle under"
                " Grades → Gradebook setup. A new item created by the import has a maximum of"
                f" {moodle.DEFAULT_MAXIMUM}."
            )
        if sheet.platform is SAKAI:
            self.fields["unit"].help_text = "See Gradebook → Settings → Grade Entry in Sakai."
        if not any(map(sheet.may_be_percent, [*sheet.items, NEW])):
            del self.fields["unit"]
        if not sheet.takes_feedback():
            del self.fields["feedback"]

    @classmethod
    def of(cls, sheet: Sheet, title: str) -> FillForm:
        """Return the form for a newly uploaded gradebook, prefilled with suggested values.

        `title` is the assignment name, which is used to suggest the column that receives the
        grades.
        """
        column = suggest_column(sheet, title)
        data = QueryDict(mutable=True)
        data["sheet"] = signing.dumps(astuple(sheet), salt=_SALT, compress=True)
        data["column"] = "" if column is None else str(column)
        data["feedback"] = Feedback.ADD
        if sheet.platform is MOODLE:
            data["most"] = str(moodle.DEFAULT_MAXIMUM)
        form = cls(data, title)
        # No file is offered until the user has confirmed or changed the suggested maximum.
        form.needs_confirmation = "most" in data
        return form

    def needs_unit(self) -> bool:
        """Return True if the user must choose between points and percentages.

        No choice is needed if both would produce the same file. Call this after validation.
        """
        column = self.cleaned_data.get("column")
        if "unit" not in self.fields or column is None:
            return "unit" in self.fields
        most = self.cleaned_data.get("most") or self.export.most(column)
        return self.export.may_be_percent(column) and most != PERCENT

    def clean_column(self) -> int:
        column: int = self.cleaned_data["column"]
        sheet, platform = self.export, self.export.platform
        misread = {CANVAS: f"{CANVAS.computed}|{CANVAS.item}", SAKAI: r"^[*#]|[\[\]]"}
        if column == NEW:
            if found := re.search(misread.get(platform, "[<>]"), self.title):
                raise forms.ValidationError(
                    f"{platform.name} would misread a column title that contains “{found[0]}”."
                    " Rename the grading scheme."
                )
        elif platform is CANVAS and (found := re.search(CANVAS.computed, sheet.header[column])):
            raise forms.ValidationError(
                f"Canvas does not import a column with “{found[0]}” in its title. Rename the"
                " assignment in Canvas and export again."
            )
        elif platform is MOODLE and is_text_column(existing := sheet.existing(column)):
            raise forms.ValidationError(
                f"This item is graded with a scale (“{existing[0]}”), so it cannot take points."
                " Choose another column, or set its grade type to Value in Moodle."
            )
        return column

    def clean(self) -> None:
        data, sheet = self.cleaned_data, self.export
        if (column := data.get("column")) is None or "most" in self.errors:
            return
        if not self.needs_unit():
            data["unit"] = ""
        elif not data.get("unit"):
            self.add_error(
                "unit", f"Choose whether {sheet.platform.name} expects points or percentages."
            )
        if not (sheet.has_maximum(column) or data["most"] or data.get("unit") == "percent"):
            self.fields["most"].required = True
            self.add_error(
                "most",
                "The file does not clearly state this column's maximum. Enter the maximum that"
                f" it has in {sheet.platform.name}.",
            )
