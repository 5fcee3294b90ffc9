"""Views for creating, copying, editing and deleting grading schemes."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.grades import schemes
from tournament.classroom.grades.models import Grading
from tournament.core.number_parsing import format_number
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result

from .scheme_forms import GradingForm

LATEST = 5


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    started = course.tournaments.filter(state__in=STARTED_STATES).order_by("-started_at")
    context = {"gradings": course.gradings.select_related("tournament"), "latest": started[:LATEST]}
    return render(request, "grades/list.html", context)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def new(request: SignedInRequest) -> HttpResponse:
    return _edit(request, Grading(course=course_of(request)))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_object_or_404(Tournament, slug=slug, state__in=STARTED_STATES)
    grading = Grading(course=tournament.course, tournament=tournament, name=tournament.name)
    return _edit(request, grading)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: HttpRequest, pk: int) -> HttpResponse:
    return _edit(request, get_object_or_404(Grading, pk=pk))


@require_POST
@requires(Resource.MANAGE)
def remove(request: SignedInRequest, pk: int) -> HttpResponse:
    with flash_result(request, "The grading scheme and its grades have been deleted."):
        schemes.remove(grading=get_object_or_404(Grading, pk=pk), actor=request.user)
    return redirect("grades:list")


def _edit(request: HttpRequest, grading: Grading) -> HttpResponse:
    form = GradingForm(request.POST or None, grading=grading)
    if form.is_valid():
        with flash_result(request):
            schemes.save(grading=grading, **form.cleaned_data)
            total = format_number(grading.most)
            messages.success(request, f"Scheme saved. The highest possible grade is {total}.")
            return redirect(grading)
    context = {"form": form, "grading": grading}
    return render(request, "grades/form.html", context, status=422 if form.errors else 200)
