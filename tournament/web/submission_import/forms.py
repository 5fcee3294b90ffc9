"""Forms for importing a downloaded batch of submissions, assigning one, or uploading for a team."""

from __future__ import annotations

from typing import Any, cast

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError

from pacman_engine.teams.upload.sizes import format_size
from tournament.classroom.submission_import import destinations
from tournament.classroom.submission_import.closed_tournaments import (
    closed_tournaments,
    deadline_choices,
)
from tournament.classroom.submission_import.course_state import CourseState
from tournament.classroom.submission_import.import_plan import Step, choices_for
from tournament.domain.courses.models import Course
from tournament.web.agents.forms import UploadForm


class DownloadForm(forms.Form):
    file = forms.FileField(
        label="A .zip file with all the submissions",
        max_length=1000,
        error_messages={"required": "Choose a file to import."},
    )

    def __init__(self, *args: Any, was_too_large: bool = False) -> None:
        super().__init__(*args)
        if was_too_large:
            self.fields["file"].error_messages["required"] = (
                f"The file is larger than {self.max_size}. Split it and import each part."
            )

    @property
    def max_size(self) -> str:
        return format_size(settings.IMPORT_MAX_BYTES)

    def clean_file(self) -> Any:
        if len(self.files.getlist("file")) > 1:
            raise ValidationError("Import one file at a time.")
        return self.cleaned_data["file"]


class AssignForm(forms.Form):
    """A form that offers every team and student in the course for one submission."""

    destination = forms.ChoiceField(
        label="What should happen to this submission?",
        help_text="Students who are already in a team are listed with their team.",
    )

    def __init__(self, *args: Any, step: Step, state: CourseState) -> None:
        is_decided = step.adds_submission or step.destination.team
        current = step.destination if is_decided or step.is_chosen else None
        super().__init__(*args)
        self.initial = {"destination": current and current.code}
        suggested = choices_for(step, state, current, destinations.NEW_BASELINE)
        members: dict[int, list[str]] = {key: [] for key in state.teams}
        alone = {}
        for person in state.students.values():
            if team := state.team_of(person):
                members[team.pk].append(str(person))
            else:
                alone[destinations.Destination(None, (person,)).code] = destinations.describe(
                    person
                )
        teams = {
            destinations.Destination(team).code: f"{team} ({', '.join(members[key])})"
            if members[key]
            else team.name
            for key, team in state.teams.items()
        }
        groups = {"Submit for a team": teams, "Create a team for a student": alone}
        cast("forms.ChoiceField", self.fields["destination"]).choices = [
            ("", "Choose an option"),
            *suggested.items(),
            *(
                (title, sorted(options.items(), key=lambda option: option[1].casefold()))
                for title, options in groups.items()
                if options
            ),
        ]


class TeamUploadForm(UploadForm):
    """The upload form for an instructor. It asks about deadlines that have already passed."""

    def __init__(self, *args: Any, course: Course, was_too_large: bool = False) -> None:
        super().__init__(*args, was_too_large=was_too_large)
        for name in ("consent", "note", "based_on", "replace"):
            del self.fields[name]
        if closed := closed_tournaments(course):
            self.fields["deadline"] = forms.ChoiceField(
                label="A deadline has passed. Should this submission count?",
                choices=deadline_choices(course, closed),
                widget=forms.RadioSelect,
                error_messages={"required": "Choose whether the submission counts as on time."},
            )
