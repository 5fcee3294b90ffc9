"""The form for a whole grading: its name, the results that it grades, and its rules."""

from __future__ import annotations

from datetime import date
from typing import Any

from django import forms
from django.db.models import Q
from django.urls import reverse

from tournament.classroom.grades.grading_services import started_runs, version_of
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.accounts.names import clean_title
from tournament.domain.tournaments.graded_runs import graded_by
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState

from .marks_form import RUN_FIELDS, MarksForm

Source = Tournament | Series | None


def _key(source: Source) -> str:
    return f"{source._meta.model_name}-{source.pk}" if source else ""


class GradingForm(MarksForm):
    """The settings of a grading. After validation, `settings` has the values to save."""

    seen = forms.CharField(widget=forms.HiddenInput, required=False)
    name = forms.CharField(label="Name in the gradebook", max_length=60)
    regrade = forms.BooleanField(
        label="Regrade with rounded shares",
        help_text="This tournament started while shares were not yet rounded, so two thirds fall"
        " short of 66.67%. Any change of the marks rounds them too.",
        required=False,
    )
    reprices = forms.BooleanField(
        label="Charge the higher penalty for late code that was already submitted",
        help_text="Otherwise, the penalty that teams were shown applies.",
        required=False,
    )

    def __init__(self, data: Any, *, grading: Grading, needs_weight: bool = True) -> None:
        super().__init__(data, grading=grading, needs_weight=needs_weight)
        self.initial["seen"] = version_of(grading) if grading.pk else ""
        self._add_source_field()
        self._add_first_run_field()

    @property
    def has_exact_shares(self) -> bool:
        return self.grading.terms_of(self.grading.tournament_id).scheme.is_exact

    @property
    def keeps_lower_penalty(self) -> bool:
        grading = self.grading
        return grading.terms_of(grading.tournament_id).late != grading.terms.late

    @property
    def first_regraded_day(self) -> date | None:
        """The date of the first run to regrade, or None to regrade nothing. Needs a valid form.

        Choosing the first run gives `date.min`, to cover any earlier runs that the same edit adds.
        """
        data = self.cleaned_data
        if day := data.get("regrade_from"):
            return date.min if day == self._started_days[0] else day
        return date.min if data["regrade"] and self.grading.pk else None

    @property
    def window_url(self) -> str:
        """The page on which the late window and its penalty are edited."""
        series, tournament = self.grading.series_id, self.grading.tournament
        if tournament:
            return reverse("tournaments:settings", args=[tournament.slug])
        return reverse("series:settings", args=[series])

    def _add_source_field(self) -> None:
        grading, course = self.grading, self.grading.course
        usable = Q(pk=grading.tournament_id)
        if not grading.published_at:
            usable |= ~Q(state=TournamentState.CANCELLED)
        groups: dict[str, list[Tournament | Series]] = {
            "Repeating tournaments": list(course.series.all()),
            "Single tournaments and runs": list(course.tournaments.filter(usable)),
        }
        self.sources = {_key(one): one for group in groups.values() for one in group}
        choices: list[tuple[str, Any]] = [("", "Choose later")]
        choices += [
            (title, [(_key(one), one.name) for one in group])
            for title, group in groups.items()
            if group
        ]
        self.initial["source"] = _key(grading.tournament or grading.series)
        self.fields["source"] = forms.ChoiceField(
            label="Tournament to grade",
            choices=choices,
            required=False,
            disabled=bool(grading.published_at),
            help_text="Grades have been released. To grade another tournament, copy these marks."
            if grading.published_at
            else "",
            error_messages={"invalid_choice": "This tournament has been cancelled or deleted."},
        )
        if not groups["Repeating tournaments"] or (grading.published_at and not grading.series):
            for name in RUN_FIELDS:
                del self.fields[name]

    def _add_first_run_field(self) -> None:
        grading = self.grading
        runs = started_runs(grading).filter(graded_by(grading.scope)).values_list("night")
        has_runs = grading.pk and grading.series_id
        self._started_days = days = [day for (day,) in runs if day] if has_runs else []
        if not (days and grading.series):
            return
        waiting = grading.series.nights.filter(state=TournamentState.STARTING)
        is_left = grading.series.next_at or waiting.exists()
        choices = [("", "the next run" if is_left else "no run (none is left)")]
        choices += [(str(day), f"the run of {day:%-d %b}") for day in reversed(days)]
        self.fields["regrade_from"] = forms.TypedChoiceField(
            label="Apply from",
            help_text="Earlier runs keep their parts and late penalty. Any change to the runs that"
            " count, the graded days or the maximum applies at once.",
            choices=choices,
            coerce=date.fromisoformat,
            empty_value=None,
            required=False,
            error_messages={"invalid_choice": "This run is no longer graded. Choose another."},
        )

    def uses_runs(self) -> bool:
        return not isinstance(self.source, Tournament)

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=60)

    def clean(self) -> None:
        data = self.cleaned_data
        source = self.source = self.sources.get(data.get("source", ""))
        if isinstance(source, Series):
            held = source.nights.exclude(night=None).values_list("night", flat=True)
            self.run_days = [day for day in (*source.days, *held) if day]
        super().clean()
        if not self.settings:
            return
        self.settings["tournament"] = source if isinstance(source, Tournament) else None
        self.settings["series"] = source if isinstance(source, Series) else None
