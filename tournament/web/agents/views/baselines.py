"""Staff views for listing, adding and retiring a course's baseline opponents."""

from __future__ import annotations

from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.teams import baselines
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Team
from tournament.domain.agents.selectors import team_rows
from tournament.domain.permissions import Resource, require
from tournament.results.agent_status import failing_ids
from tournament.web.agents.forms import BaselineForm
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    course, form = course_of(request), BaselineForm()
    if request.method == "POST":
        require(request.user, Resource.MANAGE, course)
        form = BaselineForm(request.POST, request.FILES)
    if form.is_valid():
        try:
            return redirect(baselines.add(course=course, **form.cleaned_data))
        except Refusal as refusal:
            form.add_error(None, str(refusal))
    lines = team_rows(course.teams.filter(is_baseline=True))
    context = {
        "lines": lines,
        "failing": failing_ids(one.latest for one in lines if one.latest),
        "form": form,
    }
    return render(
        request, "agents/instructor/baselines.html", context, status=422 if form.errors else 200
    )


@require_POST
@requires(Resource.MANAGE)
def retire(request: HttpRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, Q(is_baseline=True) | Q(plays_without_members=True), slug=slug)
    baselines.retire(team=team, retired=bool(request.POST.get("retired")))
    return redirect("agents:baselines") if team.is_baseline else redirect(team)
