"""Endpoints for submissions and their checks."""

from __future__ import annotations

from typing import Any

from django import forms
from django.http import Http404, HttpRequest, HttpResponse
from ninja import Field, Header, Query, Router, Status

from pacman_engine.teams.upload.archive import ArchiveError
from tournament.core.database.transactions import retried
from tournament.core.http.arrival_time import arrival_time
from tournament.domain.accounts.models import TokenScope
from tournament.domain.agents import selectors
from tournament.domain.agents.models import MAX_NOTE, Agent, Team
from tournament.domain.permissions import Resource, require
from tournament.domain.tournaments.late_window import open_offers
from tournament.pipeline.submissions import late_choices, uploads
from tournament.pipeline.submissions.checks import retry_check
from tournament.pipeline.submissions.repeated_uploads import KeyReused
from tournament.web.agents.forms import UploadForm
from tournament.web.agents.views.uploads import NO_TEAM, get_submission_for, source
from tournament.web.api.access import BearerToken
from tournament.web.api.error_handlers import cleaned_data
from tournament.web.api.multipart import MULTIPART, multipart_body
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.problems import Problem
from tournament.web.common.access import SignedInRequest, may
from tournament.web.common.current_course import course_of, current_access

from .check_reports import CheckReport, describe_check
from .submission_schemas import Submission, SubmissionSummary, describe, summarise_all

router = Router(tags=["Submissions"])

CHECK_RETRY_SECONDS = 5
_BOOLEANS = [("true", "true"), ("false", "false")]
_UPLOAD_FIELDS = {
    "file": {
        "type": "string",
        "format": "binary",
        "description": "A .py file, or a .zip or .tar.gz file with all your files.",
    },
    "main": {"type": "string", "description": "The main file, if several files define a team."},
    "note": {
        "type": "string",
        "maxLength": MAX_NOTE,
        "description": "A description of the changes, for your team and the staff.",
    },
    "based_on": {
        "type": "integer",
        "minimum": 0,
        "description": "The team's newest version that you know of, or 0 for none. If you send it,"
        " the upload does not replace a later submission from a teammate.",
    },
    "keep": {
        "type": "boolean",
        "description": "If true, the upload replaces nothing in tournaments whose common deadline"
        " has passed, even if your team has extra time.",
    },
}
_UPLOAD = {
    "type": "object",
    "properties": _UPLOAD_FIELDS,
    "required": ["file"],
    "additionalProperties": False,
}
_ZIP = {"application/zip": {"schema": {"type": "string", "format": "binary"}}}


class SubmissionQuery(PageQuery):
    team: str | None = Field(None, pattern=r"^[-\w]{1,60}$", description="A team's slug.")


@router.post(
    "/courses/{slug:course}/submissions",
    auth=BearerToken(Resource.ACCOUNT, TokenScope.SUBMIT),
    response={200: Submission, 201: Submission},
    openapi_extra={"requestBody": {"required": True, "content": {MULTIPART: {"schema": _UPLOAD}}}},
)
def create_submission(
    request: SignedInRequest,
    course: str,
    key: str = Header(  # type: ignore[type-arg]
        "",
        alias="Idempotency-Key",
        max_length=255,
        description="A value that is unique to this upload, such as a UUID. Reuse it for retries.",
    ),
) -> Status[Submission]:
    """Submit code for your team and queue its check.

    A repeated upload returns the original submission with status 200, and does not count towards
    the quota. An upload is a repeat if your team has used its `Idempotency-Key` before. It is also
    a repeat if it has the same files and main file as your team's newest submission, unless your
    team has made another submission active or a new check could have a better result.

    A late upload is stored, but does not play in the tournaments in `missed_deadlines`. In a late
    window, it replaces your team's entry only if you choose that. In your team's extra time, it
    does so unless you send `keep`. See `late_penalties`.

    | Status | Code | Meaning |
    | --- | --- | --- |
    | 400 | `incomplete-upload` | The request was cut off. Send it again. |
    | 409 | `no-team` | You are not in a team. |
    | 409 | `check-running` | The previous check has not finished. See `Retry-After`. |
    | 409 | `newer-submission` | A teammate has submitted since `based_on`. See `newer_version`. |
    | 413 | `too-large` | The file exceeds `max_upload_bytes`. |
    | 422 | `invalid-archive` | The file is not a valid team. See `detail` and `choices`. |
    | 422 | `idempotency-key-reused` | The key belongs to an upload with other content. |
    | 429 | `quota-reached` | The team's hourly quota is used up. See `Retry-After`. |
    """
    with multipart_body(request, _UPLOAD_FIELDS) as (fields, files):
        team = selectors.team_of(request.user, course_of(request))
        if team is None:
            raise Problem(409, "no-team", NO_TEAM)
        form = UploadForm(fields, files)
        del form.fields["consent"]  # given when the token was created
        if getattr(request, "upload_too_large", False):
            raise Problem(413, "too-large", form.too_large_message)
        form.fields["keep"] = forms.TypedChoiceField(
            choices=_BOOLEANS, coerce=lambda text: text == "true", required=False
        )
        keep = cleaned_data(form).pop("keep")
        slugs = [one.tournament.slug for one in open_offers(team, arrival_time())] if keep else []
        agent, is_new = _store_upload(request, team, form, key, slugs)
    if slugs and not is_new:
        late_choices.keep_out(agent=agent, user=request.user)
    return Status(201 if is_new else 200, describe(agent))


