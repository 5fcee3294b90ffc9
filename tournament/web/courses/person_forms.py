"""The forms of the *People* page and of one person's page."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, cast

from django import forms
from django.http import QueryDict

from tournament.classroom.people.participation import Played
from tournament.core.database.folding import Folded
from tournament.domain.accounts.names import clean_title
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.agents.models import MAX_TEAM_NAME, Team
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.web.common.form_fields import FastSelect

Options = Sequence[tuple[int, str]]
NO_TEAM = "none"


def team_options(course: int) -> Options:
    teams = Team.objects.filter(course=course, is_baseline=False).order_by(Folded("name"))
    return list(teams.values_list("pk", "name"))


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
    team = forms.ModelChoiceField(
        Team.objects.all(), required=False, widget=FastSelect({"size": 8})
    )
    name = forms.CharField(label="Or enter a name for a new team", required=False, max_length=200)

    def __init__(self, *args: Any, course: int, teams: Options = (), **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.auto_id = "team_%s"  # the list of people has another field called `name`
        field = cast("forms.ModelChoiceField[Team]", self.fields["team"])
        field.queryset = Team.objects.filter(course=course, is_baseline=False)
        field.widget.choices = [("", "No team"), *teams]

    @classmethod
    def of(cls, person: Enrolment) -> ChangeTeamForm:
        course, team = person.course_id, team_of(person)
        return cls(course=course, teams=team_options(course), initial={"team": team and team.pk})

    def clean_name(self) -> str:
        name = self.cleaned_data["name"]
        return clean_title(name, max_length=MAX_TEAM_NAME) if name else ""


class ParticipationForm(forms.Form):
    """The team for which a student counts in a tournament. A cleaned `team` of None means none."""

    tournament = forms.TypedChoiceField(
        label="Tournament or run",
        coerce=int,
        widget=FastSelect,
        error_messages=dict.fromkeys(
            ("required", "invalid_choice"), "Choose a tournament that has started."
        ),
    )
    team = forms.TypedChoiceField(
        label="Counts for",
        coerce=lambda value: None if value == NO_TEAM else int(value),
        widget=FastSelect,
        error_messages=dict.fromkeys(
            ("required", "invalid_choice"), "Choose a team, or “No team”."
        ),
    )
    in_later_runs = forms.BooleanField(
        label="Also in the later runs that have started", required=False, initial=True
    )

    def __init__(
        self, data: QueryDict | None = None, *, tournaments: Sequence[Played], teams: Options
    ) -> None:
        super().__init__(data, auto_id="participation_%s")
        names = [(one.pk, one.name) for one in tournaments]
        fields = cast("dict[str, forms.ChoiceField]", self.fields)
        fields["tournament"].choices = [("", "Choose a tournament"), *names]
        fields["team"].choices = [("", "Choose a team"), (NO_TEAM, "No team"), *teams]
        if not any(one.series for one in tournaments):
            del self.fields["in_later_runs"]
