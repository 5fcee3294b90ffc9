"""Staff views for adding, ordering and retiring a course's baseline opponents."""

from __future__ import annotations

from django.contrib import messages
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.grades.grading_texts import missing_baselines, plans
from tournament.classroom.teams import baselines
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource, require
from tournament.web.agents.forms import BaselineForm
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.courses.settings_page import render_settings


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    """Add a baseline on POST. A GET redirects to the list of baselines on the *Settings* page."""
    if request.method != "POST":
        return _to_list()
    course, form = course_of(request), BaselineForm(request.POST, request.FILES)
    require(request.user, Resource.MANAGE, course)
    if form.is_valid():
        try:
            agent = baselines.add(course=course, **form.cleaned_data)
        except Refusal as refusal:
            form.add_error(None, str(refusal))
        else:  # an uploaded file may fail its check, so its report is shown
            return redirect(agent) if request.FILES else _to_list()
    return render_settings(request, baseline_form=form)


@require_POST
@requires(Resource.MANAGE)
def add_ladder(request: HttpRequest) -> HttpResponse:
    with flash_result(request):
        names = baselines.add_ladder(course=course_of(request))
        messages.success(request, f"Baselines added: {listed(names)}.")
    return redirect("agents:instructor")


def _to_list() -> HttpResponse:
    return redirect(reverse("course:settings", fragment="baselines"))


@require_POST
@requires(Resource.MANAGE)
def move(request: HttpRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, is_baseline=True, slug=slug)
    with flash_result(request):
        baselines.move(team=team, is_stronger=bool(request.POST.get("stronger")))
    return _to_list()


@require_POST
@requires(Resource.MANAGE)
def retire(request: HttpRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, Q(is_baseline=True) | Q(plays_without_members=True), slug=slug)
    baselines.retire(team=team, retired=bool(request.POST.get("retired")))
    if team.is_baseline and (gradings := plans.needing(team)):
        messages.warning(request, missing_baselines.advice(team, gradings))
        unused = team.course.teams.filter(is_baseline=True, retired=False)
        if (
            len(gradings) == 1
            and unused.exclude(pk__in=gradings[0].scheme.named_baselines).exists()
        ):
            return redirect("grades:edit", gradings[0].pk)  # Its replacement has no marks yet.
    return _to_list() if team.is_baseline else redirect(team)
