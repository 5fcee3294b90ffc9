"""The one form for a new tournament, which may repeat and may be graded."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django import forms
from django.db import transaction
from django.http import QueryDict

from tournament.classroom.grades import grading_services
from tournament.classroom.release import Source
from tournament.classroom.series import services
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.formats import System
from tournament.pipeline.planning.drafts import create_tournament
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import TournamentForm
from tournament.web.tournaments.presets import Preset
from tournament.web.tournaments.release_fields import UNLESS_GRADED

ONCE, REPEATS = "once", "weekly"


class _Switches(forms.Form):
    repeat = forms.CharField(required=False, widget=forms.HiddenInput)
    graded = forms.BooleanField(label="Graded", required=False)


class NewTournament:
    """The three forms that create a tournament: repeat and grade switches, settings, and marks.

    The page always contains the fields for marks, so that the *Graded* switch needs no JavaScript.
    These fields are validated and saved only if *Graded* is ticked.
    """

    def __init__(
        self, data: QueryDict | None, *, course: Course, preset: Preset, copied: Mapping[str, Any]
    ) -> None:
        self.course, self.preset = course, preset
        self.repeats = preset.repeats if data is None else data.get("repeat") == REPEATS
        self.is_graded = preset.is_graded if data is None else bool(data.get("graded"))
        switches = {"repeat": REPEATS if self.repeats else ONCE, "graded": self.is_graded}
        self.switches = _Switches(initial=switches)
        initial = {**preset.initial(course), **copied}
        if initial["results"] == "public" and not preset.is_graded:
            initial["release"] = UNLESS_GRADED
        form_class = SeriesForm if self.repeats else TournamentForm
        self.form: TournamentForm = form_class(data, course=course, initial=initial)
        self.form.offer_release_by_grading()
        self.form.initial.setdefault("rounds", self.form.suggested_rounds(preset.system))
        self.form.full_clean()
        if self.form.value("system") != System.KNOCKOUT:
            widget = self.form.fields["system"].widget
            widget.choices = [one for one in widget.choices if one[0] != System.KNOCKOUT]
        self.marks = self.marks_form(data if self.is_graded else None)

    def marks_form(self, data: QueryDict | None) -> MarksForm:
        grading, plan = self.preset.grading(self.course), self.form.marks_plan()
        marks = MarksForm(data, grading=grading, prefix="marks", plan=plan)
        marks.fields["first_day"].help_text = "Earlier runs are a pilot."
        marks.find_places = self.form.places
        if isinstance(self.form, SeriesForm) and self.form.dates:
            marks.run_days = self.form.run_days
        return marks

    @property
    def kind(self) -> str:
        """The preset that matches the form's values: "final", "league" or "practice"."""
        if self.form.value("system") == System.KNOCKOUT and not self.repeats:
            return "final"
        return "league" if self.repeats else "practice"

    def is_valid(self) -> bool:
        return all([self.form.is_valid(), not self.is_graded or self.marks.is_valid()])

    @transaction.atomic
    def save(self, actor: User) -> Source:
        """Create the tournament and its grading, or neither. Raises Refusal."""
        course = lock(self.course)
        source: Source
        if self.repeats:
            source = services.create_series(course=course, **self.form.values())
        else:
            source = create_tournament(course=course, actor=actor, **self.form.values())
        if self.is_graded:
            kind = "series" if self.repeats else "tournament"
            grades: dict[str, Any] = {kind: source, "name": source.name}
            grading_services.save(grading=self.marks.grading, **self.marks.settings | grades)
        return source
