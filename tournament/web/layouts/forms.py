from __future__ import annotations

from pathlib import PurePath
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict
from django.utils.datastructures import MultiValueDict

from pacman_engine.layout import MAX_SIDE, Layout, LayoutError
from pacman_engine.layout_file import MAX_BYTES, layout_text, read_layout
from pacman_engine.layout_flaws import flaws
from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.domain.layouts.models import MAX_NAME
from tournament.domain.layouts.services import clean_name, refuse_twin

_DRAWN = {
    "rows": 16,
    "cols": MAX_SIDE,
    "class": "layout-text",
    "wrap": "off",
    "spellcheck": "false",
    "autocapitalize": "off",
    "autocomplete": "off",
}


class LayoutForm(forms.Form):
    """A board as a file or as text. What is in a file takes the place of the text."""

    use_required_attribute = False  # a file has a name already

    file = forms.FileField(
        label="Layout file (.lay)",
        required=False,
        allow_empty_file=True,
        max_length=1000,
        widget=forms.FileInput(attrs={"accept": ".lay,.txt,text/plain"}),
    )
    text = forms.CharField(
        label="Layout text",
        required=False,
        strip=False,
        widget=forms.Textarea(attrs=_DRAWN),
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
        course: AnyCourse = FIRST,
    ) -> None:
        self.course = course
        file = files.get("file") if files else None
        self.has_file = data is not None and isinstance(file, UploadedFile)
        self._unreadable = ""
        if data is not None and isinstance(file, UploadedFile):
            data = self._with_file(data.copy(), file)
        super().__init__(data, files)
        self.layout: Layout | None = None
        self.remarks: list[str] = []

    def _with_file(self, data: QueryDict, file: UploadedFile[Any]) -> QueryDict:
        """What was sent, with the text of the file where it can be seen and mended."""
        data["name"] = data.get("name", "").strip() or PurePath(file.name or "").stem
        try:
            data["text"] = layout_text(file.read(MAX_BYTES + 1))
        except LayoutError as error:
            data["text"], self._unreadable = "", str(error)
        return data

    def clean_text(self) -> str:
        """Keeps the board in `layout`, and what is unfair about it in `remarks`."""
        if self._unreadable:
            raise ValidationError(self._unreadable)
        text: str = self.cleaned_data["text"]
        try:
            self.layout = read_layout(text)
        except LayoutError as error:
            raise ValidationError(str(error)) from error
        found = flaws(self.layout)
        self.remarks = found.unfair
        if found.useless:
            raise ValidationError(found.useless)
        refuse_twin(self.layout, self.course)
        return text

    def clean_name(self) -> str:
        return clean_name(self.cleaned_data["name"], self.course)
