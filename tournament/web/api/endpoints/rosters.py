"""Endpoints for previewing and importing a roster."""

from __future__ import annotations

import base64
from typing import Annotated, Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.http import HttpRequest
from ninja import Field, Router, Schema
from pydantic import Strict

from pacman_engine.text_decoding import NotUnicode
from tournament.classroom.rosters import services
from tournament.classroom.rosters.import_plan import Plan, Step
from tournament.classroom.rosters.row_parser import LineAction
from tournament.classroom.tables.column_detection import column_warnings
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.import_questions import Question
from tournament.classroom.tables.table_reader import Table
from tournament.core.code_pages import code_page, request_for_encoding
from tournament.core.plurals import listed
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data, invalid
from tournament.web.api.form_input import StrictBody
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.rosters.forms import ReviewForm, RosterUploadForm

router = Router(tags=["People"])
_INSTRUCTORS = BearerToken(Resource.MANAGE)
_Key = Annotated[str, Field(max_length=200)]
_MeaningName = Annotated[Meaning, Strict(False)]


class RosterText(StrictBody):
    text: str = Field("", description="The roster as text, such as the contents of a CSV file.")
    file: str = Field("", description="A CSV file or a workbook in Base64, instead of `text`.")
    encoding: str = Field(
        "", description="The code page of a `file` that is not Unicode, such as `cp1252`."
    )
    columns: list[_MeaningName] | None = Field(
        None, description="The meaning of each column. Empty ignores one. Null detects them."
    )
    email_pattern: str = Field(
        "", description="Builds missing email addresses, as in `LOGIN@example.edu`."
    )
    answers: dict[_Key, _Key] = Field({}, description="A choice for each question, by its name.")
    assistants: list[_Key] = Field(
        [], description="The `line` of each person in `staff` to make a teaching assistant."
    )


class RosterImport(RosterText):
    digest: str = Field(description="The `digest` of the preview with the same answers.")
    invite: bool = Field(False, description="Send invitation emails now.")
    remove: bool = Field(False, description="Remove the `missing` students from the course.")


class RosterColumn(Schema):
    heading: str
    meaning: str = Field(description="Empty if the column is ignored.")


class RosterQuestion(Schema):
    name: str
    text: str
    choices: dict[str, str] = Field(description="The label of each possible answer.")
    answer: str | None = Field(description="Your answer or the default. Null blocks the import.")


class RosterLine(Schema):
    line: str
    full_name: str
    email: str
    login: str
    number: str
    team: str
    change: str = Field(description="What the import changes for this person, or empty.")


class RosterPlan(Schema):
    """The changes that an import makes."""

    digest: str
    columns: list[RosterColumn]
    questions: list[RosterQuestion]
    people: list[RosterLine]
    staff: list[RosterLine] = Field(description="Left out, unless `assistants` names them.")
    new_teams: list[str]
    missing: list[str] = Field(description="Students of earlier imports who are not listed.")
    warnings: list[str] = Field(description="Includes the lines that are left out.")


@router.post("/courses/{slug:course}/roster/preview", auth=_INSTRUCTORS, response=RosterPlan)
def preview_roster(request: HttpRequest, course: str, body: RosterText) -> dict[str, Any]:
    """Return what importing a roster would change, and the questions that it raises."""
    form = _review_form(body)
    return _describe(course_of(request), form, _checked_plan(course_of(request), form, body))


@router.post("/courses/{slug:course}/roster", auth=_INSTRUCTORS, response=RosterPlan)
def import_roster(request: SignedInRequest, course: str, body: RosterImport) -> dict[str, Any]:
    """Import a roster that you have previewed, and return the changes.

    While a question is open, the response is 422 and lists each one. If the changes differ from the
    preview, it is 409. In both cases nothing is imported.
    """
    own, form = course_of(request), _review_form(body)
    if unanswered := [one for one in _checked_plan(own, form, body).questions if not one.answer]:
        raise invalid(*map(_question_error, unanswered))
    plan = services.import_roster(
        course=own,
        plan=lambda: form.plan(own),
        seen=body.digest,
        by=request.user,
        invite=body.invite,
        remove=body.remove,
    )
    return _describe(own, form, plan)


