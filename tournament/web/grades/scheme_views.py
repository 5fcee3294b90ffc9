"""Views for creating, copying, editing and deleting grading schemes."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.grades import schemes
from tournament.classroom.grades.description import describe
from tournament.classroom.grades.models import Grading
from tournament.core.errors import EditConflict, Refusal
from tournament.core.number_parsing import format_number
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result

from .scheme_forms import GradingForm


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def new(request: SignedInRequest) -> HttpResponse:
    """Create a scheme. With `?copy=PK`, the form starts with the rules of that scheme."""
    course, originals = course_of(request), schemes.copyable(request.user)
    if not (key := request.GET.get("copy")):
        return _edit(request, Grading(course=course), originals=originals)
    original = next((one for one in originals if str(one.pk) == key), None)
    if original is None:
        raise Http404
    grading, missing = schemes.copy_of(original, course)
    return _edit(request, grading, original=original, missing=missing)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def create(request: HttpRequest, slug: str) -> HttpResponse:
    tournament = get_object_or_404(
        Tournament.objects.exclude(state=TournamentState.CANCELLED), slug=slug
    )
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
    return redirect("grades:gradebook")


def _edit(request: HttpRequest, grading: Grading, **context: object) -> HttpResponse:
    form = GradingForm(request.POST or None, grading=grading)
    status = 422 if form.errors else 200
    if form.is_valid():
        try:
            schemes.save(grading=grading, seen=form.cleaned_data["seen"], **form.settings)
        except EditConflict as conflict:
            # The form keeps the user's input, and the next save replaces the version shown.
            grading, data = get_object_or_404(Grading, pk=grading.pk), request.POST.copy()
            data["seen"] = schemes.version_of(grading)
            form, status = GradingForm(data, grading=grading), 409
            context |= {"conflict": str(conflict), "lines": describe(grading)}
        except Refusal as refusal:
            messages.error(request, str(refusal))
        else:
            total = format_number(grading.most)
            messages.success(request, f"Scheme saved. The highest possible grade is {total}.")
            return redirect(grading)
    context |= {"form": form, "grading": grading}
    return render(request, "grades/form.html", context, status=status)
