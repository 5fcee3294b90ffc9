"""Signing in after a launch, with a question first if the user may already have an account."""

from __future__ import annotations

from django.contrib import messages
from django.contrib.auth.models import AnonymousUser
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.html import format_html
from django.views.decorators.http import require_http_methods

from tournament.classroom.lti import connections, sections
from tournament.classroom.lti.accounts import Visitor, owner_of
from tournament.classroom.lti.messages import Launch
from tournament.classroom.lti.models import Platform
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.permissions import Resource, course_access, require
from tournament.web.common.access import SignedInRequest, sign_in_reason

from .common import end_launch, keep_launch, launch_step, sign_in, sign_out, waiting_launch
from .landing import land

NOT_CONNECTED = (
    "This link is not connected to a course yet. Ask your instructor to open it once, and then try"
    " again."
)
REUSE = (
    "This link leads to an archived course. If you use the same {} course for a new term, <a"
    ' href="{}">connect the link to another course</a>.'
)
DISCONNECTED = (
    "This link has been disconnected from its course. Your account and your team are unchanged. Ask"
    " your instructor to open the link once, and then try again."
)


@require_http_methods(["GET", "POST"])
@launch_step
def enter(request: HttpRequest) -> HttpResponse:
    """Sign in the user of an LTI launch, or create an account for them.

    If they may already have an account, ask first. A POST confirms that they have none.
    """
    launch, platform = waiting_launch(request)
    owner = owner_of(platform, launch.member)
    if launch.member.is_staff and _is_for_connecting(launch, owner or request.user):
        return _go_to_connect(request, launch, owner)
    visitor = _visitor(launch, platform)
    if user := visitor.account():
        return _open_course(request, launch, visitor, user)
    if isinstance(request.user, User):
        if visitor.can_link(request.user):
            return redirect("lti:link")
        sign_out(request, launch)  # the computer's previous user
    visitor.check_admission()
    has_account = visitor.has_account()
    is_unclear = has_account or visitor.may_have_account()
    if request.method == "GET" and is_unclear and not visitor.account():  # made in another tab
        context = {"launch": launch, "visitor": visitor, "has_account": has_account}
        return render(request, "lti/account.html", context)
    return _open_course(request, launch, visitor, visitor.create_account())


@require_http_methods(["GET", "POST"])
@sign_in_reason("Sign in once to link your account. The link in your course then signs you in.")
@launch_step
def link(request: SignedInRequest) -> HttpResponse:
    """Link the platform's user to the signed-in account, once they confirm that it is theirs."""
    launch, platform = waiting_launch(request)
    require(request.user, Resource.ACCOUNT)
    visitor = _visitor(launch, platform)
    if "other" in request.POST:
        sign_out(request, launch)
        return redirect("lti:enter")
    if request.method == "GET":
        context = {"launch": launch, "visitor": visitor, "can_link": visitor.can_link(request.user)}
        return render(request, "lti/link.html", context)
    visitor.link(request.user)
    return _open_course(request, launch, visitor, request.user)


def _is_for_connecting(launch: Launch, user: User | AnonymousUser) -> bool:
    """Return True if the platform's course needs connecting to a course on this site.

    A connection to an archived course counts only if `user` has a role in that course.
    """
    if not ((connection := connections.of_launch(launch)) and connection.is_connected):
        return True
    course = connection.course
    return bool(course.archived_at) and not course_access(user)[course.pk].role


def _visitor(launch: Launch, platform: Platform) -> Visitor:
    if not (connection := connections.of_launch(launch)):
        raise Refusal(NOT_CONNECTED)
    if not connection.is_connected:
        raise Refusal(DISCONNECTED)
    connections.update(connection, launch)
    sections.record_launch(connection, launch.member)
    return Visitor(platform, launch.member, connection.course)


def _go_to_connect(request: HttpRequest, launch: Launch, owner: User | None) -> HttpResponse:
    if owner and not request.user.is_authenticated:
        sign_in(request, owner)
        keep_launch(request, launch)
    return redirect("lti:connect")


def _open_course(
    request: HttpRequest, launch: Launch, visitor: Visitor, user: User
) -> HttpResponse:
    is_new = user.last_login is None
    sign_in(request, user)
    end_launch(request)
    person = visitor.join(user)
    visitor.prove_address(user, is_new=is_new)
    if warning := visitor.warning(user, person, is_new=is_new):
        messages.warning(request, warning)
    if visitor.course.archived_at and launch.member.is_staff and user.is_instructor:
        keep_launch(request, launch)
        messages.warning(request, format_html(REUSE, visitor.platform, reverse("lti:connect")))
    return land(request, visitor, person)
