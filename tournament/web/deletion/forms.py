"""The form that confirms a deletion."""

from __future__ import annotations

from typing import Any

from django import forms

from tournament.domain.accounts.names import same_name_key


class ConfirmNameForm(forms.Form):
    """Has the user type a tournament's or course's name. Ignores case, spaces and Unicode form."""

    name = forms.CharField(
        widget=forms.TextInput({"autocomplete": "off", "spellcheck": "false"}),
        error_messages={"required": "Enter the name. Nothing was deleted."},
    )

    def __init__(self, data: Any, *, expected: str) -> None:
        super().__init__(data)
        self._expected = expected
        self.fields["name"].label = f"To confirm, type “{expected}”"
        # The field is at the end of a long page, so scroll to its error.
        self.fields["name"].widget.attrs["autofocus"] = self.is_bound

    def clean_name(self) -> str:
        name: str = self.cleaned_data["name"]
        if _comparable(name) != _comparable(self._expected):
            raise forms.ValidationError("The name does not match. Nothing was deleted.")
        return name


def _comparable(name: str) -> str:
    return "".join(same_name_key(name).split())
