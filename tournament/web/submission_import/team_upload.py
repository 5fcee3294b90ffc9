"""The page on which an instructor uploads a submission on behalf of one team."""

from __future__ import annotations

from django.conf import settings
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods

from pacman_engine.teams.upload.archive import ArchiveError, Limits, read_upload
from tournament.classroom.grades.results.late_penalties import Statements
from tournament.classroom.submission_import.services import upload_for_team
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.web.agents.views.team import late_boxes, upload_offers
from tournament.web.common.access import SignedInRequest, requires

from .forms import TeamUploadForm


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def upload(request: SignedInRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, slug=slug)
    data = (request.POST, request.FILES) if request.method == "POST" else ()
    was_too_large = getattr(request, "upload_too_large", False)
    form = TeamUploadForm(*data, course=team.course, was_too_large=was_too_large)
    if form.is_valid():
        file, limits = form.cleaned_data["file"], Limits(upload_bytes=settings.UPLOAD_MAX_BYTES)
        try:
            agent = upload_for_team(
                team=team,
                by=request.user,
                filename=file.name,
                archive=read_upload(file.read(), file.name, limits, form.cleaned_data["main"]),
                deadline=form.cleaned_data.get("deadline", ""),
                **late_boxes(request),
            )
            return redirect(agent)
        except Refusal as refusal:
            form.reject(str(refusal))
        except ArchiveError as error:
            form.reject(error.sentence, error.choices)
    offers = upload_offers(request, Statements.of(team))
    context = {"team": team, "form": form, "late_offers": offers}
    status = 422 if form.errors else 200
    return render(request, "submission_import/team_upload.html", context, status=status)
