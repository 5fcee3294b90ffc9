"""Form fields and widgets that several forms share."""

from __future__ import annotations

from html import escape
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.forms.utils import flatatt
from django.utils import timezone
from django.utils.functional import lazy
from django.utils.safestring import SafeString, mark_safe
from django.utils.timezone import get_current_timezone_name

from tournament.core.sanitize import plain_text
from tournament.domain.tournaments.deadlines import MAX_YEARS
from tournament.domain.tournaments.models import HIDDEN, MAX_REASON


def posted_texts(field: forms.BoundField) -> list[str]:
    """Return the values that a browser would post for a field that nobody has touched."""
    value = field.value()
    text = str(value or "") if isinstance(value, bool) else field.field.widget.format_value(value)
    return text if isinstance(text, list) else [text or ""]


class FastCheckboxSelect(forms.CheckboxSelectMultiple):
    """A checkbox list that builds its HTML directly, so that hundreds of options render quickly.

    Django's own widget renders two templates for each checkbox.
    """

    def render(
        self, name: str, value: Any, attrs: dict[str, Any] | None = None, renderer: Any = None
    ) -> SafeString:
        chosen = set(self.format_value(value))
        group = (attrs or {}).get("id", f"id_{name}")
        boxes = (
            f'<div><label for="{group}_{index}"><input type="checkbox" name="{name}" value="{key}" '
            f'id="{group}_{index}"{" checked" if str(key) in chosen else ""}> '
            f"{escape(str(label))}</label></div>"
            for index, (key, label) in enumerate(self.choices)
        )
        return mark_safe(f'<div id="{group}">{"".join(boxes)}</div>')  # noqa: S308 - escaped above


class FastSelect(forms.Select):
    """A drop-down list that builds its HTML directly, like `FastCheckboxSelect`."""

    def render(
        self, name: str, value: Any, attrs: dict[str, Any] | None = None, renderer: Any = None
    ) -> SafeString:
        chosen = self.format_value(value)

        def option(key: Any, label: Any) -> str:
            if isinstance(label, list | tuple):
                options = "".join(option(*one) for one in label)
                return f'<optgroup label="{escape(str(key))}">{options}</optgroup>'
            selected = " selected" if str(key) in chosen else ""
            return f'<option value="{escape(str(key))}"{selected}>{escape(str(label))}</option>'

        options = "".join(option(*one) for one in self.choices)
        attributes = flatatt(self.build_attrs(self.attrs, attrs) | {"name": name})
        return mark_safe(f"<select{attributes}>{options}</select>")  # noqa: S308 - escaped above


class CourseDateTimeField(forms.DateTimeField):
    """An optional date and time field in the course's time zone."""

    def __init__(self, label: str, help_text: str) -> None:
        super().__init__(
            label=label,
            help_text=lazy(lambda: f"{help_text} Time zone: {get_current_timezone_name()}.", str)(),
            required=False,
            widget=forms.DateTimeInput(attrs={"type": "datetime-local"}, format="%Y-%m-%dT%H:%M"),
        )

    def validate(self, value: Any) -> None:
        if value and not HIDDEN.year < value.year <= timezone.now().year + MAX_YEARS:
            raise ValidationError(f"Check the year: {value.year} is too far from today.")


class ReasonField(forms.CharField):
    """A justification that other users will read, normalised to one line of plain text."""

    def __init__(self, *, max_length: int = MAX_REASON, **options: Any) -> None:
        super().__init__(max_length=max_length, **options)

    def to_python(self, value: Any) -> str:
        return plain_text(" ".join((value or "").split()))
