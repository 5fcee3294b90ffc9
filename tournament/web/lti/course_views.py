"""Connecting a section after an instructor's launch, and disconnecting it."""

from __future__ import annotations

from contextlib import suppress
from typing import Any, NamedTuple

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.lti import connections
from tournament.classroom.lti.accounts import Visitor
from tournament.classroom.lti.messages import Launch
from tournament.classroom.lti.models import Connection
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource, require
from tournament.web.common.access import SignedInRequest, requires, sign_in_reason
from tournament.web.common.current_course import course_of, urlconf_of
from tournament.web.common.flash_messages import flash_result

from .account_views import NOT_CONNECTED
from .common import end_launch, launch_step, sign_out, waiting_launch


class CourseChoice(NamedTuple):
    course: Course
    sections: str  # those that it already has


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
    courses = list(connections.connectable(request.user, platform))
    chosen = next((one for one in courses if str(one.pk) == request.POST.get("course")), None)
    if chosen is None:
        context = {"platform": platform, **_choice_context(launch, courses)}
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


def _choice_context(launch: Launch, courses: list[Course]) -> dict[str, Any]:
    choices = {
        one: CourseChoice(one, listed([f"“{part.name}”" for part in connections.of_course(one)]))
        for one in courses
    }
    obvious = connections.obvious_course(launch, courses)
    return {
        "launch": launch,
        "name": Connection(**launch.details).name,
        "courses": courses,
        "choices": list(choices.values()),
        "only": obvious and choices[obvious],
        "former": connections.of_launch(launch),
    }


@require_POST
@requires(Resource.MANAGE)
def disconnect(request: SignedInRequest) -> HttpResponse:
    """Remove the section posted as `remove`. Otherwise disconnect `section`, or all sections."""
    course, removed, section = course_of(request), *map(request.POST.get, ("remove", "section"))
    if removed is not None:
        with flash_result(request, "The section has been removed."):
            connections.remove(course=course, by=request.user, section=_key(removed))
    else:
        with flash_result(request, "Disconnected. To undo this, open the link there again."):
            key = None if section is None else _key(section)
            connections.disconnect(course=course, by=request.user, section=key)
    return redirect("course:settings")


def _key(text: str) -> int:
    if not (text.isascii() and text.isdecimal() and len(text) < 19):
        raise Refusal("This section does not exist.")
    return int(text)
