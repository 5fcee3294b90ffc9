"""The one form for a new tournament, which may repeat and may be graded."""

from __future__ import annotations

from collections.abc import Mapping
from copy import deepcopy
from typing import Any

from django import forms
from django.db import transaction
from django.http import QueryDict

from tournament.classroom.grades import schemes
from tournament.classroom.release import Source
from tournament.classroom.series import services
from tournament.domain.accounts.models import User
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.settings_table import SETTINGS
from tournament.pipeline.planning.drafts import create_tournament
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import TournamentForm
from tournament.web.tournaments.presets import Preset
from tournament.web.tournaments.setting_fields import form_field

ONCE, REPEATS = "once", "weekly"


class _Switches(forms.Form):
    repeat = forms.ChoiceField(
        label="Schedule",
        choices={ONCE: "Runs once", REPEATS: "Repeats"},
        required=False,
        widget=forms.RadioSelect,
    )
    graded = forms.BooleanField(label="Graded", required=False)


class NewTournament:
    """The page's three forms: two switches, the settings and the marks.

    The page has the fields of both schedules and of the marks, so that the switches need no
    JavaScript. Only those that the switches select are validated and saved.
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
        form_class = SeriesForm if self.repeats else TournamentForm
        self.form: TournamentForm = form_class(data, course=course, initial=initial)
        self.form.full_clean()
        self._add_fields_of_other_schedule()
        self.marks = self.marks_form(data if self.is_graded else None)

    def marks_form(self, data: QueryDict | None) -> MarksForm:
        grading, plan = self.preset.grading(self.course), self.form.marks_plan()
        marks = MarksForm(data, grading=grading, prefix="marks", plan=plan)
        marks.find_places = self.form.places
        if isinstance(self.form, SeriesForm) and self.form.calendar:
            marks.run_days = self.form.calendar.upcoming
        return marks

    def _add_fields_of_other_schedule(self) -> None:
        """These fields are added after validation, so they are only displayed."""
        once = {name: form_field(SETTINGS[name]) for name in SeriesForm.own_settings}
        for name, field in (deepcopy(SeriesForm.base_fields) | once).items():
            self.form.fields.setdefault(name, field)
        self.form.offer_weekly_release(True)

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
            grades = {"series" if self.repeats else "tournament": source, "name": source.name}
            schemes.save(grading=self.marks.grading, **self.marks.settings | grades)
        return source
