"""Views that turn "View as student" on and off."""

from __future__ import annotations

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils.http import url_has_allowed_host_and_scheme
from django.views.decorators.http import require_http_methods, require_POST

from tournament.domain.permissions import Resource, allowed, course_access, is_viewing_as_student
from tournament.web.common import student_view
from tournament.web.common.access import DEFAULT_SIGN_IN_REASONS, requires


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.ACCOUNT, DEFAULT_SIGN_IN_REASONS[Resource.STAFF])
def start(request: HttpRequest) -> HttpResponse:
    """Explain the student view, or turn it on for all of the user's courses on POST."""
    user, target = request.user, _next_url(request)
    response = HttpResponseRedirect(target)
    if is_viewing_as_student(user):
        return response
    if not any(allowed(user, Resource.STAFF, one.course) for one in course_access(user).values()):
        raise PermissionDenied("Only staff can view the site as a student.")
    if request.method != "POST":
        return render(request, "courses/student_view.html", {"next": target})
    student_view.turn_on(request, response)
    return response


@require_POST
@requires(Resource.ACCOUNT)
def end(request: HttpRequest) -> HttpResponse:
    response = HttpResponseRedirect(_next_url(request))
    student_view.turn_off(response)
    return response


def _next_url(request: HttpRequest) -> str:
    target = request.POST.get("next") or request.GET.get("next", "")
    return target if url_has_allowed_host_and_scheme(target, allowed_hosts=None) else "/"
