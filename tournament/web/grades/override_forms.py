"""The form for overriding one student's or one team's grade."""

from __future__ import annotations

from decimal import Decimal
from typing import Any, cast

from django import forms

from tournament.classroom.grades.gradebook.cell_values import MAX_MARKS
from tournament.classroom.grades.models import MAX_COMMENT, Grading, Override
from tournament.classroom.grades.override_services import (
    is_comment_required,
    value_problem,
    version_of,
)
from tournament.classroom.grades.rules import scaled_value
from tournament.core.number_parsing import format_number
from tournament.web.common.form_fields import ReasonField
from tournament.web.common.number_fields import DecimalField


class _SignedField(DecimalField):
    input_mode = "text"  # the numeric keyboard of some phones has no minus sign

    def normalise(self, value: Any) -> Any:
        text = value.strip().replace("\N{MINUS SIGN}", "-") if isinstance(value, str) else ""
        if text.startswith(("-", "+")):
            return f"{text[0]}{super().normalise(text[1:].strip())}"
        return super().normalise(value)


class OverrideForm(forms.Form):
    use_required_attribute = False  # an excuse needs neither marks nor a comment

    seen = forms.CharField(widget=forms.HiddenInput, required=False)
    kind = forms.ChoiceField(label="Change", choices=Override.Kind, widget=forms.RadioSelect)
    value = _SignedField(label="Marks", min_value=-MAX_MARKS, max_value=MAX_MARKS, decimal_places=2)
    is_extra_credit = forms.BooleanField(
        label="Allow extra credit above the maximum", required=False
    )
    comment = ReasonField(
        max_length=MAX_COMMENT, widget=forms.Textarea(attrs={"rows": 3}), label="Comment"
    )

    def __init__(
        self, data: Any, *, grading: Grading, override: Override | None, is_team: bool
    ) -> None:
        initial: dict[str, Any] = {"kind": Override.Kind.SET, "seen": version_of(override)}
        if override:
            initial |= forms.model_to_dict(override, ["kind", "comment", "is_extra_credit"])
        if override and override.kind != Override.Kind.EXCUSE:
            initial["value"] = scaled_value(override, grading.most)
        super().__init__(data, initial=initial)
        self.maximum = grading.most
        cast(forms.ChoiceField, self.fields["kind"]).choices = [
            (kind, label)
            for kind, label in Override.Kind.choices
            if not (is_team and kind == Override.Kind.EXCUSE)
        ]
        kind = self["kind"].value()
        if self.is_bound and kind == Override.Kind.EXCUSE:
            self.fields["value"] = forms.CharField(label="Marks", required=False)
        self.fields[
            "value"
        ].help_text = f"Out of {format_number(self.maximum)}. To deduct marks, use a minus sign."
        self.fields["comment"].required = is_comment_required(grading, kind)
        readers = "The team reads" if is_team else "The student reads"
        self.fields["comment"].help_text = f"{readers} this with the released grade."

    def clean(self) -> None:
        data = self.cleaned_data
        if data.get("kind") == Override.Kind.EXCUSE:
            data["value"] = Decimal()
        if {"kind", "value"} <= data.keys() and (
            problem := value_problem(
                data["kind"], data["value"], self.maximum, is_extra_credit=data["is_extra_credit"]
            )
        ):
            self.add_error("value", problem)
        elif (
            data.get("kind") == Override.Kind.SET and self.data.get("value", "").strip()[:1] == "+"
        ):
            self.add_error(
                "value", f"To add marks, choose “{Override.Kind.ADJUST.label}”, or omit the +."
            )
