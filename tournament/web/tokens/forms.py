"""The form that creates a personal access token."""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from itertools import count
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils import timezone

from pacman_engine.client import token_format
from tournament.core.sanitize import plain_text
from tournament.domain.accounts.models import MAX_TOKEN_NAME, TokenScope, User
from tournament.domain.accounts.tokens import unexpired_tokens
from tournament.domain.permissions import STAFF, course_access
from tournament.web.agents.forms import CONSENT

LIFETIMES = {7: "7 days", 30: "30 days", 90: "90 days", 180: "180 days", 365: "1 year"}
DEFAULT_LIFETIME = 180  # days, which cover a term


class TokenForm(forms.Form):
    name = forms.CharField(
        max_length=MAX_TOKEN_NAME,
        help_text="Where you will use the token, such as “Laptop” or “GitHub Actions”.",
        widget=forms.TextInput({"autocomplete": "off"}),
    )
    days = forms.TypedChoiceField(
        label="Expires after",
        choices=LIFETIMES.items(),
        coerce=int,
        initial=DEFAULT_LIFETIME,
        help_text=f"A token lasts for at most {LIFETIMES[max(LIFETIMES)]}.",
    )
    can_submit = forms.BooleanField(
        label="Submit",
        required=False,
        help_text="Submit code, choose the active submission and request practice.",
    )
    has_staff_rights = forms.BooleanField(
        label="Staff",
        required=False,
        help_text="Use your staff role in all your courses, including access to code and grades.",
    )
    consent = forms.BooleanField(
        label=CONSENT,
        required=False,
        help_text="This applies to all code that is submitted with this token.",
    )

    def __init__(self, user: User, data: QueryDict | None, query: QueryDict) -> None:
        """Prefill `name` and `scopes` from the URL's `query`, but never the consent checkbox."""
        super().__init__(data, initial=_suggestions(user, query))
        self.offers_staff = any(
            access.role in STAFF and not access.course.deleted_at
            for access in course_access(user).values()
        )

    def clean_name(self) -> str:
        name = _one_line(self.cleaned_data["name"])
        if not name:
            raise forms.ValidationError("Enter a name for the token.")
        if token_format.PREFIX in name:
            raise forms.ValidationError("Enter a name for the new token, not a token.")
        return name

    def clean(self) -> dict[str, Any]:
        data = self.cleaned_data
        if data["can_submit"] and not data["consent"]:
            self.add_error("consent", "Tick this box to allow the site to run your code.")
        if data["has_staff_rights"] and not self.offers_staff:
            self.add_error(None, "Only course staff can create a token with the Staff scope.")
        return data

    @property
    def scopes(self) -> list[TokenScope]:
        fields = {TokenScope.SUBMIT: "can_submit", TokenScope.STAFF: "has_staff_rights"}
        return [scope for scope, field in fields.items() if self.cleaned_data[field]]

    @property
    def expires_at(self) -> datetime:
        return timezone.now() + timedelta(days=self.cleaned_data["days"])


def _suggestions(user: User, query: QueryDict) -> dict[str, Any]:
    initial: dict[str, Any] = {}
    if (name := _one_line(query.get("name", ""))) and token_format.PREFIX not in name:
        initial["name"] = _unused_name(user, name)
    scopes = set(re.findall(r"\w+", " ".join(query.getlist("scopes")).lower()))
    if scopes & set(TokenScope.values):
        initial["can_submit"] = TokenScope.SUBMIT in scopes
        initial["has_staff_rights"] = TokenScope.STAFF in scopes
    return initial


def _unused_name(user: User, wanted: str) -> str:
    """Return `wanted`, shortened to fit, with a number if the user has a token of that name."""
    taken = {token.name.casefold() for token in unexpired_tokens(user)}
    suffixes = (f" {number}" if number > 1 else "" for number in count(1))
    names = (wanted[: MAX_TOKEN_NAME - len(suffix)].rstrip() + suffix for suffix in suffixes)
    return next(name for name in names if name.casefold() not in taken)


def _one_line(text: str) -> str:
    return " ".join(plain_text(" ".join(text.split())).split())
