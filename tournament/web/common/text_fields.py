"""Form fields for the text that staff write to students."""

from __future__ import annotations

from typing import Any

from django import forms

from tournament.core.sanitize import plain_text
from tournament.results.notices.models import MAX_SUBJECT, MAX_TEXT


class SubjectField(forms.CharField):
    """A single line of text that is safe to use in an email header."""

    def __init__(self, **options: Any) -> None:
        super().__init__(max_length=MAX_SUBJECT, **options)

    def to_python(self, value: Any) -> str:
        return plain_text(" ".join((super().to_python(value) or "").split()))


class BodyField(forms.CharField):
    """Several lines of text without control characters."""

    def __init__(self, **options: Any) -> None:
        super().__init__(max_length=MAX_TEXT, widget=forms.Textarea({"rows": 10}), **options)

    def to_python(self, value: Any) -> str:
        return plain_text(super().to_python(value) or "")
