"""Middleware for "View as student", which shows staff what a student without a team sees.

A cookie turns the view on. It ends when the browser closes or the user signs out.
"""

from __future__ import annotations

from collections.abc import Callable
from copy import copy

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.crypto import salted_hmac

from tournament.domain.accounts.models import Role, User
from tournament.domain.permissions import course_access, is_viewing_as_student, view_as_student
from tournament.web.common.current_course import current_access
from tournament.web.common.private_courses import is_site_view

COOKIE = "student_view"
_SWITCHES = {"courses:student_view", "courses:end_student_view"}


def turn_on(request: HttpRequest, response: HttpResponse) -> None:
    response.set_cookie(
        COOKIE, _cookie_value(request), secure=settings.HTTPS, httponly=True, samesite="Lax"
    )


def turn_off(response: HttpResponse) -> None:
    response.delete_cookie(COOKIE, samesite="Lax")


def _cookie_value(request: HttpRequest) -> str:
    """Return a value that is valid for this session only, and so ends with it."""
    return salted_hmac(COOKIE, request.session.session_key or "", algorithm="sha1").hexdigest()


class StudentViewMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        if COOKIE in request.COOKIES and request.COOKIES[COOKIE] == _cookie_value(request):
            view_as_student(request.user)
        return self.get_response(request)

    def process_view(self, request: HttpRequest, *_: object) -> HttpResponse | None:
        found = request.resolver_match
        if COOKIE not in request.COOKIES or found is None:
            return None
        if is_site_view(found) or found.view_name in _SWITCHES:
            return None
        user = request.user
        if not (user.is_authenticated and is_viewing_as_student(user)):
            return None
        if not (found.namespace == "courses" or current_access(request).is_student_view):
            return None  # the user is not on this course's staff
        if request.method not in ("GET", "HEAD"):
            return render(request, "403.html", {"is_change": True}, status=403)
        request.user = _stand_in(user)
        return None


def _stand_in(user: User) -> User:
    """Return a copy of the user that no database row refers to.

    Pages that look up the user's team, notifications, grades or computers then find nothing.
    """
    course_access(user)  # the copy keeps the cached roles
    student = copy(user)
    student.pk, student.role = 0, Role.STUDENT
    return student
