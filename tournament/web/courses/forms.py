"""Forms for creating and editing a course."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import Any
from zoneinfo import ZoneInfo, available_timezones

from django import forms
from django.conf import settings
from django.forms import model_to_dict
from django.http import QueryDict

from tournament.classroom.courses.access import Access
from tournament.classroom.courses.lifecycle import NAME_TAKEN
from tournament.classroom.term_plan.preview import TermPlan
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.courses.models import (
    LARGEST_TEAM_SIZE,
    MAX_NAME,
    Course,
)
from tournament.web.common import markdown
from tournament.web.common.form_fields import CourseDateTimeField
from tournament.web.common.number_fields import IntegerField
from tournament.web.courses.plan_form import CourseSelect, PlanFields
from tournament.web.practice.forms import PracticeLimitsForm


@cache
def _zones() -> dict[str, str]:
    """Return a mapping from lower-case time zone names and city names to IANA time zone names."""
    names = sorted(available_timezones() - {"localtime", "Factory"}, reverse=True)
    cities = {name.rpartition("/")[2].lower(): name for name in names if "Etc/" not in name}
    return cities | {name.lower(): name for name in names}


class NameAndAccessForm(forms.Form):
    name = forms.CharField(
        label="Course name", max_length=200, help_text="Include the term, as in “AI, winter 2027”."
    )
    access = forms.TypedChoiceField(choices=Access.choices, coerce=Access, widget=forms.RadioSelect)
    time_zone = forms.CharField(
        help_text="For deadlines: a zone or city, such as Europe/Berlin or New York. The default is"
        f" {settings.TIME_ZONE}.",
        required=False,
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["access"].widget.choices = Access.offered(self.initial.get("access"))

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=MAX_NAME)

    def clean_time_zone(self) -> str:
        name = "_".join(self.cleaned_data["time_zone"].lower().split())
        if name and name not in _zones():
            raise forms.ValidationError("Unknown time zone. Enter a name such as Europe/Berlin.")
        return _zones()[name] if name else ""


class CourseForm(NameAndAccessForm):
    ADVANCED: tuple[str, ...] = ()

    students_choose_teams = forms.BooleanField(
        label="Students can create, join and leave teams",
        help_text="If this is off, teams come from the roster or are assigned by staff.",
        required=False,
        initial=True,
    )

    def advanced(self) -> list[forms.BoundField]:
        return [self[name] for name in self.ADVANCED]

    def has_advanced_errors(self) -> bool:
        return any(name in self.errors for name in self.ADVANCED)

    def _course_fields(self) -> dict[str, Any]:
        data = dict(self.cleaned_data)
        return {**data.pop("access").course_fields(), **data}


class CourseSettingsForm(CourseForm, PracticeLimitsForm):
    ADVANCED = ("hides_names", "teams_lock_at", *PracticeLimitsForm.base_fields)

    hides_names = forms.BooleanField(
        label="Hide members' names from other teams",
        help_text="Only a team's own members and the staff can see who is in the team.",
        required=False,
    )
    max_team_size = IntegerField(
        label="Maximum team size", min_value=1, max_value=LARGEST_TEAM_SIZE
    )
    teams_lock_at = CourseDateTimeField(
        "Lock teams at", "From then on, only staff can create teams or change their members."
    )

    def __init__(self, data: QueryDict | None = None, *, course: Course) -> None:
        super().__init__(data, initial=model_to_dict(course) | {"access": Access.of(course)})

    def values(self) -> dict[str, Any]:
        """Return the keyword arguments for `change_course`. The form must be valid."""
        data = self._course_fields()
        if data.get("teams_lock_at"):  # read in the time zone that is saved along with it
            zone = ZoneInfo(data["time_zone"] or settings.TIME_ZONE)
            data["teams_lock_at"] = data["teams_lock_at"].replace(tzinfo=zone)
        return data


class _MarkdownField(forms.CharField):
    def to_python(self, value: Any) -> str:
        """Count a line break as one character, as the browser's length limit does."""
        return (super().to_python(value) or "").replace("\r\n", "\n")


class RulesForm(forms.Form):
    text = _MarkdownField(
        label="Rules in Markdown",
        help_text="For example: <code># Heading</code>, <code>**bold**</code>, <code>- list</code>,"
        " <code>[link](https://example.edu)</code>. HTML is shown as text, and images become"
        " links. Leave blank to remove the page.",
        max_length=markdown.MAX_LENGTH,
        required=False,
        widget=forms.Textarea(attrs={"rows": 18}),
    )
    replaces = forms.CharField(required=False, widget=forms.HiddenInput)


class NewCourseForm(CourseForm, PlanFields):
    """Creates a course. Validation sets `plan` to the tournaments and gradings to copy, if any."""

    ADVANCED = ("students_choose_teams", "hides_names", "best")

    hides_names = forms.TypedChoiceField(
        label="Members' names",
        help_text="Automatic: hidden if the copied course hides them, and otherwise shown.",
        choices={"": "Automatic", "on": "Hidden from other teams", "off": "Shown to other teams"},
        coerce=lambda value: value == "on",
        empty_value=None,
        required=False,
    )

    def __init__(
        self, data: QueryDict | None, *, taught: Sequence[int], initial: dict[str, Any]
    ) -> None:
        courses = Course.objects.filter(pk__in=taught)
        follows = str((data or initial).get("follows"))
        followed = [one for one in courses if str(one.pk) == follows]
        super().__init__(data, initial=initial)
        self.plan: TermPlan | None = None
        # Until a course to copy from is chosen, default to the strictest setting of all candidates.
        models = followed or courses
        access: Any = self.fields["access"]
        access.initial, access.empty_value, access.required = Access.ROSTER, Access.ROSTER, False
        self.fields["time_zone"].help_text = (
            "For deadlines: a zone or city, such as Europe/Berlin or New York. The default is the"
            f" copied course's, or else {settings.TIME_ZONE}."
        )
        self.fields["students_choose_teams"].initial = all(
            one.students_choose_teams for one in models
        )
        self.fields["follows"] = forms.ModelChoiceField(
            courses,
            label="Copy from",
            widget=CourseSelect,
            empty_label="None (start empty)",
            help_text="Copies its settings, game, rules, layouts and baselines, but not its access,"
            " people, results or grades.",
            required=False,
        )
        self.fields["best"] = IntegerField(
            label="Number of top submissions to add as baselines",
            help_text="The highest-ranked published submissions on the earlier course's leaderboard"
            " become baselines in the new course.",
            min_value=0,
            max_value=10,
            initial=3,
        )

    def clean_name(self) -> str:
        name = super().clean_name()
        if Course.objects.filter(name_key=same_name_key(name)).exists():
            raise forms.ValidationError(NAME_TAKEN)
        return name

    def clean(self) -> dict[str, Any]:
        data = self.cleaned_data
        if data.get("follows") and "time_zone" in data:
            self.plan = self._preview(data["follows"], data["time_zone"])
        return data

    def values(self) -> dict[str, Any]:
        """Return the keyword arguments for `create_course`. The form must be valid."""
        fields = self._course_fields() | dict.fromkeys(PlanFields.base_fields)
        return {name: value for name, value in fields.items() if value is not None}
