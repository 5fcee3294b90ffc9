"""The form fields of one part of a marking scheme, and the part that they describe."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Any

from django import forms

from tournament.classroom.marks.description import LABELS, OPPONENTS
from tournament.classroom.marks.problems import SchemeProblem
from tournament.classroom.marks.scheme import (
    LAST,
    MAX_MARKS,
    MAX_ROWS,
    SHARES,
    WITH_TABLE,
    ZERO,
    Against,
    Condition,
    Measure,
    Names,
    Part,
    Row,
    best_baseline,
    in_proportion,
    table,
)
from tournament.web.common.number_fields import DecimalField

from .part_text import LINES, STEPS, PartText

_RANK = re.compile(r"([0-9]{1,6})(?:st|nd|rd|th|\.)?")
_INCOMPLETE_ROW = "Fill in both numbers, or clear the other one."


class NumberField(DecimalField):
    """A decimal field that ignores surrounding spaces and a trailing `unit`, such as "%"."""

    def __init__(
        self, label: str, *, most: int = MAX_MARKS, unit: str = "", **options: Any
    ) -> None:
        options.setdefault("required", False)
        super().__init__(label=label, min_value=0, max_value=most, decimal_places=2, **options)
        self.unit = unit

    def to_python(self, value: Any) -> Any:
        is_text = isinstance(value, str)
        return super().to_python(value.strip().removesuffix(self.unit) if is_text else value)


class _RankField(forms.CharField):
    def clean(self, value: Any) -> Decimal | None:
        text = super().clean(value).lower()
        if text in ("", "last"):
            return LAST if text else None
        if found := _RANK.fullmatch(text):
            return Decimal(found[1])
        raise forms.ValidationError("Enter one rank, such as 3, or the word “last”.")


class PartFields:
    """The form fields of one part of a marking scheme. Templates look them up as `part[key]`.

    Two inputs are fields of `form` itself, because a scheme has them at most once: the marks for
    the best baseline, and the list of baselines that share marks.
    """

    def __init__(self, form: forms.BaseForm, number: int, text: PartText, names: Names) -> None:
        self.form, self.number, self.measure, self.names = form, number, text.measure, names
        self.title = LABELS[text.measure]
        self.is_brief = text.is_brief
        has_table = text.measure in WITH_TABLE and not self.is_brief
        self.row_count = min(len(text.rows), MAX_ROWS) + 1 if has_table else 0
        self._typed_rows: dict[Row, int] = {}
        self.fields = self._own_fields()
        for key, field in self.fields.items():
            if not field.widget.is_hidden:
                field.widget.attrs["aria-label"] = field.label
            field.label = f"Part {number + 1}, {field.label}"
            form.fields[self.name_of(key)] = field
        self.fields["measure"].widget.attrs["id"] = self.id  # an error links to the whole part

    def __getitem__(self, key: str) -> forms.BoundField:
        return self.form[self.name_of(key)]

    def name_of(self, key: str) -> str:
        return f"part_{self.number}_{key}"

    @property
    def id(self) -> str:
        return f"part-{self.number}"

    @property
    def kind(self) -> str:
        return self.measure.value

    @property
    def measure_input(self) -> str:
        return self["measure"].html_name

    @property
    def sentence_template(self) -> str:
        brief = "_brief" if self.is_brief and self.measure in WITH_TABLE else ""
        return f"grades/parts/_{self.measure.name.lower()}{brief}.html"

    @property
    def threshold_heading(self) -> str:
        return "Up to rank" if self.measure is Measure.RANK else "From (%)"

    @property
    def rows(self) -> list[tuple[forms.BoundField, forms.BoundField]]:
        return [(self[f"at_{row}"], self[f"marks_{row}"]) for row in range(self.row_count)]

    @property
    def thresholds(self) -> list[forms.BoundField]:
        return [self.form[f"threshold_{team}"] for team in self.names]

    @property
    def errors(self) -> list[str]:
        names = [self.name_of(key) for key in self.fields]
        if self.measure is Measure.BASELINES:
            names += [field.name for field in self.thresholds]
        return list(dict.fromkeys(str(e) for name in names for e in self.form.errors.get(name, ())))

    @property
    def may_have_condition(self) -> bool:
        return "condition" in self.fields

    @property
    def has_condition(self) -> bool:
        keys = ("condition", "condition_rate")
        return self.may_have_condition and any(self[key].value() for key in keys)

    def read(self, data: Mapping[str, Any]) -> Part | None:
        """Return the part in the form's cleaned data, or add errors to the form."""
        values = {key: data.get(self.name_of(key)) for key in self.fields}
        pairs = [(f"at_{row}", f"marks_{row}") for row in range(self.row_count)]
        for pair in [*pairs, ("condition", "condition_rate")]:
            blank = [key for key in pair if values.get(key) in (None, "")]
            if len(blank) == 1 and not self.form.has_error(name := self.name_of(blank[0])):
                message = _INCOMPLETE_ROW if pair in pairs else "A condition needs both values."
                self.form.add_error(name, message)
        if self.errors:
            return None
        part = self._measured(values, data)
        if values.get("condition"):
            condition = Condition(int(values["condition"] or 0), values["condition_rate"] or ZERO)
            part = replace(part, condition=condition)
        return replace(part, is_extra_credit=bool(values.get("extra_credit")))

    def field_for(self, problem: SchemeProblem, part: Part) -> str:
        if problem.key in ("at", "marks") and self.row_count:
            return self.name_of(f"{problem.key}_{self._typed_rows[part.rows[problem.item]]}")
        key = "against" if problem.key == "baselines" else problem.key
        return self.name_of(key if key in self.fields else "measure")

    def _measured(self, values: Mapping[str, Any], data: Mapping[str, Any]) -> Part:
        if self.measure is Measure.BASELINES:
            return best_baseline(_threshold_marks(data, self.names))
        if self.measure is Measure.BASELINES_BEATEN:
            part = in_proportion(self.measure, values["marks"] or ZERO)
            return replace(part, baselines=tuple(data.get("baselines", ())))
        if "marks" in values:
            return in_proportion(self.measure, values["marks"] or ZERO)
        cells = ((values[f"at_{row}"], values[f"marks_{row}"]) for row in range(self.row_count))
        rows = [Row(*pair) for pair in cells if pair[0] is not None]
        self._typed_rows = {row: number for number, row in enumerate(rows)}
        part = Part(self.measure, table(self.measure, rows), values["join"] == LINES)
        if self.measure not in SHARES:
            return part
        part = replace(part, **{k: values[k] for k in ("win", "draw", "win_rate") if k in values})
        if values["against"] in tuple(Against):
            return replace(part, against=Against(values["against"]))
        return replace(part, baselines=(int(values["against"]),))

    def _own_fields(self) -> dict[str, forms.Field]:
        baselines = {str(team): name for team, name in self.names.items()}
        fields: dict[str, forms.Field] = {
            "measure": forms.CharField(label=self.title, widget=forms.HiddenInput)
        }
        if self.is_brief or self.measure in (Measure.PARTICIPATION, Measure.BASELINES_BEATEN):
            fields["marks"] = NumberField("marks")
        if self.is_brief:
            return fields | {"brief": forms.CharField(label="brief", widget=forms.HiddenInput)}
        if self.measure in SHARES:
            opponents = {str(key): text for key, text in OPPONENTS.items()} | baselines
            fields["against"] = forms.ChoiceField(label="opponents", choices=opponents)
            fields["win"] = NumberField("points for a win", required=True)
            fields["draw"] = NumberField("points for a draw", required=True)
        if self.measure is Measure.OPPONENTS:
            fields["win_rate"] = NumberField("win rate (%)", most=100, unit="%", required=True)
        for row in range(self.row_count):
            fields[f"at_{row}"] = (
                _RankField(label=f"rank {row + 1}", required=False)
                if self.measure is Measure.RANK
                else NumberField(f"share {row + 1}", most=100, unit="%")
            )
            fields[f"marks_{row}"] = NumberField(f"marks {row + 1}")
        if self.row_count:
            joins = {STEPS: "in steps", LINES: "in straight lines"}
            fields["join"] = forms.ChoiceField(label="marks between thresholds", choices=joins)
        fields["extra_credit"] = forms.BooleanField(label="extra credit", required=False)
        if baselines:
            fields["condition_rate"] = NumberField("condition (%)", most=100, unit="%")
            fields["condition"] = forms.ChoiceField(
                label="condition's baseline",
                choices={"": "Choose a baseline"} | baselines,
                required=False,
            )
        return fields


def _threshold_marks(data: Mapping[str, Any], names: Names) -> dict[int, Decimal]:
    return {team: marks for team in names if (marks := data.get(f"threshold_{team}"))}
