"""Views that list, grant and revoke a course's extensions and accommodations."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.series import run_extensions
from tournament.domain.agents.models import Membership
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Extension, PlannedExtension
from tournament.pipeline.planning import accommodations, extensions
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.extensions.forms import AccommodationForm, CourseExtensionForm
from tournament.web.extensions.granting import grant
from tournament.web.extensions.rows import course_rows

PAGE_SIZE = 20


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def index(request: SignedInRequest) -> HttpResponse:
    course, key = course_of(request), request.GET.get("team", "")
    team = course.teams.filter(pk=key).first() if key.isdecimal() and len(key) < 10 else None
    is_accommodation = "accommodation-holder" in request.POST
    standing = AccommodationForm(request.POST if is_accommodation else None, course=course)
    form = CourseExtensionForm(
        None if is_accommodation else request.POST or None, course=course, initial={"team": team}
    )
    if standing.is_valid():
        with flash_result(request, "Accommodation added."):
            accommodations.grant(actor=request.user, **standing.cleaned_data)
        return redirect("extensions:list")
    if response := grant(request, form):
        return response
    held = list(course.accommodations.select_related("person__user", "team"))
    users = [one.person.user_id for one in held if one.person]
    members = Membership.objects.filter(course=course, user__in=users).select_related("team")
    teams = {one.user_id: one.team for one in members}
    context = {
        "form": form,
        "accommodation_form": standing,
        "team": team,
        "page": Paginator(course_rows(course, team), PAGE_SIZE).get_page(request.GET.get("page")),
        "accommodations": [
            (one, teams.get(one.person.user_id) if one.person else None) for one in held
        ],
    }
    status = 422 if form.errors or standing.errors else 200
    return render(request, "extensions/list.html", context, status=status)


@require_POST
@requires(Resource.MANAGE)
def revoke(request: SignedInRequest, number: int) -> HttpResponse:
    extension = get_object_or_404(Extension, pk=number, tournament__course=course_of(request))
    with flash_result(request, "Extension revoked."):
        extensions.revoke(extension=extension, actor=request.user)
    return redirect("extensions:list")


@require_POST
@requires(Resource.MANAGE)
def set_penalty(request: SignedInRequest, number: int) -> HttpResponse:
    extension = get_object_or_404(Extension, pk=number, tournament__course=course_of(request))
    applies = bool(request.POST.get("applies"))
    with flash_result(request, "Late penalty applied." if applies else "Late penalty waived."):
        extensions.set_penalty(extension=extension, applies=applies, actor=request.user)
    return redirect("extensions:list")


@require_POST
@requires(Resource.MANAGE)
def revoke_planned(request: SignedInRequest, number: int) -> HttpResponse:
    planned = get_object_or_404(PlannedExtension, pk=number, series__course=course_of(request))
    with flash_result(request, "Extension revoked."):
        run_extensions.revoke(planned)
    return redirect("extensions:list")


@require_POST
@requires(Resource.MANAGE)
def revoke_accommodation(request: SignedInRequest, number: int) -> HttpResponse:
    accommodation = get_object_or_404(course_of(request).accommodations, pk=number)
    with flash_result(request, "Accommodation revoked."):
        accommodations.revoke(accommodation=accommodation, actor=request.user)
    return redirect("extensions:list")
