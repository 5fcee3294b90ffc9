"""Views that open and reset a course's secret link."""

from __future__ import annotations

from django.contrib import messages
from django.contrib.auth import login
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.addresses import claim_own_entries
from tournament.classroom.courses import join_link
from tournament.core.errors import Refusal
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource, course_access
from tournament.web.accounts.confirmation_views import hold_sign_up
from tournament.web.accounts.forms import SignUpForm
from tournament.web.common.access import SignedInRequest, requires, sign_in_reason
from tournament.web.common.current_course import course_of, urlconf_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.platform_sign_in import platform_sign_in


def _invitation_text(token: str) -> str:
    course = join_link.find_course(token)
    return f"You are invited to join the course {course}." if course else ""


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@sign_in_reason(_invitation_text)
def open_link(request: HttpRequest, token: str) -> HttpResponse:
    """Offer to join the course, or join it on POST, which gives a visitor an account too."""
    course = join_link.find_course(token)
    if course is None:
        return render(request, "courses/join.html", {"words": join_link.LINK_RESET}, status=404)
    my_team = redirect(reverse("agents:my_team", urlconf_of(course.slug)))
    if course_access(request.user)[course.pk].role:
        return my_team
    form, refusal = SignUpForm(request.POST or None, is_invited=True, can_wait=True), ""
    if request.method == "POST" and (request.user.is_authenticated or form.is_valid()):
        try:
            if form.needs_proof:
                return hold_sign_up(request, form, request.path)
            _join(request, course, form)
        except Refusal as error:
            refusal = str(error)
        else:
            messages.success(request, f"You have joined {course}.")
            return my_team
    context = {"course": course, "form": form, "refusal": refusal, "next": request.path}
    context["platform"] = platform_sign_in(request, request.path, course)
    status = 422 if request.method == "POST" else 200
    return render(request, "courses/join_link.html", context, status=status)


def _join(request: HttpRequest, course: Course, form: SignUpForm) -> None:
    if request.user.is_authenticated:
        claim_own_entries(request.user)
        return join_link.join(course=course, user=request.user)
    with transaction.atomic():
        enrolment.lock(course)
        user = form.save()
        join_link.join(course=course, user=user)
    return login(request, user)


@require_POST
@requires(Resource.MANAGE)
def reset(request: SignedInRequest) -> HttpResponse:
    with flash_result(request, "The course link has been reset. The old one no longer works."):
        join_link.reset(course=course_of(request), by=request.user)
    return redirect("course:settings")
