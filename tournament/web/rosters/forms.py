"""Forms for the two steps of a roster import: upload and review.

Between the steps, the roster is stored in a signed, hidden form field rather than on the server.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import astuple
from typing import Any

from django import forms
from django.conf import settings
from django.core import signing
from django.core.exceptions import ValidationError
from django.http import QueryDict

from tournament.classroom.lti import roster
from tournament.classroom.lti.models import Connection
from tournament.classroom.rosters.import_plan import Plan, plan_import
from tournament.classroom.rosters.row_parser import read_lines
from tournament.classroom.tables.column_detection import duplicate_meaning, guess_meanings
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.identifiers import extract_email
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.platform_files import reject_wrong_export
from tournament.classroom.tables.table_reader import (
    MAX_BYTES,
    TOO_LARGE,
    Table,
    Unreadable,
    read_file,
    read_text,
)
from tournament.domain.courses.models import Course
from tournament.web.common.encoding_question import chosen_encoding

_SALT = "tournament.rosters"


class RosterUploadForm(forms.Form):
    """A roster as a file or pasted text. `cleaned_data["table"]` is the parsed table.

    Validation raises NotUnicode if the file needs an encoding.
    """

    file = forms.FileField(
        label="Drop a file here or choose one", required=False, allow_empty_file=True
    )
    text = forms.CharField(
        label="Or paste the list",
        help_text="You can paste spreadsheet cells, or the list of recipients from an email.",
        required=False,
        strip=False,
        widget=forms.Textarea(attrs={"rows": 6, "wrap": "off", "spellcheck": "false"}),
    )

    def __init__(self, *args: Any, upload_too_large: bool = False) -> None:
        super().__init__(*args)
        self._upload_too_large = upload_too_large
        self.fields["text"].widget.attrs |= {"data-max-bytes": MAX_BYTES, "data-error": TOO_LARGE}

    def clean(self) -> dict[str, Any]:
        if self._upload_too_large:
            megabytes = min(MAX_BYTES, settings.UPLOAD_MAX_BYTES) / 10**6
            raise ValidationError(f"The file is too large. The limit is {megabytes:g} MB.")
        file, text = (self.cleaned_data.get(name) or "" for name in self.fields)
        if not file and not text:
            raise ValidationError(
                f"Choose a file or paste a list of at most {MAX_BYTES // 10**6} MB."
            )
        try:
            data = self.cleaned_data["file"].read(MAX_BYTES + 1) if file else b""
            table = read_file(data, chosen_encoding(self.data)) if file else read_text(text)
            reject_wrong_export(table)
        except Unreadable as error:
            raise ValidationError(str(error)) from error
        return {"table": table}


class ReviewForm(forms.Form):
    """The review step of a roster import: the meaning of each column, and the import options.

    The constructor raises BadSignature if the hidden `table` field is missing or was not signed by
    this site.
    """

    table = forms.CharField(widget=forms.HiddenInput)
    # For a learning platform's member list: its `roster.Origin`.
    members = forms.CharField(widget=forms.HiddenInput, required=False)
    rule = forms.CharField(
        label="Pattern for missing email addresses",
        help_text="For example, LOGIN@example.edu or s-NUMBER@example.edu. LOGIN and NUMBER are"
        " replaced by each person's login and student number.",
        required=False,
        max_length=100,
    )
    invite = forms.BooleanField(label="Send invitation emails now", required=False)
    remove = forms.BooleanField(
        label="Remove these students from the course and their teams",
        help_text="Their results in past tournaments are kept.",
        required=False,
    )

    def __init__(self, data: QueryDict) -> None:
        super().__init__(data)
        self.sheet = Table(*signing.loads(data.get("table", ""), salt=_SALT))
        self.origin: roster.Origin | None = None
        if members := data.get("members"):
            self.origin = roster.Origin(*signing.loads(members, salt=_members_salt(data)))
        self.lti_ids = self.origin.user_ids if self.origin else []
        self.assistants = data.getlist("assistants")
        self.names = [f"column-{at}" for at in range(len(self.sheet.header))]
        for at, name in enumerate(self.names):
            label = self.sheet.header[at] or f"Column {at + 1}"
            self.fields[name] = forms.ChoiceField(
                label=label, choices=Meaning.choices, required=False
            )

    @classmethod
    def of(cls, table: Table) -> ReviewForm:
        """Return the form for a newly read table, prefilled with the guessed column meanings."""
        data = _initial_data(table, guess_meanings(table))
        data["invite"] = "on"
        return cls(data)

    @classmethod
    def of_members(cls, sections: Sequence[Connection]) -> ReviewForm:
        """Return the form for a learning platform's members, who need no invitation."""
        table, origin = roster.fetch(sections)
        data = _initial_data(table, roster.COLUMNS)
        data["members"] = signing.dumps(origin, salt=_members_salt(data), compress=True)
        return cls(data)

    def clean_rule(self) -> str:
        local, at, domain = self.cleaned_data["rule"].partition("@")
        local = re.sub(r"(?i)[{<]?(login|number)[}>]?", lambda word: word[1].upper(), local)
        rule = f"{local}{at}{domain.lower()}"
        if (
            rule
            and rule != "LOGIN"
            and not (extract_email(rule) and re.search("LOGIN|NUMBER", rule))
        ):
            raise ValidationError("Enter an email address that contains LOGIN or NUMBER.")
        return rule

    def clean(self) -> None:
        if twice := duplicate_meaning(self.sheet.header, self.meanings):
            raise ValidationError(
                f"Two columns are set to “{twice.label}”. Change one of them.", code="conflict"
            )

    @property
    def meanings(self) -> list[Meaning]:
        return [Meaning(self.cleaned_data.get(name, "")) for name in self.names]

    def columns(self) -> list[tuple[forms.BoundField, list[str]]]:
        """Return each column's form field together with up to three sample cells."""
        rows = [cells for _, cells in self.sheet.rows[:20]]
        return [
            (self[name], [row[at] for row in rows if row[at]][:3])
            for at, name in enumerate(self.names)
        ]

    def plan(self, course: Course) -> Plan:
        """Return the import plan for the course, based on the fields that passed validation."""
        questions = Questions(self.data)
        rule = self.cleaned_data.get("rule", "")
        lines = read_lines(self.sheet, self.meanings, rule, questions, self.lti_ids)
        sync = roster.sync_of(course, self.origin) if self.origin else None
        return plan_import(course, lines, self.meanings, questions, self.assistants, sync)


def _initial_data(table: Table, meanings: Iterable[Meaning]) -> QueryDict:
    data = QueryDict(mutable=True)
    data["table"] = signing.dumps(astuple(table), salt=_SALT, compress=True)
    data.update({f"column-{at}": meaning for at, meaning in enumerate(meanings)})
    return data


def _members_salt(data: QueryDict) -> str:
    """Return a salt that makes the signed user IDs valid only with this roster table."""
    return f"{_SALT}.origin.{data['table']}"
