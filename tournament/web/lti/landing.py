"""Choosing the page that a user sees after arriving from a learning platform (an LTI launch).

This is the last page that asked the browser for a sign-in, unless that page was meant for another
course or for the computer's previous user.
"""

from __future__ import annotations

from contextlib import suppress
from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.urls import Resolver404, resolve, reverse

from tournament.classroom.lti.accounts import Visitor
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.web.agents.offers import from_invitation
from tournament.web.common import wanted_page
from tournament.web.common.current_course import course_id_at, split_course_prefix, urlconf_of


def land(request: HttpRequest, visitor: Visitor, person: Enrolment | None) -> HttpResponse:
    name, course = "home", visitor.course
    if person:
        name = "agents:my_team" if person.role == CourseRole.STUDENT else "agents:instructor"
    wanted = wanted_page.remembered(request)
    is_own = person and wanted and not _is_for_someone_else(wanted, visitor, person.user)
    page = _in_course(wanted, course) if is_own else ""
    return wanted_page.go_to(request, page, fallback=reverse(name, urlconf_of(course.slug)))


def _in_course(url: str, course: Course) -> str:
    """Return `url` as a page of `course` where possible, or "" if it belongs to another course."""
    if named := course_id_at(url):
        return url if named == course.pk else ""
    parts = urlsplit(url)
    if split_course_prefix(parts.path)[0]:  # a course that has been deleted
        return ""
    own = course.get_absolute_url() + parts.path.removeprefix("/")
    with suppress(Resolver404):  # a page of the whole site
        if resolve(own, urlconf_of(course.slug)) and Course.objects.count() > 1:
            return parts._replace(scheme="", netloc="", path=own).geturl()
    return url


def _is_for_someone_else(url: str, visitor: Visitor, user: User) -> bool:
    try:
        found = resolve(split_course_prefix(urlsplit(url).path)[1], settings.ROOT_URLCONF)
    except Resolver404:
        return True
    if found.view_name == "courses:join":
        entry = visitor.course.enrolments.filter(token=found.kwargs["token"]).first()
        return not (entry and visitor.may_own(entry, user))
    if found.view_name == "agents:invitation":
        offer = from_invitation(**found.kwargs)
        addresses = ("", user.proved_address, visitor.member.email)
        return not offer or offer.is_for_someone_else(user) or offer.email not in addresses
    return False
