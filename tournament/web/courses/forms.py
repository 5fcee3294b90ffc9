"""Forms for creating and editing a course, and for changing a person's role or team."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import Any
from zoneinfo import ZoneInfo, available_timezones

from django import forms
from django.conf import settings
from django.forms import model_to_dict
from django.http import QueryDict

from tournament.core.database.folding import Folded
from tournament.domain.accounts.names import clean_title
from tournament.domain.agents.models import MAX_TEAM_NAME, Team
from tournament.domain.courses.models import (
    ACCESS_RULES,
    LARGEST_TEAM_SIZE,
    MAX_NAME,
    Course,
    CourseRole,
)
from tournament.web.common import markdown
from tournament.web.common.form_fields import CourseDateTimeField
from tournament.web.common.number_fields import IntegerField


@cache
def _zones() -> dict[str, str]:
    """Return a mapping from lower-case time zone names and city names to IANA time zone names."""
    names = sorted(available_timezones() - {"localtime", "Factory"}, reverse=True)
    cities = {name.rpartition("/")[2].lower(): name for name in names if "Etc/" not in name}
    return cities | {name.lower(): name for name in names}


class CourseForm(forms.Form):
    name = forms.CharField(max_length=200, help_text="Include the term, as in “AI, winter 2027”.")
    time_zone = forms.CharField(
        help_text="Used for deadlines and scheduled tournaments. Enter a time zone or city, such"
        " as Europe/Berlin or New York. Leave blank to use the site's time zone"
        f" ({settings.TIME_ZONE}).",
        required=False,
    )
    anyone_joins = forms.BooleanField(
        label="Anyone with an account can join",
        help_text="If this is off, only people on the roster can join. Current members stay.",
        required=False,
        initial=True,
    )
    students_choose_teams = forms.BooleanField(
        label="Students can create, join and leave teams",
        help_text="If this is off, teams come from the roster or are assigned by staff.",
        required=False,
        initial=True,
    )

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=MAX_NAME)

    def clean_time_zone(self) -> str:
        name = "_".join(self.cleaned_data["time_zone"].lower().split())
        if name and name not in _zones():
            raise forms.ValidationError("Unknown time zone. Enter a name such as Europe/Berlin.")
        return _zones()[name] if name else ""


class CourseSettingsForm(CourseForm):
    """The settings of an existing course.

    An earlier release's form lacks the fields that this class adds, and must not reset them.
    Browsers also omit unticked boxes, so the hidden field `complete` tells the two cases apart.
    """

    complete = forms.BooleanField(required=False, initial=True, widget=forms.HiddenInput)
    is_private = forms.BooleanField(
        label="Private course",
        help_text="Only members of the course can see its teams, results and replays.",
        required=False,
    )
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
        current = model_to_dict(course)
        self._omitted: set[str] = set()
        if data is not None and "complete" not in data:
            self._omitted = self.base_fields.keys() - CourseForm.base_fields.keys() - data.keys()
        # The stored values fill the gaps, in case the form is shown again with errors.
        stored = {name: current.get(name, True) for name in self._omitted}
        super().__init__(None if data is None else {**data.dict(), **stored}, initial=current)

    def values(self) -> dict[str, Any]:
        """Return the keyword arguments for `change_course`. The form must be valid."""
        ignored = {"complete", *self._omitted}
        data = {name: value for name, value in self.cleaned_data.items() if name not in ignored}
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


def _default_or_switch(label: str, help_text: str, *, on: str, off: str) -> forms.Field:
    """Return a field whose value is True, False, or None for the default."""
    return forms.TypedChoiceField(
        label=label,
        help_text=help_text,
        choices={"": "Automatic", "on": on, "off": off},
        coerce=lambda value: value == "on",
        empty_value=None,
        required=False,
    )


class NewCourseForm(CourseForm):
    is_private = _default_or_switch(
        "Who can see the course",
        "Automatic: members only if the course is roster-only or copies a private course, and"
        " otherwise everyone.",
        on="Members only (private)",
        off="Everyone (public)",
    )
    hides_names = _default_or_switch(
        "Members' names",
        "Automatic: hidden if the copied course hides them, and otherwise shown.",
        on="Hidden from other teams",
        off="Shown to other teams",
    )

    def __init__(self, *args: Any, taught: Sequence[int], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        courses = Course.objects.filter(pk__in=taught)
        followed = [one for one in courses if str(one.pk) == str(self.initial.get("follows"))]
        # Until a course to copy from is chosen, default to the strictest setting of all candidates.
        for name in ACCESS_RULES:
            self.fields[name].initial = all(getattr(one, name) for one in followed or courses)
        self.fields["follows"] = forms.ModelChoiceField(
            courses,
            label="Copy from",
            empty_label="None (start empty)",
            help_text="Copies the layouts, baselines, team size and rules of an earlier course."
            " People, teams and results are not copied.",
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

    def values(self) -> dict[str, Any]:
        """Return the keyword arguments for `create_course`. The form must be valid."""
        return {name: value for name, value in self.cleaned_data.items() if value is not None}


class RoleForm(forms.Form):
    role = forms.ChoiceField(
        choices=CourseRole.choices,
        initial=CourseRole.STUDENT,
        help_text="Teaching assistants can see all source code and grades, and can change teams."
        " Instructors can also run tournaments and assign roles. Owners can also archive the"
        " course.",
    )


class AddPersonForm(RoleForm):
    name = forms.CharField(label="Username or email address", max_length=254)
    field_order = ["name", "role"]


class ChangeTeamForm(forms.Form):
    name = forms.CharField(label="Or enter a name for a new team", required=False, max_length=200)

    def __init__(self, *args: Any, course: Course, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        teams = Team.objects.filter(course=course, is_baseline=False).order_by(Folded("name"))
        self.fields["team"] = forms.ModelChoiceField(teams, empty_label="No team", required=False)
        self.order_fields(["team"])

    def clean_name(self) -> str:
        name = self.cleaned_data["name"]
        return clean_title(name, max_length=MAX_TEAM_NAME) if name else ""
