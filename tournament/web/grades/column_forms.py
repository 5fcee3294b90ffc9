"""The form for a manual grading: its name, its maximum, and grades to import."""

from __future__ import annotations

from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

from tournament.classroom.grades.gradebook.cell_values import MAX_MARKS
from tournament.classroom.grades.manual import services, sheet
from tournament.classroom.grades.models import Grading
from tournament.classroom.tables.table_reader import MAX_BYTES
from tournament.core.errors import Refusal
from tournament.web.common.encoding_question import chosen_encoding
from tournament.web.common.number_fields import DecimalField

_EXAMPLE = "kim@uni.example   17.5\nlee@uni.example   EX"


class ColumnForm(forms.Form):
    seen = forms.CharField(widget=forms.HiddenInput, required=False)
    name = forms.CharField(label="Name", max_length=services.MAX_NAME)
    maximum = DecimalField(
        label="Maximum marks", min_value=0, max_value=MAX_MARKS, decimal_places=2
    )
    file = forms.FileField(
        label="Grades from a file",
        required=False,
        help_text="CSV or Excel, with a row for each student or team. You see a preview before"
        " anything is saved.",
        widget=forms.FileInput(attrs={"accept": ".csv,.tsv,.txt,.xlsx,.xls,.ods"}),
    )
    cells = forms.CharField(
        label="Or paste cells",
        required=False,
        strip=False,
        help_text="Used if you choose no file. Write 17, 85% or 17/20, or EX to excuse a student.",
        widget=forms.Textarea(attrs={"rows": 5, "placeholder": _EXAMPLE, "spellcheck": "false"}),
    )
    # The page always asks for a preview. A script's request does not.
    preview = forms.BooleanField(required=False)
    confirmed = forms.CharField(required=False)
    skips_unknown = forms.BooleanField(required=False)
    # The parts of an uploaded file that `cells` lacks, so that later previews name them too. The
    # first line is a hash of the cells, which the user may replace with another sheet's.
    unread = forms.CharField(widget=forms.HiddenInput, required=False)

    def __init__(
        self,
        data: QueryDict | None,
        files: MultiValueDict[str, UploadedFile[Any]] | None,
        grading: Grading | None,
    ) -> None:
        initial: dict[str, Any] = {"maximum": 100}
        if grading:
            initial = {"name": grading.name, "maximum": grading.most}
            initial["seen"] = services.version_of(grading)
        super().__init__(data, files, initial=initial)
        self.sheet: sheet.MarksFile | None = None
        self.answers: dict[str, str] = {}
        if grading:
            self.fields["maximum"].help_text = "Marks already given are not scaled."

    def clean(self) -> None:
        file, text = self.cleaned_data.get("file"), self.cleaned_data.get("cells", "")
        if not (file and text.strip()):  # Otherwise the answers are about the previous table.
            self.answers = {key: self.data[key] for key in self.data}
            self.answers["skips_unknown"] = "on" if self.cleaned_data["skips_unknown"] else ""
        try:
            if file:
                name = self.cleaned_data.get("name", "")
                data = file.read(MAX_BYTES + 1)
                self.sheet = sheet.read_file(data, name, chosen_encoding(self.data))
                # A browser forgets the file if the form comes back, so its cells take its place.
                self.replace("cells", self.sheet.as_text())
                self.replace("unread", "\n".join([self.sheet.digest, *self.sheet.unread]))
            elif text.strip():
                self.sheet = sheet.read_text(text)
                digest, *unread = self.cleaned_data.get("unread", "").splitlines() or [""]
                self.sheet.unread.extend(unread if digest == self.sheet.digest else [])
        except Refusal as refusal:
            self.add_error("file" if file else "cells", str(refusal))

    def replace(self, name: str, value: str) -> None:
        """Show `value` in a field instead of what was submitted."""
        self.data = {**{key: self.data[key] for key in self.data}, name: value}
