"""The editor for the parts of a marking scheme."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cache, cached_property
from typing import Any

from django import forms
from django.db.models import Q

from tournament.classroom.grades.grading_texts import plans
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import baseline_names
from tournament.classroom.marks import templates
from tournament.classroom.marks.description import LABELS
from tournament.classroom.marks.problems import Plan, SchemeProblem, plan_problems, scheme_problems
from tournament.classroom.marks.scheme import (
    MAX_MAXIMUM,
    MAX_PARTS,
    Measure,
    Part,
    Scheme,
)
from tournament.classroom.marks.text import marks, plain, rounded
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import BY_STRENGTH, Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.form_fields import FastCheckboxSelect

from .part_fields import NumberField, PartFields
from .part_text import PartText, input_values, read_texts

_SCALE, _KEEP = "scale", "keep"


class PartsForm(forms.Form):
    """After validation, `settings` has the values for `grading_services.save`.

    The editor's buttons post `preview=ACTION:VALUE`, which changes the parts and saves nothing.

    `plan` is given if the tournament is being created, and otherwise follows from `source`.
    """

    use_required_attribute = False

    parts = forms.CharField(label="Marks", widget=forms.HiddenInput, required=False)
    maximum = NumberField(
        "Maximum",
        most=MAX_MAXIMUM,
        help_text="By default, the sum of the marks that are not extra credit.",
    )
    scaling = forms.ChoiceField(
        label="Parts under the new maximum",
        choices={_SCALE: _SCALE, _KEEP: _KEEP},
        widget=forms.RadioSelect,
        required=False,
    )

    def __init__(
        self, data: Any, *, grading: Grading, prefix: str | None = None, plan: Plan | None = None
    ) -> None:
        super().__init__(data, initial=forms.model_to_dict(grading), prefix=prefix)
        self.grading, self._given_plan = grading, plan
        self._plan_of = cache(plans.plan_of)
        self.source: Tournament | Series | None = grading.tournament or grading.series
        self.settings: dict[str, Any] = {}
        self.problems: list[str] = []
        self.asks_about_scaling = False
        self.initial["parts"], self._scheme = "1", grading.scheme
        self.baseline_names = _offered_baselines(grading)
        self._add_baseline_fields()
        if not (self.is_bound or grading.pk or self._scheme.parts):
            self._scheme = replace(self._scheme, parts=templates.suggested(self.playing))
        texts = self._show(self._scheme.parts, self.initial)
        self.initial.update(input_values(texts))
        if self.is_bound:
            texts = self._bind()
        self.part_fields = [
            PartFields(self, number, text, self.baseline_names) for number, text in enumerate(texts)
        ]

    @property
    def plan(self) -> Plan:
        if self._given_plan is None and self.source:
            return self._plan_of(self.source)
        return self._given_plan or Plan(self.baseline_names)

    @cached_property
    def playing(self) -> list[int]:
        """The IDs of the baselines that can earn marks, weakest first."""
        expected = self.plan.baselines if self.baseline_names else ()
        return [team for team in self.baseline_names if team in expected]

    @property
    def scheme(self) -> Scheme | None:
        """The entered scheme, or None while it has `problems`."""
        self.errors  # noqa: B018 - validates
        return None if self.problems else self._scheme

    @property
    def offers_baselines(self) -> bool:
        return bool(self.baseline_names) and self.plan.system != System.KNOCKOUT

    @property
    def suggests_baselines(self) -> bool:
        """True if the course has no baselines, but some could still be added and play."""
        has_started = self.grading.tournament and self.grading.tournament.started_at
        return not (self.baseline_names or has_started or self.plan.system == System.KNOCKOUT)

    @property
    def offered_templates(self) -> dict[str, str]:
        return {
            key: one.name
            for key, one in templates.TEMPLATES.items()
            if self.offers_baselines or not one.needs_baselines
            if key != "points" or self.plan.system != System.KNOCKOUT
        }

    @property
    def offered_measures(self) -> dict[str, str]:
        used = {one.measure for one in self.part_fields}
        hidden = {Measure.BASELINES_BEATEN} | used & {Measure.BASELINES, Measure.PARTICIPATION}
        hidden |= set() if self.offers_baselines else {Measure.BASELINES}
        hidden |= {Measure.POINTS} if self.plan.system == System.KNOCKOUT else set()
        has_space = len(self.part_fields) < MAX_PARTS
        return {one.value: LABELS[one] for one in Measure if has_space and one not in hidden}

    def was_posted(self, name: str) -> bool:
        return self.add_prefix(name) in self.data

    def clean_baselines(self) -> list[int]:
        """Keep the stored order if the selection is unchanged, as the page reorders baselines."""
        chosen, stored = self.cleaned_data["baselines"], self.initial["baselines"]
        return list(stored if set(chosen) == set(stored) else chosen)

    def clean(self) -> None:
        before = set(self.errors) & self.own_fields
        read = [(one, self._read_part(one)) for one in self.part_fields]
        # As in a sum, a single number that is blank or 0 adds nothing.
        parts = [part for one, part in read if part and (part.most or not one.is_brief)]
        if not before and all(part for _, part in read):
            confidence = self.cleaned_data.get("confidence", self.grading.confidence)
            self._check(Scheme(tuple(parts), self.cleaned_data["maximum"], confidence), read)
            self._apply_scaling()
        self.problems = [
            f"{self.fields[name].label}: {errors[0]}"
            for name, errors in self.errors.items()
            if name in self.own_fields
        ]
        if not self.problems:
            self.settings = self._stored_values()

    @property
    def own_fields(self) -> set[str]:
        """The names of the fields that make up `scheme`."""
        starts = ("part", "threshold_", "baselines", "maximum")
        return {name for name in self.fields if name.startswith(starts)}

    def _add_baseline_fields(self) -> None:
        for team, label in self.baseline_names.items():
            self.fields[f"threshold_{team}"] = NumberField(label)
        self.fields["baselines"] = forms.TypedMultipleChoiceField(
            label="Baselines that share these marks",
            choices=self.baseline_names,
            coerce=int,
            required=False,
            widget=FastCheckboxSelect,
        )
        shared = self._scheme.part(Measure.BASELINES_BEATEN)
        self.initial["baselines"] = list(shared.baselines) if shared else []

    def _show(self, parts: Sequence[Part], values: Any, prefix: str = "") -> list[PartText]:
        """Return each part as form text. Put each baseline's marks in the form data `values`."""
        for part in parts:
            if part.measure is Measure.BASELINES:
                worth = part.baseline_marks
                for team in self.baseline_names:
                    values[f"{prefix}threshold_{team}"] = (
                        plain(worth[team]) if team in worth else ""
                    )
        return list(map(PartText.of, parts))

    def _bind(self) -> list[PartText]:
        """Rewrite the posted data, so that it has exactly the parts that the form will show."""
        prefix, data = self.add_prefix(""), self.data.copy()  # type: ignore[attr-defined]
        texts = self._edited(read_texts(data, prefix), data)
        for name in [name for name in data if name.startswith(f"{prefix}part_")]:
            del data[name]
        for name, value in (("parts", "1"), *input_values(texts)):
            data[prefix + name] = value
        self.data = data
        return texts

    def _edited(self, texts: list[PartText], data: Any) -> list[PartText]:
        action, _, value = data.get("preview", "").partition(":")
        prefix, baselines = self.add_prefix(""), action and (self.playing or [*self.baseline_names])
        if action == "template" and value in self.offered_templates:
            data[f"{prefix}maximum"] = ""
            texts = self._show(templates.TEMPLATES[value].build(baselines), data, prefix)
        elif action == "add" and value in tuple(Measure):
            texts = texts + self._show(
                [templates.new_part(Measure(value), baselines)], data, prefix
            )
        elif action == "expand":
            texts = [one.expanded() if str(at) == value else one for at, one in enumerate(texts)]
        elif action == "remove":
            texts = [text for number, text in enumerate(texts) if str(number) != value]
        else:
            return texts
        if all(text.measure is not Measure.BASELINES for text in texts):
            for team in self.baseline_names:
                data.pop(f"{prefix}threshold_{team}", None)
        return texts

    def _read_part(self, fields: PartFields) -> Part | None:
        """Return the entered part. Baselines with equal, unchanged marks keep the stored order."""
        part, stored = fields.read(self.cleaned_data), self.grading.threshold_marks
        if part and part.measure is Measure.BASELINES and part.baseline_marks == stored:
            return replace(part, baselines=tuple(stored))
        return part

    def _check(self, scheme: Scheme, read: Sequence[tuple[PartFields, Part | None]]) -> None:
        self._scheme = scheme
        names = self.baseline_names or baseline_names(scheme.named_baselines)
        if self._scaled_sum and self.cleaned_data.get("scaling") == _SCALE:
            scheme = replace(scheme, maximum=None)  # The parts may exceed it until they are scaled.
        for problem in scheme_problems(scheme) or plan_problems(scheme, self.plan, names):
            self.add_error(next(self._fields_for(problem, read)), problem.message)

    @property
    def _scaled_sum(self) -> Decimal | None:
        """The parts' total scaled to the new maximum, or None if the parts need no scaling."""
        old, new = self.grading.scheme, self._scheme
        if not (self.grading.pk and old.most and new.reachable):
            return None
        wanted = rounded(old.reachable * new.most / old.most)
        return None if new.most == old.most or new.reachable in (wanted, new.most) else wanted

    def _apply_scaling(self) -> None:
        """If the maximum has changed, ask whether to scale the parts, and apply the answer."""
        scheme, wanted = self._scheme, self._scaled_sum
        if not wanted:
            return
        self.asks_about_scaling, most = True, plain(scheme.most)
        choices = {_SCALE: f"Scale the parts, so that they give {plain(wanted)} of {most} marks"}
        if scheme.reachable < scheme.most:
            choices[_KEEP] = f"Keep the parts, which give {plain(scheme.reachable)} of {most} marks"
        self.fields["scaling"].choices = choices  # type: ignore[attr-defined]
        answer = self.cleaned_data.get("scaling")
        if answer not in choices:
            was = marks(self.grading.most)
            self.add_error("scaling", f"The maximum was {was}. Choose what happens to the parts.")
        elif answer == _SCALE and not self.errors.keys() & self.own_fields:
            self._scheme = scheme.scaled_to(wanted)
            for problem in scheme_problems(self._scheme):
                self.add_error("maximum", f"The parts cannot be scaled to this maximum. {problem}")

    def _fields_for(
        self, problem: SchemeProblem, read: Sequence[tuple[PartFields, Part | None]]
    ) -> Iterator[str]:
        """Yield the names of the fields that could show `problem` as an error, best first."""
        if problem.part is None:
            yield problem.key
            return
        part = self._scheme.parts[problem.part]
        if problem.key == "baselines" and part.measure is Measure.BASELINES:
            yield f"threshold_{problem.item}"
        if problem.key == "baselines" and part.measure is Measure.BASELINES_BEATEN:
            yield "baselines"
        yield from (fields.field_for(problem, part) for fields, own in read if own is part)

    def _stored_values(self) -> dict[str, Any]:
        """Return the fields to save. Omitting unchanged parts preserves their explanations."""
        grading, scheme = self.grading, self._scheme
        is_unchanged = grading.pk and scheme.parts == grading.scheme.parts
        values = {} if is_unchanged else Grading.fields_for(scheme.parts)
        return {**values, "maximum": scheme.maximum}


def _offered_baselines(grading: Grading) -> dict[int, str]:
    tournament, offered = grading.tournament, Q(pk__in=grading.scheme.named_baselines)
    if tournament and tournament.started_at:
        offered |= Q(pk__in=tournament.entries.values("team"))
    else:
        offered |= Q(retired=False)
    teams = Team.objects.filter(offered, course=grading.course_id, is_baseline=True)
    rows = teams.order_by(*BY_STRENGTH).values_list("pk", "name", "retired")
    return {pk: f"{name} (retired)" if is_retired else name for pk, name, is_retired in rows}
