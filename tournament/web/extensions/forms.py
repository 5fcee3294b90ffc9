"""Forms for granting an extension and adding an accommodation."""

from __future__ import annotations

from typing import Any

from django import forms
from django.http import QueryDict

from tournament.classroom.series.run_extensions import FutureRun, future_runs
from tournament.core.database.folding import Folded, fold
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.domain.tournaments.models import MAX_EXTRA_HOURS, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, UPCOMING_STATES
from tournament.web.common.form_fields import CourseDateTimeField, ReasonField


class ExtensionForm(forms.Form):
    """An extension for a tournament that the page has already identified."""

    until = CourseDateTimeField(
        "New deadline",
        "Leave blank to add the team to a started tournament now, with its active submission.",
    )
    reason = ReasonField(help_text="Visible to the team and the staff.")
    is_penalised = forms.BooleanField(
        label="Late penalty applies",
        required=False,
        help_text="The grading scheme sets the penalty per day.",
    )
    counts_for_all = forms.BooleanField(
        label="Count the new results for all teams",
        required=False,
        help_text="If you tick this, you see a preview first. Otherwise, the other teams keep"
        " their points, but their ranks and ratings can still change.",
    )

    def __init__(self, *args: Any, course: Course, **options: Any) -> None:
        super().__init__(*args, **options)
        self.fields["team"] = forms.ModelChoiceField(
            course.teams.only("name", "course", "is_baseline").order_by(Folded("name")),
            empty_label="Select a team",
            help_text="A new extension replaces the team's current one.",
        )
        self.order_fields(["team"])


class CourseExtensionForm(ExtensionForm):
    """An extension for any of the course's tournaments and future runs."""

    def __init__(self, *args: Any, course: Course, **options: Any) -> None:
        super().__init__(*args, course=course, **options)
        tournaments = course.tournaments.filter(incremental=False)
        upcoming = tournaments.filter(state__in=UPCOMING_STATES).order_by("submissions_close_at")
        groups: dict[str, list[Tournament] | list[FutureRun]] = {
            "Upcoming": list(upcoming),
            "Started": list(tournaments.filter(state__in=STARTED_STATES).order_by("-started_at")),
            "Later runs": future_runs(course),
        }
        self._targets: dict[str, Tournament | FutureRun] = {}
        choices: list[tuple[str, Any]] = [("", "Select a tournament")]
        for label, targets in groups.items():
            by_key = {_target_key(one): one for one in targets}
            self._targets.update(by_key)
            if by_key:
                choices.append((label, [(key, str(one)) for key, one in by_key.items()]))
        self.fields["tournament"] = forms.ChoiceField(
            choices=choices,
            error_messages={"invalid_choice": "This tournament is no longer scheduled."},
        )
        self.order_fields(["team", "tournament"])

    def clean_tournament(self) -> Tournament | FutureRun:
        return self._targets[self.cleaned_data["tournament"]]


def _target_key(target: Tournament | FutureRun) -> str:
    """Return the value of an option. A run keeps its value when its tournament is created."""
    if isinstance(target, FutureRun):
        return f"{target.series.pk}/{target.day}"
    return f"{target.series_id}/{target.night}" if target.night else str(target.pk)


class AccommodationForm(forms.Form):
    hours = forms.IntegerField(
        label="Extra hours",
        min_value=1,
        max_value=MAX_EXTRA_HOURS,
        help_text="Added to every later deadline, without a penalty.",
    )
    reason = ReasonField(required=False, help_text="Visible only to instructors.")

    def __init__(self, data: QueryDict | None, *, course: Course) -> None:
        super().__init__(data, prefix="accommodation")
        students = course.enrolments.filter(role=CourseRole.STUDENT, has_left=False)
        people = {f"p{one.pk}": one for one in students.select_related("user")}
        teams = {
            f"t{one.pk}": one
            for one in course.teams.filter(is_baseline=False).order_by(Folded("name"))
        }
        self._holders: dict[str, Enrolment | Team] = {**people, **teams}
        names = sorted(
            ((key, _student_label(one)) for key, one in people.items()),
            key=lambda choice: fold(choice[1]),
        )
        self.fields["holder"] = forms.ChoiceField(
            label="Student or team",
            help_text="A student's accommodation applies to their whole team. Teammates are not"
            " told whose it is.",
            choices=[
                ("", "Select a student or a team"),
                ("Students", names),
                ("Teams", [(key, one.name) for key, one in teams.items()]),
            ],
        )
        self.order_fields(["holder"])

    def clean_holder(self) -> Enrolment | Team:
        return self._holders[self.cleaned_data["holder"]]


def _student_label(person: Enrolment) -> str:
    """Return the student's name, with an identifier that tells namesakes apart."""
    known_by = person.login or person.number or person.address
    return f"{person} ({known_by})" if person.full_name and known_by else str(person)
