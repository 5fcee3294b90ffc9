"""The form for all of a course's weights, and the question for the weight of a new grading."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils.html import escape

from tournament.classroom.grades.gradebook.weights import MAX_WEIGHT, default_weight, weight_text
from tournament.classroom.grades.models import Grading
from tournament.core.plurals import listed
from tournament.web.common.number_fields import DecimalField


class _WeightField(DecimalField):
    def __init__(self, **options: Any) -> None:
        super().__init__(min_value=0, max_value=MAX_WEIGHT, decimal_places=2, **options)

    def normalise(self, value: object) -> object:
        return super().normalise(value.strip().rstrip("% ") if isinstance(value, str) else value)


def ask_for_weight(form: forms.Form, course: int, *, insists: bool = True) -> None:
    """Add the field `weight` to the form for a new grading, unless the weight has a default.

    A script may always give a weight. Without `insists`, it may also leave the choice for later.
    """
    is_needed = insists and default_weight(course) is None
    if not (is_needed or form.add_prefix("weight") in form.data):
        return
    others = Grading.objects.filter(course=course, weight__gt=0)
    known = listed([f"“{one}” has {weight_text(one)}" for one in others])
    form.fields["weight"] = _WeightField(
        label="Weight in the total",
        help_text=escape(f"{known}. " * bool(known) + "Enter 0 if this column does not count."),
        required=is_needed,
        error_messages={"required": "Enter a weight, or 0 if this column does not count."},
    )


class WeightsForm(forms.Form):
    def __init__(self, data: QueryDict, gradings: Sequence[Grading]) -> None:
        super().__init__(data)
        self.gradings = {f"weight_{grading.pk}": grading for grading in gradings}
        for name, grading in self.gradings.items():
            self.fields[name] = _WeightField(label=grading.name, required=False)

    def weights(self) -> dict[int, Decimal | None]:
        return {grading.pk: self.cleaned_data[name] for name, grading in self.gradings.items()}
