"""The form that gives a team or a student extra time."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from functools import cached_property
from typing import Any, cast

from django import forms
from django.http import QueryDict
from django.utils import timezone

from tournament.classroom.series.planned_deadlines import FutureRun, future_runs
from tournament.core.database.folding import Folded
from tournament.core.plurals import listed
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.domain.tournaments.deadline_rule import hours_after
from tournament.domain.tournaments.deadlines import common_deadline
from tournament.domain.tournaments.late_window import has_public_bracket
from tournament.domain.tournaments.models import (
    GRANTED,
    MAX_EXTRA_HOURS,
    Extension,
    PlannedExtension,
    Tournament,
)
from tournament.domain.tournaments.states import STARTED_STATES, UPCOMING_STATES
from tournament.pipeline.planning.extensions import version_of
from tournament.web.common.form_fields import CourseDateTimeField, FastSelect, ReasonField
from tournament.web.common.number_fields import IntegerField

EVERY_DEADLINE = "all"
DEFAULT_HOURS = 24

Target = Tournament | FutureRun


class ExtensionForm(forms.Form):
    """A form for a team's extra time in one tournament, which the caller selects.

    If `hours` and `until` are both blank, the team enters a started tournament immediately.
    """

    hours = IntegerField(
        label="Extra hours",
        help_text="Counted from the tournament's deadline, even if that moves.",
        initial=DEFAULT_HOURS,
        min_value=1,
        max_value=MAX_EXTRA_HOURS,
        required=False,
    )
    until = CourseDateTimeField(
        "Or an exact deadline", "Replaces the extra hours, and stays if the deadline moves."
    )
    reason = ReasonField(help_text="Only staff see the reason.")
    is_penalised = forms.BooleanField(
        label="Late penalty applies", required=False, help_text="The rate is set with the marks."
    )
    counts_for_all = forms.BooleanField(
        label="Count the new results for all teams",
        required=False,
        help_text="Otherwise the other teams keep their points. You see a preview first.",
    )

    def __init__(self, *args: Any, course: Course, **options: Any) -> None:
        super().__init__(*args, **options)
        teams = course.teams.only("name", "course", "is_baseline").order_by(Folded("name"))
        self.fields["team"] = forms.ModelChoiceField(
            teams, empty_label="Select a team", widget=FastSelect
        )
        self.order_fields(["team"])


class ExtraTimeForm(ExtensionForm):
    """A form for who gets extra time, in which tournament, and how much.

    `source` fixes the tournament. With `student`, the form has no `team` field. Extra time for
    every deadline then goes to the student, and other extra time to their team. With `team`, the
    form is for that team in `source`, and replaces only the extra time that the page showed.
    """

    use_required_attribute = False  # a reason is optional for every deadline

    def __init__(
        self,
        data: QueryDict | None,
        *,
        course: Course,
        source: Target | None = None,
        student: Enrolment | None = None,
        team: Team | None = None,
    ) -> None:
        if data is not None and source and (team or "tournament" not in data):
            data = data.copy()
            data["tournament"] = _target_key(source)
        super().__init__(data, course=course, auto_id="extra-%s")
        self.student, self.fixed_team, self._source = student, team, source
        if student or team:
            del self.fields["team"]
        else:  # a baseline can be added to a tournament, but it has no use for extra time
            teams = course.teams.filter(is_baseline=False).order_by(Folded("name"))
            names = teams.values_list("pk", "name")
            self.fields["team"].widget.choices = [("", "Select a team"), *names]
        if team:
            self.fields["replaces"] = forms.CharField(required=False, widget=forms.HiddenInput)
        self._targets: dict[str, Target] = {}
        choices: list[tuple[str, Any]] = []
        for label, targets in _targets(course, source).items():
            self._targets |= (by_key := {_target_key(one): one for one in targets})
            options = [(key, str(one)) for key, one in by_key.items()]
            choices += [(label, options)] if label and options else options
        every = (EVERY_DEADLINE, "Every deadline from now on")
        self.fields["tournament"] = forms.ChoiceField(
            label="For",
            choices=[every, *choices] if student else [*choices, every],
            widget=forms.HiddenInput if team else FastSelect,
            error_messages={"invalid_choice": "This tournament is no longer scheduled."},
        )
        if data is not None and data.get("tournament") == EVERY_DEADLINE:
            self.fields["reason"].required = False

    @cached_property
    def offers_counting_for_all(self) -> bool:
        """True if the `counts_for_all` box is shown: it is ticked, or an open extension uses it."""
        if self["counts_for_all"].value():
            return True
        if self.fixed_team or self.student or not isinstance(self._source, Tournament):
            return False
        chosen = self._source.extensions.filter(GRANTED, outcome="", counts_for_all=True)
        return chosen.filter(team__is_baseline=False, is_on_time=False).exists()

    @cached_property
    def bracket_warning(self) -> str:
        """A warning that extra time lets the team change a knockout's public bracket, or ""."""
        return bracket_warning(one for one in self._targets.values() if isinstance(one, Tournament))

    def show_current(self, granted: Extension | PlannedExtension | None) -> None:
        """Record the one-off extra time that the page shows beside the form."""
        until, is_open = (granted.until, True) if granted else (None, False)
        if isinstance(granted, Extension):
            until, is_open = granted.one_off_until, not granted.outcome
        self.initial["replaces"] = version_of(until)
        self.initial["counts_for_all"] = granted and until and is_open and granted.counts_for_all
        if self.is_bound:
            cast("QueryDict", self.data)["replaces"] = self.initial["replaces"]

    @property
    def has_advanced_values(self) -> bool:
        return any(self[name].value() for name in ("until", "is_penalised", "counts_for_all"))

    @property
    def new_deadline(self) -> datetime | None:
        """The end of a valid form's extra time in one tournament, or None if it ends now."""
        target, hours = self.cleaned_data["tournament"], self.cleaned_data["hours"]
        if hours and (deadline := _deadline(target)):
            return hours_after(deadline, hours, timezone.get_current_timezone())
        return cast("datetime | None", self.cleaned_data["until"])

    def clean_tournament(self) -> Target | None:
        return self._targets.get(self.cleaned_data["tournament"])

    def clean(self) -> None:
        if self.errors:
            return
        data = self.cleaned_data
        if data["tournament"] is None:
            self._clean_every_deadline(data)
            return
        if self.fixed_team:
            data["team"] = self.fixed_team
        if self.student:
            data["team"] = team_of(self.student)
            if data["team"] is None:
                self.add_error("tournament", "This student has no team yet. Choose every deadline.")
                return
        if data["until"]:
            data["hours"] = None
        elif not data["hours"] and "hours" in self.data:
            self.add_error("hours", "Enter the extra hours.")

    def _clean_every_deadline(self, data: dict[str, Any]) -> None:
        holder = data["holder"] = self.student or data["team"]
        if isinstance(holder, Team):
            is_allowed = not holder.is_baseline
        else:
            is_allowed = holder.role == CourseRole.STUDENT and not holder.has_left
        if not is_allowed:
            self.add_error("tournament", "Only students and their teams can have this extra time.")
        elif self.has_advanced_values:
            self.add_error(
                "tournament",
                "Extra time for every deadline has only a number of hours. Choose a tournament, or"
                " clear the advanced options.",
            )
        elif not data["hours"]:
            self.add_error("hours", "Enter the extra hours.")


def bracket_warning(tournaments: Iterable[Tournament]) -> str:
    if not (names := [one.name for one in tournaments if has_public_bracket(one)]):
        return ""
    return (
        f"Students can see the results of {listed(names)}. Extra time that you give there now lets"
        " new code change the bracket."
    )


def _targets(course: Course, source: Target | None) -> dict[str, list[Target]]:
    """Return the menu's tournaments by heading ("Upcoming", "Started"), or only `source` if set."""
    if source:
        return {"": [source]}
    tournaments = course.tournaments.filter(incremental=False)
    upcoming = tournaments.filter(state__in=UPCOMING_STATES).order_by("submissions_close_at")
    return {
        "Upcoming": [*upcoming, *future_runs(course)],
        "Started": list(tournaments.filter(state__in=STARTED_STATES).order_by("-started_at")),
    }


def _deadline(target: Target) -> datetime | None:
    return target.deadline if isinstance(target, FutureRun) else common_deadline(target)


def _target_key(target: Target) -> str:
    """Return the menu value of a tournament. Creating a run's draft does not change its value."""
    if isinstance(target, FutureRun):
        return f"{target.series.pk}/{target.day}"
    return f"{target.series_id}/{target.night}" if target.night else str(target.pk)
