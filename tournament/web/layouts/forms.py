"""The form for adding a layout to a course."""

from __future__ import annotations

from pathlib import PurePath
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

from pacman_engine.layout import MAX_SIDE, Layout, LayoutError
from pacman_engine.layouts.files import MAX_BYTES, layout_text, read_layout
from pacman_engine.layouts.flaws import find_flaws
from pacman_engine.teams.upload.unzip import Member
from tournament.domain.courses.models import AnyCourse
from tournament.domain.layouts.batches import is_zip
from tournament.domain.layouts.models import MAX_NAME
from tournament.domain.layouts.services import clean_name, reject_duplicate

_TEXTAREA_ATTRS = {
    "rows": 16,
    "cols": MAX_SIDE,
    "class": "layout-text",
    "wrap": "off",
    "spellcheck": "false",
    "autocapitalize": "off",
    "autocomplete": "off",
}


class _FilesInput(forms.FileInput):
    """A file input that lets the user choose several files, and gives the form the last one."""

    def __init__(self) -> None:
        super().__init__(attrs={"accept": ".lay,.txt,.zip,text/plain"})
        self.attrs["multiple"] = True


def batch_files(files: MultiValueDict[str, Any]) -> list[Member]:
    """Return the uploaded files if there are several or one is a zip, and otherwise [].

    A single layout file goes through `LayoutForm`, where the user can correct it.
    """
    found = [Member(one.name, one.size, one.read) for one in files.getlist("file")]
    return found if len(found) > 1 or any(is_zip(one.path) for one in found) else []


class LayoutForm(forms.Form):
    """A new layout, uploaded as a file or entered as text. A file overrides the text."""

    use_required_attribute = False  # the name defaults to the file name

    file = forms.FileField(
        label="Layout files (.lay), or a zip of them",
        required=False,
        allow_empty_file=True,
        max_length=1000,
        widget=_FilesInput(),
    )
    text = forms.CharField(
        label="Layout text",
        required=False,
        strip=False,
        widget=forms.Textarea(attrs=_TEXTAREA_ATTRS),
    )
    name = forms.CharField(
        max_length=200,
        error_messages={"required": "Enter a name for the layout."},
        help_text=f"Up to {MAX_NAME} characters. The name appears in results and cannot be changed"
        " later.",
    )

    def __init__(
        self,
        data: QueryDict | None = None,
        files: MultiValueDict[str, Any] | None = None,
        *,
        course: AnyCourse,
    ) -> None:
        self.course = course
        file = files.get("file") if files else None
        self.has_file = data is not None and isinstance(file, UploadedFile)
        self._file_error = ""
        if data is not None and isinstance(file, UploadedFile):
            data = self._with_file(data.copy(), file)
        super().__init__(data, files)
        self.layout: Layout | None = None
        self.remarks: list[str] = []

    def _with_file(self, data: QueryDict, file: UploadedFile[Any]) -> QueryDict:
        """Copy the uploaded file into the form's text field, where the user can see and correct it.

        A blank name is replaced with the file name.
        """
        data["name"] = data.get("name", "").strip() or PurePath(file.name or "").stem
        try:
            data["text"] = layout_text(file.read(MAX_BYTES + 1))
        except LayoutError as error:
            data["text"], self._file_error = "", str(error)
        return data

    def clean_text(self) -> str:
        """Parse the text into `self.layout`, and put warnings of unfairness in `self.remarks`."""
        if self._file_error:
            raise ValidationError(self._file_error)
        text: str = self.cleaned_data["text"]
        try:
            self.layout = read_layout(text)
        except LayoutError as error:
            raise ValidationError(str(error)) from error
        found = find_flaws(self.layout)
        self.remarks = found.unfair
        if found.unplayable:
            raise ValidationError(found.unplayable)
        reject_duplicate(self.layout, self.course)
        return text

    def clean_name(self) -> str:
        return clean_name(self.cleaned_data["name"], self.course)