def _table(body: RosterText) -> Table:
    try:
        data = {"text": body.text, "encoding": body.encoding and code_page(body.encoding)}
    except ValueError as error:
        raise invalid(("encoding", str(error))) from error
    try:
        content = base64.b64decode("".join(body.file.split()), validate=True)
    except ValueError as error:
        raise invalid(("file", "Encode the file in Base64.")) from error
    files = {"file": SimpleUploadedFile("roster", content)} if content else {}
    try:
        table: Table = cleaned_data(RosterUploadForm(data, files))["table"]
    except NotUnicode as error:
        raise invalid(("encoding", request_for_encoding(error, "`encoding`"))) from error
    return table


def _review_form(body: RosterText) -> ReviewForm:
    guessed = ReviewForm.of(_table(body))
    data: Any = guessed.data.copy()  # type: ignore[attr-defined]
    if body.columns is not None:
        if len(body.columns) != len(guessed.names):
            raise invalid(("columns", f"Give {len(guessed.names)} meanings, one for each column."))
        data.update(dict(zip(guessed.names, body.columns, strict=True)))
    data["rule"] = body.email_pattern
    data.setlist("assistants", body.assistants)
    for name, answer in body.answers.items():
        data.setdefault(name, answer)
    form = ReviewForm(data)
    cleaned_data(form, {"rule": "email_pattern", **dict.fromkeys(form.names, "columns")})
    return form


def _checked_plan(course: Course, form: ReviewForm, body: RosterText) -> Plan:
    """Return the plan. Reject invalid answers, which the plan would replace with defaults."""
    plan = form.plan(course)
    wrong = [one for one in plan.questions if body.answers.get(one.name, one.answer) != one.answer]
    if wrong:
        raise invalid(*map(_question_error, wrong))
    return plan


def _question_error(question: Question) -> tuple[str, str]:
    choices = "; ".join(f"'{key}' ({label})" for key, label in question.choices.items())
    return f"answers.{question.name}", f"{question.text} Answer with one of: {choices}."


def _describe(course: Course, form: ReviewForm, plan: Plan) -> dict[str, Any]:
    columns = zip(form.sheet.header, form.meanings, strict=True)
    return {
        "digest": plan.digest,
        "columns": [{"heading": heading, "meaning": meaning} for heading, meaning in columns],
        "questions": [vars(one) | {"answer": one.answer or None} for one in plan.questions],
        "people": list(map(_line, plan.steps)),
        "staff": list(map(_line, plan.staff)),
        "new_teams": plan.new_teams,
        "missing": list(map(str, plan.missing)),
        "warnings": [
            *form.sheet.notes,
            *column_warnings(form.sheet, form.meanings, course.max_team_size),
            *_line_warnings(plan),
            *(f"All members leave {team}. Its submissions stay." for team in plan.abandoned),
        ],
    }


def _line_warnings(plan: Plan) -> list[str]:
    skipped = (one for one in plan.lines if one.action == LineAction.SKIP and not one.was_asked)
    several = (step.line for step in plan.steps if step.line.has_several_names)
    return [
        *(f"Line {listed(list(map(str, lines)))}: {note}." for note, lines in plan.notes.items()),
        *(f"Line {one.line} is left out: {one.reason}." for one in skipped),
        *(f"Line {one.line} may name several people, but imports only one." for one in several),
    ]


def _line(step: Step) -> dict[str, str]:
    line = step.line
    details = {name: getattr(line, name) for name in ("email", "login", "number")}
    own = {"line": line.id, "full_name": line.name, "team": step.team}
    return {**own, **details, "change": step.description}
