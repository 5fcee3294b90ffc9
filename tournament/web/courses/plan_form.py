"""The fields with which a new course copies an earlier course's plan."""

from __future__ import annotations

from datetime import date
from typing import Any
from zoneinfo import ZoneInfo

from django import forms
from django.utils import timezone

from tournament.classroom.series.schedule_text import read_dates
from tournament.classroom.term_plan.preview import (
    FirstDayNeeded,
    TermPlan,
    has_plan,
    preview_plan,
)
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import MAX_YEARS


class CourseSelect(forms.Select):
    """A course menu whose options say whether the course has tournaments or gradings to copy."""

    def create_option(self, name: str, value: Any, *args: Any, **kwargs: Any) -> dict[str, Any]:
        option = super().create_option(name, value, *args, **kwargs)
        option["attrs"]["data-has-plan"] = bool(value) and has_plan(value.instance)
        return option


class PlanFields(forms.Form):
    copies_plan = forms.BooleanField(
        label="Copy the plan too: tournaments, marks, gradebook columns and weights",
        required=False,
        initial=True,
    )
    first_day = forms.DateField(
        label="First day",
        help_text="The first deadline will be in the week that starts on this day. You check all"
        " dates before anything is created.",
        required=False,
        widget=forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d"),
    )
    holidays = forms.CharField(
        help_text="Repeating tournaments skip these dates. For example: 1 Nov, 24 Dec to 6 Jan",
        required=False,
        max_length=5000,
    )
    leave_out = forms.Field(required=False, widget=forms.MultipleHiddenInput)

    def clean_first_day(self) -> date | None:
        day: date | None = self.cleaned_data["first_day"]
        if day and abs(day.year - timezone.now().year) > MAX_YEARS:
            raise forms.ValidationError(f"Check the year: {day.year} is too far from today.")
        return day

    def clean_holidays(self) -> list[date]:
        days = read_dates(self.cleaned_data["holidays"], self.cleaned_data.get("first_day"))
        return list(map(date.fromisoformat, days))

    def _preview(self, former: Course, time_zone: str) -> TermPlan | None:
        """Return the plan to copy, or None if there is none or the fields have errors."""
        data = self.cleaned_data
        if (
            not (data["copies_plan"] and has_plan(former))
            or self.errors.keys() & PlanFields.base_fields
        ):
            return None
        try:
            return preview_plan(
                former,
                first_day=data["first_day"],
                zone=ZoneInfo(time_zone) if time_zone else None,
                holidays=data["holidays"],
                leave_out=data["leave_out"] or (),
            )
        except FirstDayNeeded as refusal:
            self.add_error("first_day", str(refusal))
            return None
