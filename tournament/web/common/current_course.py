"""Which course an address is about.

A team, a tournament or a match belongs to one, whatever stands before it. Other pages are of the
course that `/courses/SLUG/` names, and without that of the visitor's own.
"""

from __future__ import annotations

import re
from functools import cache
from importlib import import_module
from typing import Any

from django.apps import apps
from django.conf import settings
from django.http import HttpRequest
from django.urls import include, path

from tournament.domain.courses.models import Course
from tournament.domain.permissions import Part, parts_of

COOKIE = "course"
_PREFIX = re.compile(r"/courses/([-\w]+)(/.*)", re.ASCII | re.DOTALL)
_THINGS = {
    "teams": ("agents.Team", "course"),
    "agents": ("agents.Agent", "team__course"),
    "memberships": ("agents.Membership", "course"),
    "invitations": ("agents.Invitation", "team__course"),
    "people": ("courses.Enrolment", "course"),
    "layouts": ("layouts.CourseLayout", "course"),
    "tournaments": ("tournaments.Tournament", "course"),
    "series": ("series.Series", "course"),
    "gradings": ("grades.Grading", "tournament__course"),
    "practice": ("practice.Practice", "team__course"),
    "jobs": ("tournaments.Job", "tournament__course"),
    "matches": ("tournaments.Match", "job__tournament__course"),
}
"""By the first word of an address: the model of its `pk` or `slug`, and the way to the course."""


def split(address: str) -> tuple[str, str]:
    """The slug of the course that a path names ("": none), and the path without it."""
    found = _PREFIX.fullmatch(address)
    return (found[1], found[2]) if found else ("", address)


@cache
def urlconf_of(slug: str) -> Any:
    """With this `reverse` gives addresses that name the course."""
    urls = import_module(settings.ROOT_URLCONF)
    return (*urls.OF_THE_SITE, path(f"courses/{slug}/", include(urls.OF_A_COURSE)))


def course_of(request: HttpRequest) -> Course:
    """The course that a request is about."""
    return part_of(request).course


def part_of(request: HttpRequest) -> Part:
    """What its sender is there."""
    if "_part" not in vars(request):
        parts = parts_of(request.user)
        owner = _of_the_thing(request) if len(parts) > 1 else None
        vars(request)["_part"] = parts[owner] if owner else named(request) or _own(request)
    found: Part = vars(request)["_part"]
    return found


def named(request: HttpRequest) -> Part | None:
    """By `/courses/SLUG/` alone."""
    slug, _ = split(request.path)
    return next((one for one in parts_of(request.user).values() if one.course.slug == slug), None)


def _of_the_thing(request: HttpRequest) -> int | None:
    word = request.path_info.split("/")[1]
    if word not in _THINGS or request.resolver_match is None:
        return None
    label, way = _THINGS[word]
    model, given = apps.get_model(label), request.resolver_match.kwargs
    which = {name: given[name] for name in ("pk", "slug") if name in given}
    if "token" in given:
        which = {"pk": model.of_link(given["token"])}
    return model.objects.filter(**which).values_list(way, flat=True).first() if which else None


def _own(request: HttpRequest) -> Part:
    """A running one that they are in or looked at last, else a former one of theirs, else the
    oldest that runs."""
    last = request.COOKIES.get(COOKIE) if request.method in ("GET", "HEAD") else None

    def nearness(part: Part) -> tuple[bool, ...]:
        runs, is_in = not part.course.archived_at, bool(part.role)
        return runs and is_in, runs and part.course.slug == last, is_in, runs

    return max(parts_of(request.user).values(), key=nearness)
