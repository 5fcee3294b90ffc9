"""The form for the rules by which results become marks."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import Any

from django import forms

from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.doubts import scheme_doubts
from tournament.classroom.marks.problems import Plan
from tournament.classroom.marks.scheme import MAX_BEST_RUNS
from tournament.classroom.marks.text import plain
from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import System
from tournament.web.common.number_fields import IntegerField

from .late_rate_form import RATE_FIELDS, LateRateFields, is_edited_with_window
from .marks_preview import MarksPreview
from .parts_form import PartsForm
from .weights_form import ask_for_weight

MAX_SCHEDULED_TOURNAMENTS = 14
RUN_FIELDS = ("best_runs", "first_day", "last_day")
_ADVANCED = (
    "maximum",
    "late_penalty",
    "late_penalty_cap",
    "absent_get_zero",
    "is_shown_to_students",
    "confidence",
    "nights",
)
_BLANK_MEANS = {"late_penalty": Decimal(), "best_runs": 1, "nights": 1}


def _day(label: str, help_text: str) -> forms.DateField:
    widget = forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d")
    return forms.DateField(label=label, help_text=help_text, required=False, widget=widget)


def _with_value(field: forms.BoundField) -> str:
    if (value := field.value()) is True:
        return str(field.label)
    return f"{field.label}: {plain(value) if isinstance(value, Decimal) else value}"


class MarksForm(PartsForm, LateRateFields):
    """The parts of a grading, and its rules for runs, lateness and absence.

    `run_days` has the dates of a repeating tournament, and may be assigned until validation. None
    means that the tournament runs once. `find_places` returns the ranks that a new tournament will
    have. Number and date fields that are not posted keep their values from `grading`.
    """

    best_runs = IntegerField(
        label="Runs that count",
        help_text="The best ones are averaged.",
        min_value=1,
        max_value=MAX_BEST_RUNS,
        required=False,
    )
    first_day = _day("First graded day", "Earlier runs do not count.")
    last_day = _day("Last graded day", "Later runs do not count.")
    absent_get_zero = forms.BooleanField(
        label="Students who did not take part get 0",
        help_text="Otherwise, they get no grade. This includes withdrawn teams.",
        required=False,
    )
    is_shown_to_students = forms.BooleanField(
        label="Show these rules to students",
        help_text="They are told of changes. The late penalty is shown in any case.",
        required=False,
    )
    confidence = IntegerField(
        label="Required confidence (%)",
        help_text="Leave blank to go by pairings won. With a number, it must be that certain that"
        " the team is stronger than the baseline.",
        min_value=50,
        max_value=99,
        required=False,
    )
    nights = IntegerField(
        label="Runs to compare with baselines",
        help_text="More than 1 adds the submission's pairings in earlier runs.",
        min_value=1,
        max_value=MAX_SCHEDULED_TOURNAMENTS,
        required=False,
    )

    def __init__(
        self,
        data: Any,
        *,
        grading: Grading,
        prefix: str | None = None,
        run_days: Iterable[date] | None = None,
        plan: Plan | None = None,
        needs_weight: bool = True,
    ) -> None:
        super().__init__(data, grading=grading, prefix=prefix, plan=plan)
        self.run_days = run_days
        self.find_places: Callable[[], list[int]] | None = None
        self.initial["late_penalty"] = self.initial["late_penalty"] or None
        # Only a grading that already has one of these options offers it.
        if grading.is_shown_to_students:
            self.fields["is_shown_to_students"].widget = forms.HiddenInput()
        for name, is_used in (("confidence", grading.confidence), ("nights", grading.nights > 1)):
            if not (is_used or self.was_posted(name)):
                del self.fields[name]
        if not grading.pk:
            ask_for_weight(self, grading.course_id, insists=needs_weight)

    @cached_property
    def preview(self) -> MarksPreview:
        return MarksPreview(self)

    @property
    def offers_penalty(self) -> bool:
        """True if the late penalty is shown. A knockout has no late window, so needs none."""
        return bool(self.grading.late_penalty) or self.plan.system != System.KNOCKOUT

    @property
    def has_rate_fields(self) -> bool:
        return self.offers_penalty and not is_edited_with_window(self.grading)

    @property
    def doubts(self) -> list[str]:
        return (scheme_doubts(self._scheme) if not self.problems else []) + self.entered_doubts

    @property
    def stored_options(self) -> list[forms.BoundField]:
        return [self[name] for name in ("confidence", "nights") if name in self.fields]

    @property
    def opens_advanced(self) -> bool:
        """True if *Advanced* has an error, or a change that is not saved yet."""
        changed = self.changed_data if self.is_bound else ()
        return any(one.errors or one.name in changed for one in self._advanced_fields)

    @property
    def advanced_values(self) -> str:
        """The values chosen under *Advanced*, which its heading shows while it is folded."""
        return " · ".join(
            _with_value(one)
            for one in self._advanced_fields
            if self._is_chosen(one.name) and one.name != "is_shown_to_students"
        )

    @property
    def _advanced_fields(self) -> list[forms.BoundField]:
        unseen = () if self.has_rate_fields else RATE_FIELDS
        return [self[name] for name in _ADVANCED if name in self.fields and name not in unseen]

    @property
    def chosen_options(self) -> list[forms.BoundField]:
        """The grading options to show for a new tournament.

        Rarely used options are shown only if an imported course file has set them.
        """
        offered = ("last_day", *_ADVANCED)
        names = [name for name in offered if name in self.fields and name not in RATE_FIELDS]
        usual = ("absent_get_zero", "is_shown_to_students")
        return [self[name] for name in names if name in usual or self._is_chosen(name)]

    def _is_chosen(self, name: str) -> bool:
        blank = ("", str(_BLANK_MEANS.get(name)))
        return bool(self[name].errors) or str(self[name].value() or "") not in blank

    def uses_runs(self) -> bool:
        return self.run_days is not None

    def clean(self) -> None:
        data = self.cleaned_data
        if not self.uses_runs():
            for name in RUN_FIELDS:
                data.pop(name, None)
                self.errors.pop(name, None)
        self._fill_in_blanks()
        if data.get("weight") is None:  # `grading_services.save` then chooses the default
            data.pop("weight", None)
        super().clean()
        self.ask_about(self.doubts, self.grading)
        if self.errors:
            self.settings = {}
            return
        others = data.keys() & {one.name for one in Grading._meta.fields} - {"parts"}
        self.settings |= {name: data[name] for name in others}
        if self.run_days is not None:
            self._check_runs(set(self.run_days))

    def _fill_in_blanks(self) -> None:
        data = self.cleaned_data
        for name in data.keys() & {*RUN_FIELDS, *_ADVANCED} - {"maximum"}:
            is_text = isinstance(self.fields[name], forms.IntegerField | forms.DateField)
            if is_text and not self.was_posted(name):
                data[name] = getattr(self.grading, name)
            if data[name] is None:
                data[name] = _BLANK_MEANS.get(name)

    def _check_runs(self, days: set[date]) -> None:
        data = self.cleaned_data
        first, last = data["first_day"] or date.min, data["last_day"] or date.max
        runs = sum(first <= day <= last for day in days)
        if last < first:
            self.add_error("last_day", "The last day must not be before the first day.")
        elif runs < data["best_runs"]:
            period = " on the graded days" if runs < len(days) else ""
            self.add_error("best_runs", f"The tournament has only {counted(runs, 'run')}{period}.")
