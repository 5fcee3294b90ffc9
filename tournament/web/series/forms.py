"""The form for the settings and the schedule of a repeating tournament."""

from __future__ import annotations

from calendar import day_abbr, day_name
from datetime import date, time
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.functional import cached_property, lazy

from tournament.classroom.series.models import MAX_NAME, Series
from tournament.classroom.series.schedule_text import MAX_DAYS, TOO_LONG, read_dates, write_dates
from tournament.classroom.series.schedule_warnings import window_clash
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import MAX_YEARS
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning.setting_choices import stored_settings
from tournament.web.common.form_fields import FastCheckboxSelect
from tournament.web.tournaments.forms import TournamentForm

SCHEDULE_FIELDS = ("at", "first_day", "last_day", "weekdays", "also", "without")
RULE_FIELDS = ("publish_weekday", "publish_time")


def _time_input() -> forms.TimeInput:
    return forms.TimeInput(attrs={"type": "time"}, format="%H:%M")


def _date_field(label: str, help_text: str) -> forms.DateField:
    widget = forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d")
    return forms.DateField(label=label, help_text=help_text, required=False, widget=widget)


def _is_too_far_from_today(day: date) -> bool:
    return abs(day.year - timezone.now().year) > MAX_YEARS


class SeriesForm(TournamentForm):
    """The tournament form, with a schedule of dates instead of a single deadline."""

    own_settings = {"name": None, "submissions_close_at": None, "starts_itself": True}
    has_weekly_release = True

    name = forms.CharField(max_length=MAX_NAME)
    at = forms.TimeField(
        label="Deadline",
        help_text=lazy(lambda: f"Time zone: {timezone.get_current_timezone_name()}.", str)(),
        initial=time(2),
        widget=_time_input(),
    )
    first_day = _date_field("First day", "Leave blank to start today.")
    last_day = _date_field("Last day", "")
    weekdays = forms.TypedMultipleChoiceField(
        label="Every",
        choices=list(enumerate(day_abbr)),
        coerce=int,
        initial=list(range(len(day_name))),
        required=False,
        widget=FastCheckboxSelect,
    )
    also = forms.CharField(
        label="Extra dates",
        help_text="For example: 2027-01-15, 12 Feb 2027",
        required=False,
        max_length=5000,
    )
    without = forms.CharField(
        label="Holidays",
        help_text="As in 25 Mar, Dec 24 - Jan 6",
        required=False,
        max_length=5000,
    )
    publish_weekday = forms.TypedChoiceField(
        label="Day of the release",
        help_text="For the runs that have finished by then.",
        choices=list(enumerate(day_name)),
        coerce=int,
        empty_value=None,
        required=False,
    )
    publish_time = forms.TimeField(
        label="Time of the release", initial=time(9), required=False, widget=_time_input()
    )

    def __init__(
        self, *args: Any, course: Course, series: Series | None = None, **kwargs: Any
    ) -> None:
        self.series, self.of_course = series, course
        if series is not None:
            kwargs["initial"] = _initial(series)
        super().__init__(*args, course=course, **kwargs)

    def drop_errors_for_preview(self) -> None:
        for name in self.errors.keys() - SCHEDULE_FIELDS:
            del self.errors[name]

    @cached_property
    def dates(self) -> Series | None:
        """A `Series` that holds the form's current schedule, or None if the dates are invalid."""
        if self.is_bound:
            is_valid = not self.errors.keys() & SCHEDULE_FIELDS
            return Series(course=self.of_course, **self._date_values()) if is_valid else None
        suggested = {name: self[name].initial for name in ("at", "last_day", "weekdays")}
        return self.series or Series(
            course=self.of_course, first_day=timezone.localdate(), **suggested
        )

    @cached_property
    def run_days(self) -> list[date]:
        """The future dates of the schedule, plus those of existing draft runs."""
        if self.dates is None:
            return []
        drafts = self.dates.open_drafts.values_list("night", flat=True) if self.dates.pk else ()
        return sorted({*self.dates.days_from(timezone.now()), *filter(None, drafts)})

    def clean_name(self) -> str:
        name = clean_title(self.cleaned_data["name"], max_length=MAX_NAME)
        others = (one for one in self.of_course.series.all() if one != self.series)
        if same_name_key(name) in {same_name_key(one.name) for one in others}:
            raise forms.ValidationError("A repeating tournament with this name already exists.")
        return name

    def clean_also(self) -> list[str]:
        return self._dates("also", timezone.localdate())

    def clean_without(self) -> list[str]:
        today = timezone.localdate()
        return self._dates("without", max(today, self.cleaned_data.get("first_day") or today))

    def _dates(self, field: str, since: date) -> list[str]:
        days = read_dates(self.cleaned_data[field], since)
        if far := [day for day in days if _is_too_far_from_today(date.fromisoformat(day))]:
            raise forms.ValidationError(f"Check the year of {far[0]}. It is too far from today.")
        return days

    def warnings_about_dates(self) -> list[str]:
        """Return warnings about newly entered dates that have no effect.

        These are extra tournament dates that have already passed, and dates to skip that lie
        outside the series. The cause is often a mistyped year.
        """
        data, today = self.cleaned_data, timezone.localdate().isoformat()
        old = {name: getattr(self.series, name, []) for name in ("also", "without")}
        unskipped = Series(course=self.of_course, **(self._date_values() | {"without": []})).days
        ends = [*unskipped, *filter(None, (data["first_day"], data["last_day"]))]
        first, last = (pick(ends, default=date.max).isoformat() for pick in (min, max))
        past = [day for day in data["also"] if day < today and day not in old["also"]]
        outside = [
            day for day in data["without"] if not first <= day <= last and day not in old["without"]
        ]
        found = {
            "These dates have passed and will not be played": past,
            "These holidays are outside the schedule and have no effect": outside,
        }
        return [f"{text}: {write_dates(days)}." for text, days in found.items() if days]

    def clean(self) -> dict[str, Any]:
        data = super().clean()
        if all(name in data for name in SCHEDULE_FIELDS):
            if data["last_day"]:
                data["first_day"] = data["first_day"] or timezone.localdate()
            if problem := self._dates_error(Series(course=self.of_course, **self._date_values())):
                self.add_error("last_day", problem)
            elif problem := self._window_error():
                self.add_error("late_hours", problem)
        if self._has_weekly_rule() and data.get("publish_time", True) is None:
            self.add_error("publish_time", "Enter the time of the weekly release.")
        return data

    def _dates_error(self, series: Series) -> str:
        first, last = series.first_day, series.last_day
        if first and not last:
            return "Enter a last day, or leave the first day blank as well."
        if first and last and not 0 <= (last - first).days < MAX_DAYS:
            return "The last day is before the first day." if last < first else TOO_LONG
        days = series.days
        if far := [day for day in days if _is_too_far_from_today(day)]:
            return f"Check the year of {far[0]}. It is too far from today."
        if days and (days[-1] - days[0]).days >= MAX_DAYS:
            return TOO_LONG
        if self.series is None and not series.days_from(timezone.now()):
            return "There are no future dates. Tick a day of the week, and enter a later last day."
        return ""

    def _window_error(self) -> str:
        series = Series(course=self.of_course, **self._date_values())
        hours = self.value("late_hours") if self.value("system") != System.KNOCKOUT else None
        clash = window_clash(series, hours)
        return clash and f"{clash} Enter fewer hours."

    def _edited(self) -> Series | None:
        return self.series

    def _has_weekly_rule(self) -> bool:
        withholds = self.cleaned_data.get("results") in ("frozen", "hidden")
        return withholds and self.cleaned_data.get("publish_weekday") is not None

    def _rule_values(self) -> dict[str, Any]:
        if self._has_weekly_rule():
            return {name: self.cleaned_data[name] for name in RULE_FIELDS}
        return dict.fromkeys(RULE_FIELDS)

    def _date_values(self) -> dict[str, Any]:
        return {name: self.cleaned_data[name] for name in SCHEDULE_FIELDS}

    def values(self) -> dict[str, Any]:
        pattern = super().values()
        del pattern["starts_itself"]
        own = {name: pattern.pop(name) for name in ("shown_until", "public_at", "hides_if_graded")}
        teams = [team.pk for team in pattern.pop("teams")]
        return {
            "name": self.cleaned_data["name"],
            **own,
            **self._date_values(),
            **self._rule_values(),
            "teams": teams,
            "pattern": pattern,
        }


def _initial(series: Series) -> dict[str, Any]:
    template = Tournament(name=series.name, **series.pattern)
    template.shown_until, template.public_at = series.shown_until, series.public_at
    return {
        **stored_settings(template),
        "teams": series.teams or None,
        **{name: getattr(series, name) for name in SCHEDULE_FIELDS},
        **{name: write_dates(getattr(series, name)) for name in ("also", "without")},
        **{name: getattr(series, name) for name in RULE_FIELDS if series.publish_time is not None},
    }
