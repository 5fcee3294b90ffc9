"""Forms for managing teams, inviting members, adding baselines and uploading submissions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from threading import Lock
from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.db.models import Count, Max, Q

from pacman_engine.agents import good_team_names
from pacman_engine.teams.upload.archive import ArchiveError, Limits, builtin_team, read_upload
from pacman_engine.teams.upload.junk import ATTACHMENT_SUFFIXES, JUNK_FOLDERS
from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.trials import ladder
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title
from tournament.domain.agents.enrolled_people import NOT_CLOSED, people
from tournament.domain.agents.models import MAX_NOTE, MAX_TEAM_NAME, Agent, Team
from tournament.domain.agents.selectors import teams_matching
from tournament.pipeline.submissions.uploads import NewerSubmission
from tournament.web.common.number_fields import IntegerField
from tournament.web.common.upload_handler import MAX_IN_MEMORY_BYTES

CONSENT = (
    "I agree that this code may run on the course's computers and, in tournaments that use"
    " volunteers, on volunteers' computers."
)
_LARGE_FILE_LOCK = Lock()  # limits memory use to one large file at a time


class TeamForm(forms.Form):
    name = forms.CharField(
        label="Team name",
        max_length=200,
        help_text=f"Up to {MAX_TEAM_NAME} characters. The name is public.",
    )

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=MAX_TEAM_NAME)


class MergeForm(forms.Form):
    into = forms.ModelChoiceField(
        Team.objects.none(),
        label="Merge into",
        empty_label="Choose a team",
        help_text="All members move to the selected team. This team then plays no more"
        " tournaments. Its submissions and results are not moved, and stay on this page.",
    )

    def __init__(self, *args: Any, team: Team) -> None:
        super().__init__(*args)
        self.fields["into"].queryset = teams_matching("", team.course_id).exclude(pk=team.pk)


class MemberForm(forms.Form):
    person = forms.ModelChoiceField(
        None, label="Add a student without a team", empty_label="Choose a student"
    )

    def __init__(self, *args: Any, team: Team) -> None:
        super().__init__(*args)
        self.fields["person"].queryset = people(team.course_id, "alone").filter(NOT_CLOSED)


class RandomTeamsForm(forms.Form):
    size = IntegerField(label="Team size", min_value=1, initial=2)
    roster_only = forms.BooleanField(label="Only students on the roster", required=False)


class BaselineForm(TeamForm):
    """A form that adds a baseline opponent from a sample team or an uploaded file.

    The cleaned data has the keys `name`, `archive` and `filename`.
    """

    field_order = ["shipped", "file", "name"]

    name = forms.CharField(
        max_length=200,
        required=False,
        help_text="Needed for a file. To update an existing baseline, enter its name.",
    )
    shipped = forms.ChoiceField(
        label="Sample team",
        required=False,
        choices=lambda: [("", "None"), *((name, ladder.label(name)) for name in good_team_names())],
    )
    file = forms.FileField(label="Or upload a .py or .zip file", required=False, max_length=1000)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args, auto_id="baseline_%s")  # the page has another field called `name`

    def clean_name(self) -> str:
        if self.cleaned_data["name"]:
            return super().clean_name()
        if self.cleaned_data.get("file"):
            raise ValidationError("Enter a name for the uploaded team.")
        return ladder.label(self.cleaned_data.get("shipped", ""))

    def clean(self) -> dict[str, Any]:
        shipped, file = self.cleaned_data.pop("shipped", ""), self.cleaned_data.pop("file", None)
        limits = Limits(upload_bytes=settings.UPLOAD_MAX_BYTES)
        if bool(shipped) == bool(file):
            max_size = format_size(limits.upload_bytes)
            raise ValidationError(
                f"Either choose a sample team or upload a file (up to {max_size})."
            )
        try:
            archive = read_upload(file.read(), file.name, limits) if file else builtin_team(shipped)
        except ArchiveError as error:
            raise ValidationError(error.sentence) from error
        return {**self.cleaned_data, "archive": archive, "filename": file.name if file else shipped}


class InviteForm(forms.Form):
    who = forms.CharField(label="Username or email address", max_length=254)


class UploadForm(forms.Form):
    """The form for submitting a team's code, with a checkbox for consent to run the code.

    The upload service, not this form, validates the file's contents. The `main` field is shown only
    if that service finds several possible main files. The `replace` checkbox is shown only if the
    service finds a teammate's version that is newer than `based_on`. Its value is that version.
    """

    file = forms.FileField(
        label="A .py file, or a .zip file with all your files",
        allow_empty_file=True,
        max_length=1000,
        error_messages={"required": "Choose a file to submit."},
    )
    main = forms.CharField(label="Main file", required=False, max_length=1000, widget=forms.Select)
    note = forms.CharField(
        required=False,
        max_length=MAX_NOTE,
        help_text="What changed? Only your team and the staff can see this note.",
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )
    based_on = IntegerField(required=False, min_value=0, widget=forms.HiddenInput)
    replace = IntegerField(required=False, min_value=0)
    consent = forms.BooleanField(
        label=CONSENT,
        error_messages={"required": "Tick this box to allow the site to run your code."},
    )

    choices: list[str] = []
    conflict: NewerSubmission | None = None

    def __init__(self, *args: Any, was_too_large: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if was_too_large:
            self.fields["file"].error_messages["required"] = self.too_large_message

    @property
    def max_bytes(self) -> int:
        return int(settings.UPLOAD_MAX_BYTES)

    @property
    def too_large_message(self) -> str:
        """The error message for an oversized file, used by both the server and the
        upload script.
        """
        limit = format_size(self.max_bytes)
        return f"The file is larger than {limit}. Remove any files that your agent does not need."

    @property
    def skippable_suffixes(self) -> str:
        """Space-separated suffixes of files that the upload script omits unless code uses them."""
        return " ".join(sorted({*ATTACHMENT_SUFFIXES, ".exe", ".dll"}))

    @property
    def junk_folders(self) -> str:
        """Space-separated names of the folders that the upload script omits."""
        return " ".join(sorted(JUNK_FOLDERS))

    def clean_file(self) -> Any:
        if len(self.files.getlist("file")) > 1:
            raise ValidationError("You can upload only one file. Put your files in a .zip file.")
        return self.cleaned_data["file"]

    def clean_note(self) -> str:
        return " ".join(self.cleaned_data["note"].split())

    @property
    def known_version(self) -> int | None:
        """The number of the team's newest submission that the uploader knows about, or None."""
        versions = (self.cleaned_data[name] for name in ("based_on", "replace"))
        return max((version for version in versions if version is not None), default=None)

    @contextmanager
    def upload_arguments(self) -> Iterator[dict[str, Any]]:
        """Read a valid form's file, and yield the form's arguments for the upload service.

        Only one thread at a time is inside this context with a large file.
        """
        file = self.cleaned_data["file"]
        with _LARGE_FILE_LOCK if file.size > MAX_IN_MEMORY_BYTES else nullcontext():
            yield {
                "filename": file.name,
                "data": file.read(),
                "main": self.cleaned_data["main"],
                "note": self.cleaned_data["note"],
                "based_on": self.known_version,
            }

    def reject(self, message: str, choices: Sequence[str] = ()) -> None:
        """Add an error to the file field. `choices` are possible main files to pick from."""
        self.add_error("file", ValidationError(message))
        if choices:
            self.choices = list(choices)
            options = [("", "Choose a file"), *((name, name) for name in choices)]
            self.fields["main"].widget.choices = options

    def first_error(self) -> str:
        return str(self.conflict or next(iter(self.errors.values()))[0])


def blank_upload_form(user: User, team: Team) -> UploadForm:
    """Return an unbound form that records the team's newest version. One query.

    The consent box is ticked if the user has submitted before.
    """
    own, teams = Q(uploaded_by=user), Q(team=team)
    found = Agent.objects.filter(own | teams).aggregate(
        uploads=Count("pk", filter=own), newest=Max("version", filter=teams, default=0)
    )
    return UploadForm(initial={"consent": bool(found["uploads"]), "based_on": found["newest"]})
