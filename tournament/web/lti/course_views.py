"""Connecting a course after an instructor's launch, and disconnecting it."""

from __future__ import annotations

from contextlib import suppress

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.lti import connections
from tournament.classroom.lti.accounts import Visitor
from tournament.core.errors import Refusal
from tournament.domain.permissions import Resource, require
from tournament.web.common.access import SignedInRequest, requires, sign_in_reason
from tournament.web.common.current_course import course_of, urlconf_of
from tournament.web.common.flash_messages import flash_result

from .account_views import NOT_CONNECTED
from .common import end_launch, launch_step, sign_out, waiting_launch


@require_http_methods(["GET", "POST"])
@sign_in_reason("To connect your course, sign in as its instructor on this site.")
@launch_step
def connect(request: SignedInRequest) -> HttpResponse:
    launch, platform = waiting_launch(request)
    if not launch.member.is_staff:
        raise Refusal(NOT_CONNECTED)
    require(request.user, Resource.ACCOUNT)
    if "other" in request.POST:
        sign_out(request, launch)
        return redirect("lti:connect")
    courses = list(connections.connectable(request.user))
    chosen = next((one for one in courses if str(one.pk) == request.POST.get("course")), None)
    if chosen is None:
        former = connections.of_launch(launch)
        context = {"launch": launch, "platform": platform, "courses": courses, "former": former}
        return render(request, "lti/connect.html", context)
    connection = connections.connect(launch=launch, course=chosen, by=request.user)
    end_launch(request)
    visitor = Visitor(platform, launch.member, chosen)
    with suppress(Refusal):  # one of the two accounts is linked to another
        visitor.link(request.user)
        visitor.join(request.user)
    messages.success(request, f"{chosen} is now connected to {connection}.")
    page = "rosters:sync" if connection.members_url else "agents:instructor"
    return redirect(reverse(page, urlconf_of(chosen.slug)))


@require_POST
@requires(Resource.MANAGE)
def disconnect(request: SignedInRequest) -> HttpResponse:
    with flash_result(request, "The course has been disconnected."):
        connections.disconnect(course=course_of(request), by=request.user)
    return redirect("course:settings")
