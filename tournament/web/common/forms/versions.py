"""The stored data that a form overwrites or acts on, beyond the object that its URL names.

A post is refused if that data has changed since its page was shown. Forms that post a version of
their own (`seen`, `replaces`, `revision`) or the IDs of their rows need no entry here.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from functools import cache
from typing import Any, NamedTuple
from urllib.parse import unquote, urlsplit

from django.conf import settings
from django.forms import BaseForm, model_to_dict
from django.http import HttpRequest, QueryDict
from django.urls import Resolver404, resolve
from django.utils.crypto import salted_hmac

from tournament.classroom.archive_warnings import archive_consequence
from tournament.classroom.grades.team_members import recipients
from tournament.classroom.undelivered_mail import undelivered
from tournament.domain.agents import enrolled_people
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Participant
from tournament.pipeline.planning.setting_choices import stored_settings
from tournament.results.notices.selectors import unread
from tournament.web.common.access import may
from tournament.web.common.current_course import course_of, split_course_prefix
from tournament.web.courses.forms import CourseSettingsForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import TournamentForm

from .shown_values import digests_of


class Page(NamedTuple):
    course: Course
    user: int | None
    is_staff: bool
    url: dict[str, Any]
    query: QueryDict


class Watch(NamedTuple):
    """`read` returns the data that the `pages` show. `what` names it in the refusal.

    With `form`, which returns the unbound form, the user's changes are merged with the others'.
    """

    pages: tuple[str, ...]
    what: str
    read: Callable[[Page], object]
    applies: Callable[[HttpRequest], bool] = lambda request: True
    form: Callable[[Page], BaseForm | None] = lambda page: None


def _course(page: Page) -> object:
    return model_to_dict(page.course, [*CourseSettingsForm.base_fields, *_ACCESS])


def _archiving(page: Page) -> object:
    return bool(page.course.archived_at) or archive_consequence(page.course)


def _tournament(page: Page) -> object:
    found = page.course.tournaments.filter(slug=page.url["slug"]).first()
    return found and stored_settings(found.in_full())


def _draft_form(page: Page) -> BaseForm | None:
    found = page.course.tournaments.filter(slug=page.url["slug"], state="draft").first()
    return TournamentForm(course=page.course.pk, tournament=found.in_full()) if found else None


def _state(page: Page) -> object:
    return list(page.course.tournaments.filter(slug=page.url["slug"]).values_list("pk", "state"))


def _participants(page: Page) -> object:
    rows = Participant.objects.filter(entry__tournament__slug=page.url["slug"])
    return sorted(rows.values_list("entry", "user"))


def _series_form(page: Page) -> BaseForm | None:
    found = page.course.series.filter(pk=page.url["pk"]).first()
    return SeriesForm(course=page.course, series=found) if found else None


def _series(page: Page) -> object:
    form = _series_form(page)
    return form.initial if form else None


def _team(page: Page) -> object:
    teams = Team.objects.filter(slug=page.url["slug"]).order_by("memberships__user")
    return page.is_staff and list(teams.values_list("name", "ranking", "memberships__user"))


def _person(page: Page) -> object:
    rows = page.course.enrolments.filter(pk=page.url["pk"]).order_by("user__memberships__team")
    return list(rows.values_list("user", "role", "has_left", "user__memberships__team"))


def _maxima(page: Page) -> object:
    gradings = page.course.gradings.all()
    return [one.most for one in (gradings.filter(pk=page.url["pk"]) if page.url else gradings)]


def _team_grade(page: Page) -> object:
    grading = page.course.gradings.filter(pk=page.url["pk"]).first()
    team = page.course.teams.filter(pk=page.url["team"]).first()
    if not (grading and team):
        return None
    return grading.most, [one.pk for one in recipients(grading, team, None)]


def _alone(page: Page) -> object:
    return _people(page, "alone") if page.query.get("show") == "alone" else None


def _people(page: Page, kind: str = "absent") -> object:
    return sorted(enrolled_people.people(page.course, kind).values_list("pk", flat=True))


def _unread(page: Page) -> object:
    return sorted(unread(page.user or 0, page.course).values_list("pk", flat=True))


def _undelivered(page: Page) -> object:
    return sorted(email.key for email in undelivered(page.course))


_ACCESS = ("anyone_joins", "is_private")
_SETTINGS = "the settings"
_TOURNAMENT = Watch(("tournaments:settings",), _SETTINGS, _tournament)
_TEAM = Watch(("agents:team",), "this team", _team)
_PERSON = Watch(("course:person",), "this person's role or team", _person)
_EMAILS = Watch(
    ("notices:undelivered",),
    "the list of emails",
    _undelivered,
    lambda request: request.POST.get("email") == "all",
)
WATCHED = {
    "course:settings": Watch(
        ("course:settings",),
        _SETTINGS,
        _course,
        form=lambda page: CourseSettingsForm(course=page.course),
    ),
    "course:name_and_access": Watch(("agents:instructor",), _SETTINGS, _course),
    "course:archive": Watch(("course:settings",), "what archiving does", _archiving),
    "tournaments:edit": _TOURNAMENT._replace(form=_draft_form),
    "tournaments:results": _TOURNAMENT,
    "tournaments:delete": Watch(("tournaments:delete",), "the tournament's state", _state),
    "tournaments:participants": Watch(("tournaments:teams",), "the teams' members", _participants),
    "series:edit": Watch(("series:settings",), _SETTINGS, _series, form=_series_form),
    **dict.fromkeys(("agents:rename", "agents:merge", "agents:ranking"), _TEAM),
    **dict.fromkeys(("course:role", "course:move", "course:remove"), _PERSON),
    "grades:override": Watch(
        ("grades:override", "grades:gradebook"), "a column's maximum", _maxima
    ),
    "grades:team_override": Watch(
        ("grades:team_override",), "the maximum or the team's students", _team_grade
    ),
    "agents:draw": Watch(("agents:instructor",), "the list of students without a team", _alone),
    "course:remind": Watch(("agents:people",), "the list of people to invite", _people),
    "notices:read": Watch(("notices:list",), "your unread notifications", _unread),
    **dict.fromkeys(("notices:send_again", "notices:dismiss"), _EMAILS),
}
"""The data to watch, by the name of the view that receives the post."""


def of_page(request: HttpRequest, url: str) -> dict[str, str]:
    """Return "VERSION:SHOWN_VALUES" for each watched form that the page at `url` can have."""
    parts = urlsplit(url)
    try:
        found = resolve(split_course_prefix(unquote(parts.path))[1], settings.ROOT_URLCONF)
    except Resolver404:
        return {}
    is_staff = may(request, Resource.STAFF)
    page = Page(course_of(request), request.user.pk, is_staff, found.kwargs, QueryDict(parts.query))

    @cache
    def digest(read: Callable[[Page], object]) -> str:
        text = json.dumps(read(page), default=str, sort_keys=True)
        return salted_hmac("form-version", text, algorithm="sha256").hexdigest()[:12]

    return {
        name: f"{digest(one.read)}:{digests_of(form) if (form := one.form(page)) else ''}"
        for name, one in WATCHED.items()
        if found.view_name in one.pages
    }
