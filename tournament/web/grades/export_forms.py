"""Forms for filling grades into a file from a learning platform."""

from __future__ import annotations

from dataclasses import astuple
from decimal import Decimal

from django import forms
from django.core import signing
from django.http import QueryDict

from tournament.classroom.grades.gradebook.exports import RELEASED
from tournament.classroom.grades.platform_export import platforms
from tournament.classroom.grades.platform_export.export import default_feedback
from tournament.classroom.grades.platform_export.feedback import Feedback
from tournament.classroom.grades.platform_export.fill import PERCENT
from tournament.classroom.grades.platform_export.matching import suggest_column
from tournament.classroom.grades.platform_export.sheet import NEW, Sheet
from tournament.classroom.tables.table_reader import MAX_BYTES, Unreadable
from tournament.web.common.encoding_question import chosen_encoding
from tournament.web.common.number_fields import DecimalField

_SALT = "tournament.grades"


class UploadForm(forms.Form):
    file = forms.FileField(
        label="File from your learning platform",
        help_text=f"Export the gradebook from {platforms.NAMES} and upload it unchanged. You will"
        " get it back with the grades filled in.",
        error_messages={"required": f"Choose a file of at most {MAX_BYTES // 10**6} MB."},
    )

    def clean_file(self) -> Sheet:
        data = self.cleaned_data["file"].read(MAX_BYTES + 1)
        try:
            return platforms.read_sheet(data, chosen_encoding(self.data))
        except Unreadable as error:
            raise forms.ValidationError(str(error)) from error


class FillForm(forms.Form):
    """Options for filling grades into an uploaded gradebook.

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

    grades = forms.ChoiceField(
        label="Grades to export",
        choices={"": "Current grades, as shown here", RELEASED: "Released grades only"},
        required=False,
        widget=forms.RadioSelect,
    )

    def __init__(self, data: QueryDict, title: str) -> None:
        data = data.copy()
        data.setdefault("grades", "")
        super().__init__(data)
        self.title = title
        self.export = sheet = platforms.sheet_of(*signing.loads(data.get("sheet", ""), salt=_SALT))
        self.needs_confirmation = False
        new = [(NEW, f"New column: {title}")] if sheet.new_heading else []
        self.fields["column"] = forms.TypedChoiceField(
            label="Column to fill",
            choices=[
                ("", "Choose a column"),
                *((at, _column_label(sheet, at)) for at in sheet.items),
                *new,
            ],
            coerce=int,
            error_messages={"required": f"Choose the column for the “{title}” grades."},
        )
        if question := sheet.maximum_question:
            self.fields["most"].label = question.label
            self.fields["most"].required = True
            self.fields["most"].error_messages["required"] = "Enter the item's maximum grade."
            self.fields["most"].help_text = question.help_text
        self.fields["unit"].help_text = sheet.unit_help
        if not any(map(sheet.may_be_percent, [*sheet.items, NEW])):
            del self.fields["unit"]
        if sheet.takes_feedback():
            offered = {default_feedback(sheet), Feedback.ADD, Feedback.REPLACE, Feedback.NONE}
            self.fields["feedback"] = forms.ChoiceField(
                choices=[(one.value, one.label) for one in Feedback if one in offered],
                required=False,
                widget=forms.RadioSelect,
            )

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
        data["feedback"] = default_feedback(sheet)
        if sheet.maximum_question:
            data["most"] = str(sheet.maximum_question.suggestion)
        form = cls(data, title)
        # No file is offered until the user has confirmed or changed the suggested maximum.
        form.needs_confirmation = "most" in data
        return form

    def options(self) -> list[forms.BoundField]:
        """Return the radio buttons that apply to this export. Call this after validation."""
        names = ["unit"] * self.needs_unit() + ["grades", "missing", "feedback"]
        return [self[name] for name in names if name in self.fields]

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
        if problem := self.export.column_problem(column, self.title):
            raise forms.ValidationError(problem)
        return column

    def clean(self) -> None:
        data, sheet = self.cleaned_data, self.export
        if (column := data.get("column")) is None or "most" in self.errors:
            return
        if not self.needs_unit():
            data["unit"] = ""
        elif not data.get("unit"):
            self.add_error(
                "unit", f"Choose whether {sheet.platform} expects points or percentages."
            )
        if not (sheet.has_maximum(column) or data["most"] or data.get("unit") == "percent"):
            self.fields["most"].required = True
            self.add_error(
                "most",
                "The file does not clearly state this column's maximum. Enter the maximum that"
                f" it has in {sheet.platform}.",
            )


class TotalFillForm(FillForm):
    """A `FillForm` for the term's total, which also asks what to do about missing grades."""

    missing = forms.ChoiceField(
        label="Students with a missing grade",
        choices={"": "Leave them out of the file", "zero": "Count missing grades as 0"},
        required=False,
        widget=forms.RadioSelect,
    )

    def __init__(self, data: QueryDict, title: str) -> None:
        data = data.copy()
        data.setdefault("missing", "")
        super().__init__(data, title)


def _column_label(sheet: Sheet, at: int) -> str:
    heading = sheet.header[at]
    return heading if sheet.header.count(heading) == 1 else f"{heading}, column {at + 1}"
