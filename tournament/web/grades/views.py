"""Views for grading schemes, for publishing and exporting grades, and for a student's
own grades.
"""

from __future__ import annotations

from statistics import median

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.grades import selectors, services
from tournament.classroom.grades.models import Grading
from tournament.core.number_parsing import format_number
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result

from .export_forms import UploadForm
from .forms import GradingForm

PER_PAGE, LATEST = 50, 5


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    course = course_of(request)
    context = {
        "gradings": Grading.objects.filter(tournament__course=course).select_related("tournament"),
        "latest": course.tournaments.filter(state__in=STARTED_STATES).order_by("-started_at")[
            :LATEST
        ],
    }
    return render(request, "grades/list.html", context)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_object_or_404(Tournament, slug=slug, state__in=STARTED_STATES)
    return _edit_scheme(request, Grading(tournament=tournament, name=tournament.name))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def edit(request: HttpRequest, pk: int) -> HttpResponse:
    return _edit_scheme(request, _get_grading(pk))


@require_safe
@requires(Resource.STAFF)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show a preview of the grades that a grading scheme produces."""
    grading = _get_grading(pk)
    preview = selectors.preview_of(grading)
    values = [one.value for one in preview.grades]
    context = {
        "grading": grading,
        "preview": preview,
        "obstacle": selectors.publication_blocker(grading),
        "open_ends": selectors.unresolved_issues(grading),
        "ungraded": selectors.ungraded(grading, preview.grades),
        "spread": values
        and {"lowest": min(values), "median": median(values), "highest": max(values)},
        "page": Paginator(preview.grades, PER_PAGE).get_page(request.GET.get("page")),
        "form": UploadForm(),
    }
    return render(request, "grades/detail.html", context)


@require_POST
@requires(Resource.MANAGE)
def publish(request: SignedInRequest, pk: int) -> HttpResponse:
    grading, seen = _get_grading(pk), request.POST.get("seen", "")
    with flash_result(request):
        changed = services.publish(grading=grading, seen=seen, actor=request.user)
        messages.success(request, f"Grades published ({changed} new or changed).")
    return redirect(grading)


@require_POST
@requires(Resource.MANAGE)
def remove(request: SignedInRequest, pk: int) -> HttpResponse:
    with flash_result(request, "The grading scheme and its grades have been deleted."):
        services.remove(grading=_get_grading(pk), actor=request.user)
    return redirect("grades:list")


def _get_grading(pk: int) -> Grading:
    return get_object_or_404(Grading.objects.select_related("tournament"), pk=pk)


def _edit_scheme(request: HttpRequest, grading: Grading) -> HttpResponse:
    form = GradingForm(request.POST or None, grading=grading)
    if form.is_valid():
        with flash_result(request):
            services.save(grading=grading, **form.cleaned_data)
            total = format_number(grading.most)
            messages.success(request, f"Scheme saved. The highest possible grade is {total}.")
            return redirect(grading)
    context = {"form": form, "grading": grading}
    return render(request, "grades/form.html", context, status=422 if form.errors else 200)
