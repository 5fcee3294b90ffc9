"""Form for the weights of all of a course's gradings."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal

from django import forms
from django.http import QueryDict

from tournament.classroom.grades.gradebook.weights import MAX_WEIGHT
from tournament.classroom.grades.models import Grading
from tournament.web.common.number_fields import DecimalField


class _PercentField(DecimalField):
    def normalise(self, value: object) -> object:
        return super().normalise(value.strip().rstrip("% ") if isinstance(value, str) else value)


class WeightsForm(forms.Form):
    def __init__(self, data: QueryDict, gradings: Sequence[Grading]) -> None:
        super().__init__(data)
        self.gradings = {f"weight_{grading.pk}": grading for grading in gradings}
        for name, grading in self.gradings.items():
            self.fields[name] = _PercentField(
                label=grading.name,
                min_value=0,
                max_value=MAX_WEIGHT,
                decimal_places=2,
                required=False,
            )

    def weights(self) -> dict[int, Decimal | None]:
        return {grading.pk: self.cleaned_data[name] for name, grading in self.gradings.items()}
