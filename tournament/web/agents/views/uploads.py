"""Views for uploading a submission and for its check report, source code and GIF."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils.http import content_disposition_header
from django.views.decorators.http import require_POST, require_safe

from pacman_engine.teams.upload.archive import ArchiveError
from tournament.classroom.grades.results.late_penalties import penalties_of
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.agents import publishing, selectors
from tournament.domain.agents.file_names import file_name
from tournament.domain.agents.models import Agent, Team
from tournament.domain.permissions import Resource, require
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.controls import reject_during_extension
from tournament.pipeline.submissions import late_choices
from tournament.pipeline.submissions.checks import retry_check
from tournament.pipeline.submissions.uploads import NewerSubmission, upload
from tournament.results.agent_status import failing_ids
from tournament.web.agents.check_progress import queue_position, steps_of
from tournament.web.agents.failures import failures_of
from tournament.web.agents.forms import UploadForm
from tournament.web.agents.report_card import ReportCard
from tournament.web.agents.submission_details import SubmissionDetails
from tournament.web.agents.trial_progress import trial_progress
from tournament.web.common.access import SignedInRequest, may, requires, sign_in_reason
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.time_plot import TimeUse, time_plot
from tournament.web.play.submissions import describe_submission

from .team import late_boxes, team_page
from .trial_matches import TEAM_ONLY_REASON

NO_TEAM = "Create or join a team before you submit."


@requires(Resource.ACCOUNT)
@require_POST
def submit(request: SignedInRequest) -> HttpResponse:
    """Store an uploaded file as a new submission of the user's team.

    Respond with JSON to the drop zone's script, and with a page or redirect to an ordinary form
    post.
    """
    wants_json = "application/json" in request.headers.get("Accept", "")
    team = selectors.team_of(request.user, course_of(request))
    if team is None and wants_json:
        return JsonResponse({"error": NO_TEAM, "reload": True}, status=422)
    if team is None:
        messages.error(request, NO_TEAM)
        return redirect("agents:my_team")
    form = UploadForm(request.POST, request.FILES, was_too_large=_was_too_large(request))
    agent = _store_upload(request, team, form)
    if agent is None and wants_json:
        answer = {"error": form.first_error(), "reload": False, "choices": form.choices}
        newer = {"newer": describe_submission(form.conflict.agent)} if form.conflict else {}
        return JsonResponse({**answer, **newer}, status=422)
    if agent is None:
        return team_page(request, team, form, status=422)
    if wants_json:
        stored = {"location": agent.get_absolute_url(), "submission": describe_submission(agent)}
        return JsonResponse(stored, status=201)
    return redirect(agent)


def _store_upload(request: SignedInRequest, team: Team, form: UploadForm) -> Agent | None:
    if not form.is_valid():
        return None
    try:
        with form.upload_arguments() as arguments:
            return upload(team=team, user=request.user, **late_boxes(request), **arguments)
    except NewerSubmission as conflict:
        form.conflict = conflict
    except Refusal as error:
        form.reject(str(error))
    except ArchiveError as error:
        form.reject(error.sentence, error.choices)
    return None


@require_POST
def choose_late(request: SignedInRequest, pk: int) -> HttpResponse:
    """Enter submission `pk` late in the tournament whose slug is posted as `use`.

    If the slug is posted as `keep` instead, the team keeps its current entry there.
    """
    agent, user = get_submission_for(request, pk, Resource.UPLOAD), request.user
    with flash_result(request):
        if slug := request.POST.get("keep"):
            late_choices.withdraw(team=agent.team, slug=slug, user=user)
            messages.success(request, "Your team keeps its entry.")
        else:
            late_choices.choose(agent=agent, slug=request.POST.get("use", ""), user=user)
            messages.success(request, f"You chose v{agent.version}.")
    return redirect("agents:my_team")


def _was_too_large(request: HttpRequest) -> bool:
    request.FILES  # noqa: B018 - (parsing the body sets `upload_too_large`)
    return getattr(request, "upload_too_large", False)


def get_submission_for(request: HttpRequest, pk: int, resource: Resource) -> Agent:
    """Return a submission, if the user may access `resource` of its team."""
    agents = Agent.objects.select_related("team", "check_row", "trial", "uploaded_by", "added_by")
    agent = get_object_or_404(agents, pk=pk)
    require(request.user, resource, agent.team)
    return agent


@require_safe
@sign_in_reason(TEAM_ONLY_REASON)
def report(request: SignedInRequest, pk: int) -> HttpResponse:
    return _report(request, pk, "agents/agent.html")


@require_safe
def report_fragment(request: SignedInRequest, pk: int) -> HttpResponse:
    """Render the part of the check report that the page polls for updates."""
    return _report(request, pk, "agents/report.html")


def _report(request: SignedInRequest, pk: int, template: str) -> HttpResponse:
    agent = get_submission_for(request, pk, Resource.LOGS)
    check = agent.check_row
    trial, playing = trial_progress(agent), selectors.playing_agent(agent.team)
    card = ReportCard(agent, playing, trial, failures_of(agent), failing_ids([agent]))
    context = {
        "agent": agent,
        "previous": agent.team.agents.filter(version__lt=agent.version).first(),
        "report": card,
        "details": SubmissionDetails(agent, may(request, Resource.STAFF)),
        "steps": steps_of(check),
        "penalties": penalties_of(agent),
        "queued": queue_position(check),
        "plot": time_plot(TimeUse.of_check(check.report.get("time"))),
        "own": current_access(request).team == agent.team_id,
        "gif_url": reverse("agents:film", args=[agent.pk]) if store.has(check.gif_sha256) else "",
    }
    return render(request, template, context)


@require_safe
@sign_in_reason(TEAM_ONLY_REASON)
def source(request: HttpRequest, pk: int) -> HttpResponse:
    agent = get_submission_for(request, pk, Resource.SOURCE)
    name = f"{file_name(agent.team)}-v{agent.version}.zip"
    return _file_response(agent.sha256, "application/zip", name)


@require_safe
def gif(request: HttpRequest, pk: int) -> HttpResponse:
    """Send the GIF of the submission's match against the baseline during its check."""
    return _file_response(
        get_submission_for(request, pk, Resource.LOGS).check_row.gif_sha256, "image/gif"
    )


def _file_response(sha256: str, content_type: str, attachment: str = "") -> HttpResponse:
    response = HttpResponse(store.get(sha256), content_type=content_type)
    if attachment:
        response["Content-Disposition"] = content_disposition_header(True, attachment)
    return response


@require_POST
def retry(request: HttpRequest, pk: int) -> HttpResponse:
    """Requeue a submission's check that failed because of a server error."""
    agent = get_submission_for(request, pk, Resource.LOGS)
    with flash_result(request):
        retry_check(agent=agent)
    return redirect(agent)


@require_POST
@requires(Resource.MANAGE)
def publish(request: HttpRequest, pk: int) -> HttpResponse:
    """Make a submission's source code public, or private again."""
    agent = get_object_or_404(Agent, pk=pk)
    published = bool(request.POST.get("published"))
    with flash_result(request):
        if published and not agent.team.is_baseline:
            reject_during_extension(Tournament.objects.filter(entries__agent=agent))
        publishing.publish(agents=[pk], published=published)
    return redirect(agent)