def _store_upload(
    request: SignedInRequest, team: Team, form: UploadForm, key: str, keep: list[str]
) -> tuple[Agent, bool]:
    try:
        with form.upload_arguments() as arguments:
            # The view cannot be repeated, because it has consumed the request's body.
            given = {"team": team, "user": request.user, "key": key, "keep": keep, **arguments}
            return retried(lambda: uploads.upload_once(**given))
    except ArchiveError as error:
        raise Problem(422, "invalid-archive", error.sentence, choices=error.choices) from None
    except KeyReused as error:
        raise Problem(422, "idempotency-key-reused", str(error)) from None
    except uploads.NewerSubmission as error:
        version = error.agent.version
        raise Problem(409, "newer-submission", str(error), newer_version=version) from None
    except uploads.CheckRunning as error:
        wait = {"Retry-After": str(CHECK_RETRY_SECONDS)}
        raise Problem(409, "check-running", str(error), wait) from None
    except uploads.QuotaReached as error:
        wait = {"Retry-After": str(error.seconds)}
        raise Problem(429, "quota-reached", str(error), wait) from None


@router.get(
    "/courses/{slug:course}/submissions",
    auth=BearerToken(Resource.ACCOUNT),
    response=Page[SubmissionSummary],
)
def list_submissions(
    request: HttpRequest, course: str, query: Query[SubmissionQuery]
) -> dict[str, Any]:
    """List your team's submissions, newest first. Staff get those of all teams."""
    agents = Agent.objects.filter(team__course=course_of(request))
    if query.team:
        team = course_of(request).teams.filter(slug=query.team).first()
        if team is None:
            raise Http404("There is no such team in this course.")
        require(request.user, Resource.LOGS, team)
        agents = agents.filter(team=team)
    elif not may(request, Resource.STAFF):
        agents = agents.filter(team=current_access(request).team or 0)
    return paginate(request, query, selectors.with_details(agents).order_by("-pk"), summarise_all)


@router.get("/submissions/{int:id}", auth=BearerToken(Resource.ACCOUNT), response=Submission)
def get_submission(request: HttpRequest, id: int) -> Submission:
    """Return a submission. Only its team and the staff can see it."""
    return describe(get_submission_for(request, id, Resource.LOGS))


@router.get("/submissions/{int:id}/check", auth=BearerToken(Resource.ACCOUNT), response=CheckReport)
def get_check_report(request: HttpRequest, id: int) -> CheckReport:
    """Return a submission's check report. To follow a check, poll until `is_finished` is true."""
    return describe_check(_checked_submission(request, id))


@router.post(
    "/submissions/{int:id}/check",
    auth=BearerToken(Resource.ACCOUNT, TokenScope.SUBMIT),
    response={202: CheckReport},
)
def check_again(request: HttpRequest, id: int) -> Status[CheckReport]:
    """Queue a submission's check again. The submission's status must be `check_failed`."""
    retry_check(agent=_checked_submission(request, id))
    return Status(202, describe_check(_checked_submission(request, id)))


_LATE = "/submissions/{int:id}/late-windows/{slug:tournament}"
_SUBMITS = BearerToken(Resource.ACCOUNT, TokenScope.SUBMIT)


@router.put(_LATE, auth=_SUBMITS, response=Submission)
def use_late_window(request: SignedInRequest, id: int, tournament: str) -> Submission:
    """Choose this submission for a late window or extra time, at the price in `late_penalties`.

    It replaces your team's entry and its results when that time ends, if it passes its check.
    Later uploads do not change the choice. In extra time, choosing the active submission restores
    the default, so that they enter again.
    """
    agent = get_submission_for(request, id, Resource.UPLOAD)
    late_choices.choose(agent=agent, slug=tournament, user=request.user)
    return describe(agent)


@router.delete(_LATE, auth=_SUBMITS, response=Submission)
def keep_entry(request: SignedInRequest, id: int, tournament: str) -> Submission:
    """Keep your team's entry in a tournament whose late window or extra time is open."""
    agent = get_submission_for(request, id, Resource.UPLOAD)
    late_choices.withdraw(team=agent.team, slug=tournament, user=request.user)
    return describe(agent)


def _checked_submission(request: HttpRequest, pk: int) -> Agent:
    agent = get_submission_for(request, pk, Resource.LOGS)
    if not hasattr(agent, "check_row"):
        raise Http404("This submission has no check.")
    return agent


@router.get(
    "/submissions/{int:id}/source",
    auth=BearerToken(Resource.ACCOUNT),
    openapi_extra={"responses": {200: {"description": "OK", "content": _ZIP}}},
)
def download_submission(request: HttpRequest, id: int) -> HttpResponse:
    """Return a submission's files as a zip file. Only its team and the staff can download it."""
    return source(request, id)
