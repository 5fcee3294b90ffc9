"""Forms for creating and editing a course, and for changing a person's role or team."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import Any
from zoneinfo import available_timezones

from django import forms
from django.conf import settings

from tournament.domain.accounts.names import clean_title
from tournament.domain.agents.models import MAX_TEAM_NAME, Team
from tournament.domain.courses.models import ACCESS_RULES, MAX_NAME, Course, CourseRole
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


class NewCourseForm(CourseForm):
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
            help_text="Copies the layouts and baselines of an earlier course. People, teams and"
            " results are not copied.",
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


class RoleForm(forms.Form):
    role = forms.ChoiceField(
        choices=CourseRole.choices,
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
        teams = Team.objects.filter(course=course, is_baseline=False)
        self.fields["team"] = forms.ModelChoiceField(teams, empty_label="No team", required=False)
        self.order_fields(["team"])

    def clean_name(self) -> str:
        name = self.cleaned_data["name"]
        return clean_title(name, max_length=MAX_TEAM_NAME) if name else ""
